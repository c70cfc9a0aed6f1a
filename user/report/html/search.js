// The coverage of a search: a row per kind of fault, a column per trigger, and in each cell the trials by duration and result.
(() => {
	const S = R.S, { el, table, card } = R, page = document.getElementById('page');
	const TRIGGERS = [['alone', 'Single fault'], ['leader', 'After a leader change'], ['during', 'During another fault'], ['after', 'After another fault']];
	const MARKS = { holds: '\u2713', breaks: '\u2717', unknown: '?', disturbed: '\u2013' };
	const VERDICT_LABELS = { holds: 'passed', breaks: 'failed', unknown: 'inconclusive', disturbed: 'invalid' };
	const last = (t) => t.faults[t.faults.length - 1];
	const length = (s) => String(+s.toPrecision(3)) + ' s';
	const link = (t, style, text) => el('a', { href: t.dir + '/report.html', title: `${t.id}: ${t.words}: ${VERDICT_LABELS[t.verdict]}${t.broke ? ': ' + t.broke : ''}`, class: 'chip ' + style }, MARKS[t.verdict], ' ', text);

	// Repetitions of a trial share one chip, which shows how many of them failed.
	function chips(trials) {
		const by = new Map();
		trials.forEach((t) => by.set(t.words, (by.get(t.words) || []).concat(t)));
		return [...by.values()].sort((a, b) => last(a[0]).for_s - last(b[0]).for_s).map((same) => {
			const worst = same.find((t) => t.verdict === 'breaks') || same[0], n = same.filter((t) => t.verdict === 'breaks').length;
			return link(worst, n && n <= same.length / 2 ? 'some' : worst.verdict, length(last(worst).for_s) + (same.length > 1 ? ` (${n || same.length} of ${same.length})` : ''));
		});
	}

	const rows = S.kinds.map((label, k) => [label, ...TRIGGERS.map(([m]) => {
		const cell = S.trials.filter((t) => last(t).kind === k && last(t).moment === m);
		return cell.length ? chips(cell) : el('span', { class: 'none' }, '\u2013');
	})]);
	const tried = new Set(S.trials.map((t) => last(t).kind)), f = S.found, verdict = f ? 'fail' : 'pass';
	const broke = S.trials.filter((t) => t.verdict === 'breaks').length;

	document.title = S.name + ': ' + (f ? 'a fault breaks it' : 'nothing found');
	[
		el('section', { class: 'card head' }, el('div', { style: 'display:grid;gap:14px' },
			el('div', { class: 'title' }, el('span', { class: 'badge ' + verdict }, R.icon(verdict), f ? 'FOUND' : 'NOTHING FOUND'), el('h1', {}, S.name)),
			el('ul', { class: 'findings' }, f ? [
				el('li', {}, f.broke),
				el('li', {}, el('a', { href: f.breaks.dir + '/report.html' }, f.breaks.words), ` breaks it in ${f.breaks.n} of ${f.breaks.runs} runs.`),
				f.passes ? el('li', {}, el('a', { href: f.passes.dir + '/report.html' }, f.passes.words), ` passes in ${f.passes.n} of ${f.passes.runs} runs.`) : null] : [],
			el('li', {}, `${R.plural(S.trials.length, 'trial')}; ${broke} broke the system${f || !broke ? '' : ', but not reproducibly'}. ${tried.size} of ${S.kinds.length} kinds of faults were tried.`)),
			f ? el('pre', {}, f.faults) : null)),
		card('Fault coverage', el('p', { class: 'hint' }, 'Each chip is a trial, with the duration of its last fault, and links to its report. A dash means not tried.'),
			el('div', { class: 'map' }, table([['Fault'], ...TRIGGERS.map((m) => [m[1]])], rows))),
	].forEach((x) => page.appendChild(x));
})();
