// The result of `chaos explore --vary`: with one variable a plot for each metric, with two a heat map of the verdicts.
(() => {
	const S = R.S, { el, svg, table, card } = R, [X, Y] = S.variables;
	const MARKS = { pass: '\u25cf', fail: '\u2715', down: '\u25a0', mixed: '\u25d0', unknown: '?' };
	const LEGEND = '\u25cf passes, \u2715 breaks, \u25a0 breaks and stays down, ? is inconclusive';
	const FORMATS = { ratio: R.ratio, ms: R.ms, s: R.dur, count: R.count };
	const isDown = (p) => 'stayed_down' in p ? p.stayed_down && !p.recovered : (p.metrics['recovery.time_s'] || {}).value === 'never';
	const classOf = (p) => p.verdict === 'fail' && isDown(p) ? 'down' : p.verdict;
	const named = (p) => S.variables.map((v) => `${v.name}=${p.values[v.name]}`).join(' ');

	// Returns a function from the index of a value to a coordinate from `from` to `to`.
	function scale(variable, from, to) {
		const at = variable.values.map((v) => variable.logarithmic ? Math.log(v.number) : v.number);
		return (i) => from + (to - from) * (at[i] - at[0]) / (at[at.length - 1] - at[0]);
	}

	// Labels both ends, and between them the values with the fewest digits that do not overlap.
	function ticks(variable, position, spacing) {
		const last = variable.values.length - 1, chosen = [0, last];
		const digits = (i) => variable.values[i].number.toExponential(6).replace(/\.?0*e.*/, '');
		const rank = (i) => digits(i).length * 10 + (['1', '5', '2'].indexOf(digits(i)) + 4) % 4 + (/5$/.test(digits(i)) ? 0 : 0.5);
		[...variable.values.keys()].sort((a, b) => rank(a) - rank(b)).forEach((i) => {
			if ((!variable.logarithmic || digits(i).length === 1) && chosen.every((k) => Math.abs(position(k) - position(i)) >= spacing))
				chosen.push(i);
		});
		return chosen;
	}

	const xAxis = (x, top, bottom) => [
		ticks(X, x, 48).map((i) => [svg('line', { class: 'rule', x1: x(i), x2: x(i), y1: top, y2: bottom }),
			svg('text', { x: x(i), y: bottom + 20, 'text-anchor': 'middle' }, X.values[i].text)]),
		svg('text', { x: (x(0) + x(X.values.length - 1)) / 2, y: bottom + 38, 'text-anchor': 'middle' }, X.name + (X.logarithmic ? ' (logarithmic)' : ''))];
	const yTick = (y, left, right, text) => [svg('line', { class: 'rule', x1: left, x2: right, y1: y, y2: y }),
		svg('text', { x: left - 10, y: y + 4, 'text-anchor': 'end' }, text)];
	const mark = (p, x, y, detail) => svg('a', { href: p.dir + '/report.html' },
		svg('title', {}, `${named(p)}: ${detail}${p.reason ? '; ' + p.reason : ''}`),
		svg('text', { class: 'mark ' + classOf(p), x: x, y: y }, MARKS[classOf(p)]));

	function plot(metric) {
		const W = 440, H = 240, left = 66, right = W - 22, top = 12, bottom = H - 44, x = scale(X, left, right);
		const of = (p) => p.metrics[metric.path], runs = S.trials.filter(of), never = runs.some((t) => of(t).value === 'never');
		const most = Math.max(0, ...runs.map((t) => of(t).value).filter(Number.isFinite)) || 1;
		const decade = 10 ** Math.floor(Math.log10(most / 4));
		const step = Math.max([1, 2, 5, 10].map((k) => k * decade).find((s) => most / s <= 4), metric.unit === 'count' ? 1 : 0);
		const steps = Math.ceil(most / step - 1e-9), ceiling = never ? top + 30 : top;
		const y = (v) => v === 'never' ? top : bottom - (bottom - ceiling) * v / (steps * step);
		// The line is interrupted where there is no number.
		const known = (p) => p && of(p) && of(p).value !== 'never';
		const path = S.points.map((p, i) => known(p) ? `${known(S.points[i - 1]) ? 'L' : 'M'}${x(p.at[0])} ${y(of(p).value)}` : '').join('');

		return el('div', {}, el('h3', {}, metric.label, ' ', el('code', { class: 'muted' }, metric.path)),
			svg('svg', { viewBox: `0 0 ${W} ${H}`, role: 'img', 'aria-label': `${metric.label} over ${X.name}` },
				xAxis(x, top, bottom),
				[...Array(steps + 1).keys()].map((k) => yTick(y(k * step), left, right, FORMATS[metric.unit](k * step))),
				never ? yTick(top, left, right, 'never') : null,
				S.thresholds.map((t) => [x(S.points[t.from].at[0]), x(S.points[t.to].at[0])])
					.map(([a, b]) => svg('rect', { class: 'band', x: a, y: top, width: b - a, height: bottom - top })),
				svg('path', { class: 'median', d: path }),
				runs.map((t) => [mark(t, x(t.at[0]), y(of(t).value), of(t).text),
					of(t).bound ? svg('text', { x: x(t.at[0]) + 7, y: y(of(t).value) - 2 }, of(t).bound === 'at least' ? '\u2191' : '\u2193') : null])));
	}

	function heatMap() {
		const W = 860, H = 560, left = 80, right = W - 30, top = 34, bottom = H - 50, CELLS = 100;
		const x = scale(X, left, right), y = scale(Y, bottom, top), w = (right - left) / CELLS, h = (bottom - top) / CELLS;
		const xy = (p) => [x(p.at[0]), y(p.at[1])], shading = [];
		const nearest = (column, row) => {
			const distance = (p) => Math.hypot((xy(p)[0] - left) / w - column - 0.5, (xy(p)[1] - top) / h - row - 0.5);
			return classOf(S.points.reduce((a, b) => distance(b) < distance(a) ? b : a));
		};

		for (let row = 0; row < CELLS && S.points.length; row++) {
			const cells = [...Array(CELLS).keys()].map((column) => nearest(column, row));
			for (let from = 0, to = 1; to <= CELLS; to++) {
				if (cells[to] === cells[from])
					continue;
				shading.push(svg('rect', { class: 'near ' + cells[from], x: left + from * w, y: top + row * h, width: (to - from) * w, height: h }));
				from = to;
			}
		}
		return svg('svg', { class: 'area', viewBox: `0 0 ${W} ${H}`, role: 'img', 'aria-label': `The verdict over ${X.name} and ${Y.name}` },
			shading, xAxis(x, top, bottom), ticks(Y, y, 36).map((i) => yTick(y(i), left, right, Y.values[i].text)),
			svg('text', { x: 4, y: 14 }, Y.name + (Y.logarithmic ? ' (logarithmic)' : '')),
			S.thresholds.map((t) => [...xy(S.points[t.from]), ...xy(S.points[t.to])]).map(([x1, y1, x2, y2]) => svg('line', { class: 'threshold', x1, y1, x2, y2 })),
			S.points.map((p) => mark(p, ...xy(p), `${p.passed} passed, ${p.failed} failed, ${p.inconclusive} inconclusive`)));
	}

	const any = (key) => S.points.some((p) => p[key]);
	const [verdict, headline] = S.thresholds.some((t) => t.of === 'verdict') ? ['fail', 'THRESHOLD FOUND'] : any('failed') ? ['fail', 'BREAKS'] : any('passed') ? ['pass', 'NOTHING FOUND'] : ['unknown', 'UNKNOWN'];
	const byPosition = (a, b) => a.at[0] - b.at[0] || a.at[1] - b.at[1] || a.id - b.id;

	document.title = `${S.name}: the verdict over ${S.variables.map((v) => v.name).join(' and ')}`;
	[
		el('section', { class: 'card head' }, el('div', { class: 'stack' },
			el('div', { class: 'title' }, el('span', { class: 'badge ' + verdict }, R.icon(verdict), headline), el('h1', {}, document.title)),
			el('ul', { class: 'findings' }, S.findings.map((f) => el('li', {}, f))),
			S.complete ? null : el('p', { class: 'banner' }, 'The search is not complete; run the same command to continue it.'))),
		Y ? card('Heat map', el('p', { class: 'hint' }, `${LEGEND}, \u25d0 has runs that disagree. Each amber bar contains a threshold of failure or of recovery. The background has the colour of the nearest point, and is only an estimate.`), heatMap())
			: card('Plots', el('p', { class: 'hint' }, `Each mark is a run: ${LEGEND}. An arrow marks a value that is only a bound. The line connects the medians. An amber interval contains a threshold of failure or of recovery.`),
				el('div', { class: 'plots' }, S.metrics.map(plot))),
		card('Trials', table([['Trial', 'n'], ...S.variables.map((v) => [v.name, 'n']), ['Verdict'], ...S.metrics.map((m) => [m.label, 'n']), ['Reason']],
			[...S.trials].sort(byPosition).map((t) => [el('a', { href: t.dir + '/report.html' }, t.id), ...S.variables.map((v) => t.values[v.name]),
				el('span', { class: 'pill ' + t.verdict }, t.verdict), ...S.metrics.map((m) => t.metrics[m.path] ? t.metrics[m.path].text : '\u2013'), t.reason]))),
	].forEach((x) => document.getElementById('page').appendChild(x));
})();
