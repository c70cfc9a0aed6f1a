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
	const found = S.found.length, verdict = found ? 'fail' : 'pass';
	const example = (x, outcome) => x && el('li', {}, el('a', { href: x.dir + '/report.html' }, x.words), ` ${outcome} in ${x.n} of ${x.runs} runs.`);
	const finding = (f) => card(f.file ? f.broke : 'Seen only once: ' + f.broke,
		el('ul', { class: 'findings' }, example(f.breaks, 'breaks it'), example(f.passes, 'passes'),
			f.others && el('li', {}, 'The last run that broke also violates: ' + f.others),
			f.shrinking && el('li', {}, 'Shrinking has not finished: a smaller fault may break the system too.'),
			f.may_be_late && el('li', {}, 'The last writes are among the lost ones; if they may only be late, set a longer ', el('code', {}, 'settle'), '.'),
			f.reused && el('li', {}, 'That run had the servers and the data of earlier trials.'),
			f.file && el('li', {}, 'Reproduce it: ', el('code', {}, 'chaos run ' + f.file))),
		f.faults && el('pre', {}, f.faults));

	const nothing = (S.unconfirmed || []).length ? 'nothing confirmed' : 'nothing found';
	document.title = S.name + ': ' + (found ? 'a fault breaks it' : nothing);
	[
		el('section', { class: 'card head' }, el('div', { style: 'display:grid;gap:14px' },
			el('div', { class: 'title' }, el('span', { class: 'badge ' + verdict }, R.icon(verdict), found ? 'FOUND' : nothing.toUpperCase()), el('h1', {}, S.name)),
			el('ul', { class: 'findings' }, el('li', {}, `${R.plural(found, 'finding')} in ${R.plural(S.trials.length, 'trial')}.`),
				S.classes.map((sentence) => el('li', {}, sentence))))),
		...S.found.concat(S.unconfirmed).map(finding),
		card('Fault coverage', el('p', { class: 'hint' }, 'Each chip is a trial, with the duration of its last fault, and links to its report. A dash means not tried.'),
			el('div', { class: 'map' }, table([['Fault'], ...TRIGGERS.map((m) => [m[1]])], rows))),
	].forEach((x) => page.appendChild(x));
})();
