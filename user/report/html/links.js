// The report of `chaos explore --links`: the call graph, coloured by the worst user impact, and the same as a table.
(() => {
	const S = R.S, { el, svg, table, card } = R, links = S.links || [], page = document.getElementById('page');
	const IMPACTS = ['unaffected', 'slower', 'errors', 'hangs', 'never came back', 'unknown'], FAULTS = ['cut', 'delay', 'reset'];
	const rank = (f) => IMPACTS.indexOf(f.user);
	const known = (l) => (l.faults || []).filter((f) => f.user !== 'unknown');
	const worst = (l) => known(l).reduce((w, f) => Math.max(w, rank(f)), known(l).length ? 0 : 5);
	const sign = (l) => ({ 'at least': '\u2265 ', 'at most': '\u2264 ' })[R.bound(`links[${l.from}>${l.to}].retries`)] || '';
	const storm = (l) => l.retries >= 3 ? Math.round(l.retries) + '\u00d7 calls' : null;

	// --- the graph: each service is to the right of all its callers ---
	const W = 132, H = 34, DX = 290, DY = 86;

	function columns(all, names) {
		const col = {}, state = {}, order = [], down = [];
		const visit = (n) => {
			state[n] = 'open';
			all.filter((l) => l.from === n).forEach((l) => {
				if (!state[l.to])
					visit(l.to);
				if (state[l.to] === 'done') // else these services call each other
					down.push(l);
			});
			state[n] = 'done';
			order.unshift(n);
		};
		names.filter((n) => !all.some((l) => l.to === n)).concat(names).forEach((n) => state[n] || visit(n));
		names.forEach((n) => { col[n] = 0; });
		order.forEach((n) => down.filter((l) => l.from === n).forEach((l) => { col[l.to] = Math.max(col[l.to], col[n] + 1); }));
		return col;
	}

	function layout(all, names) {
		const col = columns(all, names), rows = [], at = {};
		names.forEach((n) => (rows[col[n]] = rows[col[n]] || []).push(n));
		const maxRows = Math.max(...rows.map((r) => (r || []).length));
		rows.forEach((r, c) => {
			const above = (n) => {
				const from = all.filter((l) => l.to === n && at[l.from]).map((l) => at[l.from].y);
				return from.length ? from.reduce((a, b) => a + b, 0) / from.length : 0;
			};
			r.sort((a, b) => above(a) - above(b)).forEach((n, i) => {
				at[n] = { x: c * DX + W / 2 + 4, y: (i + (maxRows - r.length) / 2) * DY + H / 2 + 14 };
			});
		});
		return { at, width: (rows.length - 1) * DX + W + 8, height: (maxRows - 1) * DY + H + 28 };
	}

	function arrow(at, l) {
		const a = at[l.from], b = at[l.to], back = a.x >= b.x, w = worst(l);
		const x1 = a.x + W / 2, x2 = b.x - W / 2 - 3, bend = back ? 120 : (x2 - x1) / 2;
		const label = l.entry ? null : [IMPACTS[w], storm(l)].filter(Boolean).join(', ');
		const x = (x1 + x2) / 2, y = (a.y + b.y) / 2, labelWidth = label ? label.length * 6.6 + 14 : 0;
		return svg('g', { class: 'link ' + (l.entry ? 'entry' : 'r' + w) },
			svg('path', { d: `M${x1} ${a.y}C${x1 + bend} ${a.y} ${x2 - bend} ${b.y} ${x2} ${b.y}`, 'marker-end': 'url(#head)' }),
			label ? [svg('rect', { class: 'tag', x: x - labelWidth / 2, y: y - 11, width: labelWidth, height: 22, rx: 11 }), svg('text', { x, y }, label)] : null);
	}

	function graph() {
		const entries = (S.users || []).map((u) => ({ from: u.from, to: u.to, entry: true })), all = entries.concat(links);
		const names = all.flatMap((l) => [l.from, l.to]).filter((n, i, a) => a.indexOf(n) === i), { at, width, height } = layout(all, names);
		const short = (n) => n.length > 18 ? n.slice(0, 17) + '\u2026' : n;
		return svg('svg', { class: 'graph', viewBox: `0 0 ${width} ${height}`, style: `max-width:${width * 1.25}px`, role: 'img', 'aria-label': 'Call graph; the table below has the same data' },
			svg('defs', {}, svg('marker', { id: 'head', viewBox: '0 0 8 8', refX: 6, refY: 4, markerWidth: 9, markerHeight: 9, markerUnits: 'userSpaceOnUse', orient: 'auto' },
				svg('path', { d: 'M0 0 8 4 0 8z' }))),
			all.map((l) => arrow(at, l)),
			names.map((n) => svg('g', { class: 'node' + (entries.some((u) => u.from === n) ? ' users' : '') },
				svg('title', {}, n),
				svg('rect', { x: at[n].x - W / 2, y: at[n].y - H / 2, width: W, height: H, rx: 7 }), svg('text', at[n], short(n)))));
	}

	// --- tables ---
	function cell(l, fault) {
		const f = (l.faults || []).find((x) => x.fault === fault);
		return f ? el('span', { class: 'user r' + rank(f) }, f.says) : '\u2013';
	}
	function runs(l) {
		return (l.faults || []).map((f) => f.run).filter((r, i, a) => r && a.indexOf(r) === i)
			.map((r) => [' ', el('a', { href: 'runs/' + encodeURIComponent(r) + '/report.html' }, 'report')]);
	}

	function expectations() {
		const list = (S.expectations || []).concat((S.defaults || []).filter((e) => e.verdict !== 'pass'));
		return list.length ? card('Expectations', table([['Verdict'], ['Expected'], ['Measured']], list.map((e) =>
			[el('span', { class: 'pill ' + e.verdict }, R.icon(e.verdict), e.verdict), el('code', {}, e.expr), e.reason || e.found || '']))) : null;
	}

	const verdict = S.verdict || 'unknown';
	document.title = S.name + ': ' + verdict;
	[
		el('section', { class: 'card head' }, el('div', { style: 'display:grid;gap:14px' },
			el('div', { class: 'title' }, el('span', { class: 'badge ' + verdict }, R.icon(verdict), verdict.toUpperCase()), el('h1', {}, S.name)),
			el('ul', { class: 'findings' }, (S.findings || []).map((f) => el('li', {}, f))))),
		card('Call graph, with the worst user impact of a fault on each link', links.length ? graph() : null),
		card('User impact by link and fault', table([['Link'], ['Partition'], ['Delay'], ['Reset'], ['Retry amplification', 'n'], ['Run']],
			links.map((l) => [el('b', {}, l.from + ' \u2192 ' + l.to), ...FAULTS.map((f) => cell(l, f)), R.has(l.retries) ? sign(l) + R.value(l.retries) + '\u00d7' : '\u2013', runs(l)]))),
		expectations(),
	].forEach((x) => x && page.appendChild(x));
})();
