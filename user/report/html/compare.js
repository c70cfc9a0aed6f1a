// The top of compare.html: both verdicts and what changed. cli/report/compare.c has already formatted it.
(() => {
	const { el, table, card } = R, C = R.S.comparison, $ = id => document.getElementById(id);
	const badge = v => el('span', { class: 'badge ' + v }, R.icon(v), v.toUpperCase());
	const cell = text => el('span', { class: /^fail\b/.test(text) ? 'worse' : null }, text.replace(/^>= /, '\u2265 ').replace(/^<= /, '\u2264 '));
	const grid = rows => table(rows[0].map((name, i) => [name, i ? 'n' : null]), rows.slice(1).map(row => row.map(cell)));
	const section = (title, rows) => rows.length ? el('div', {}, el('h2', { class: 'over' }, title), grid(rows)) : null;

	// A long table would push the timeline off the screen.
	const long = C.phases.length > 13;

	document.title = C.headline;
	$('kind').textContent = 'comparison';
	$('tiles').remove();
	$('head').classList.add('two');
	$('head').append(
		el('div', { class: 'stack' },
			el('div', { class: 'title' }, badge(R.before.summary.verdict), '\u2192', badge(R.S.verdict), el('h1', {}, R.L.run.name)),
			el('ul', { class: 'findings' }, el('li', { class: 'lead' }, C.headline), C.warnings.map(w => el('li', { class: 'warning' }, w))),
			el('p', { class: 'desc' }, 'The timeline shows ' + C.dirs[0] + ' (before) and ' + C.dirs[1] + ' (after).'),
			section('Expectations whose verdict changed', C.expectations)),
		el('div', { class: 'exp stack' }, section('Requests by phase', long ? [] : C.phases)));
	if (long)
		$('tables').append(card('Requests by phase', grid(C.phases)));
	if (C.changed.length)
		$('tables').append(card('Metrics that changed by more than the noise', grid(C.changed)));
	if (C.rest.length)
		$('tables').append(card('Other differences', el('details', {}, el('summary', {}, R.plural(C.rest.length - 1, 'metric') + ' within the noise, or with unknown noise'), grid(C.rest))));
})();
