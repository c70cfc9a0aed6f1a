// The map of a search: a row for each kind of fault, a column for each moment, and in a cell the trials, by length and outcome.
(() => {
	const S = R.S, { el, table, card } = R, page = document.getElementById('page');
	const MOMENTS = [['alone', 'Alone'], ['leader', 'After a change of leader'], ['during', 'During another fault'], ['after', 'After another fault']];
	const MARKS = { holds: '\u2713', breaks: '\u2717', unknown: '?', disturbed: '\u2013' };
	const WORDS = { holds: 'all holds', breaks: 'breaks', unknown: 'could not be measured', disturbed: 'disturbed by the machine' };
	const last = (t) => t.faults[t.faults.length - 1];
	const length = (s) => String(+s.toPrecision(3)) + ' s';
	const link = (t, look, text) => el('a', { href: t.dir + '/report.html', title: `${t.id}: ${t.words}: ${WORDS[t.verdict]}${t.broke ? ': ' + t.broke : ''}`, class: 'chip ' + look }, MARKS[t.verdict], ' ', text);

	// Repetitions are one mark: how many of them broke.
	function chips(trials) {
		const by = new Map();
		trials.forEach((t) => by.set(t.words, (by.get(t.words) || []).concat(t)));
		return [...by.values()].sort((a, b) => last(a[0]).for_s - last(b[0]).for_s).map((same) => {
			const worst = same.find((t) => t.verdict === 'breaks') || same[0], n = same.filter((t) => t.verdict === 'breaks').length;
			return link(worst, n && n <= same.length / 2 ? 'some' : worst.verdict, length(last(worst).for_s) + (same.length > 1 ? ` (${n || same.length} of ${same.length})` : ''));
		});
	}

	const rows = S.kinds.map((words, k) => [words, ...MOMENTS.map(([m]) => {
		const here = S.trials.filter((t) => last(t).kind === k && last(t).moment === m);
		return here.length ? chips(here) : el('span', { class: 'none' }, '\u2013');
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
			el('li', {}, `${R.plural(S.trials.length, 'trial')}; ${broke} broke the system${f || !broke ? '' : ', and did not when repeated'}. ${tried.size} of ${S.kinds.length} kinds of faults were tried.`)),
			f ? el('pre', {}, f.faults) : null)),
		card('What was tried', el('p', { class: 'hint' }, 'Each mark is a trial, with the length of its last fault. It leads to the report. A dash: not tried.'),
			el('div', { class: 'map' }, table([['Fault'], ...MOMENTS.map((m) => [m[1]])], rows))),
	].forEach((x) => page.appendChild(x));
})();
