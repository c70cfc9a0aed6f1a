// Logs: a lane for each, with its new and its error lines marked, and a list of the lines of all nodes around the cursor.
(() => {
	const L = R.L, A = R.axis, { el, x } = R, logs = L.logs || { sources: [], lines: [] };
	const NEW = 1, ERROR = 2, FIRST = 4; // as in logs.c
	const lines = logs.lines.map(l => ({ at: l[0], source: logs.sources[l[1]], flags: l[2], text: l[3] }));
	const marked = lines.filter(l => l.flags), AROUND = 60;
	const colourOf = l => l.flags & ERROR ? 'bad' : 'lead';

	// A label has little space, so it omits the timestamp, the process id and the punctuation that most formats begin with.
	function message(text) {
		const field = /"?(?:msg|message)"?[=:] ?"([^"]+)/.exec(text);
		return field ? field[1] : text.replace(/^.{0,50}?\d\d:\d\d:\d\d[\d.,:+TZ-]*\]?(?: UTC)?(?: \[\d+\])?[\s#*.:|-]*/, '') || text;
	}
	// The first line of each kind is labelled, up to the next label. Where labels compete, an error wins.
	function drawLabels(c, row) {
		const shown = [];
		row.marked.filter(l => l.flags & FIRST && R.inView(l.at, l.at + 1) && /\p{L}/u.test(l.text)).forEach(l => {
			const last = shown[shown.length - 1];
			if (!last || x(l.at) - x(last.at) > 110)
				shown.push(l);
			else if (l.flags & ~last.flags & ERROR)
				shown[shown.length - 1] = l;
		});
		shown.forEach((l, i) => {
			const space = (i + 1 < shown.length ? x(shown[i + 1].at) : A.W) - x(l.at) - 12, whole = message(l.text);
			let s = whole.slice(0, 80);
			while (s && R.textWidth(s) > space)
				s = s.slice(0, -4);
			if (s)
				R.text(c, s + (s === whole ? '' : '\u2026'), x(l.at) + 3, 11, { fill: l.flags & ERROR ? 'bad' : 'soft', bold: false });
			c.fillStyle = R.colour(colourOf(l));
			c.fillRect(x(l.at) - 0.5, 2, 1, 14);
		});
	}
	R.kinds.lines = (c, row) => {
		const values = row.source.values, top = Math.log1p(Math.max(...values));
		values.forEach((n, i) => {
			const h = 12 * Math.log1p(n) / top;
			if (n)
				R.box(c, i * logs.bin_us, (i + 1) * logs.bin_us, row.h - 1 - h, h, { fill: 'idle' });
		});
		R.rule(c, row.h - 1);
		[NEW, ERROR].forEach(flag => row.marked.forEach(l => {
			if (!(l.flags & flag) || !R.inView(l.at, l.at + 1))
				return;
			c.fillStyle = R.colour(flag === ERROR ? 'bad' : 'lead');
			c.fillRect(x(l.at) - 1, flag === ERROR ? 15 : 20, 2, row.h - (flag === ERROR ? 16 : 21));
		}));
		drawLabels(c, row);
	};

	// --- the list ---
	const list = el('ol', { class: 'mono', tabindex: 0, 'aria-label': 'Log lines' }), caption = el('span', {});
	const onlyMarked = el('input', { type: 'checkbox', id: 'log-marked' });
	const panel = el('section', { class: 'loglist', id: 'loglist', 'aria-label': 'Log lines around the cursor' },
		el('header', {}, caption, el('label', {}, onlyMarked, ' only new lines and errors')), list);
	let timestamp = null, shownKey = null;

	function item(l, here) {
		return el('li', { class: (l.flags & ERROR ? 'error' : l.flags ? 'new' : '') + (here ? ' here' : '') },
			el('span', { class: 'muted' }, R.at(l.at, 1e3)), el('span', { class: 'who' }, l.source.node + ' ' + l.source.source),
			el('span', { class: 'flag' }, l.flags & ERROR ? 'error' : l.flags ? 'new' : ''), el('span', { class: 'text' }, l.text));
	}
	function show(t) {
		const from = onlyMarked.checked ? marked : lines, next = from.findIndex(l => l.at >= t), at = next < 0 ? from.length - 1 : next;
		const first = Math.max(0, at - AROUND), key = [at, onlyMarked.checked, R.clock].join();
		timestamp = t;
		caption.textContent = 'Lines of all logs around ' + R.at(t, 1e3) + R.unit() +
			(lines.length < logs.total ? '; this page has ' + R.count(lines.length) + ' of ' + R.count(logs.total) : '');
		if (key === shownKey)
			return;
		shownKey = key;
		list.replaceChildren(...from.slice(first, at + AROUND).map((l, i) => item(l, first + i === at)));
		if (from.length)
			list.scrollTop = list.children[at - first].offsetTop - list.clientHeight / 3;
	}
	onlyMarked.addEventListener('change', () => show(timestamp));
	// Selecting and scrolling text must not zoom the timeline.
	['pointerdown', 'pointermove', 'dblclick', 'wheel', 'keydown'].forEach(e => panel.addEventListener(e, ev => ev.stopPropagation()));

	// The list keeps its timestamp when the cursor leaves, so that it can be scrolled and copied from.
	function follow(t) {
		if (t !== null)
			panel.classList.add('follow');
		show(t !== null ? t : timestamp !== null ? timestamp : (marked.find(l => l.flags & NEW) || marked[0] || lines[0] || { at: 0 }).at);
	}
	R.logGroup = () => ({
		id: 'logs', title: 'Logs', after: panel, follow, quiet: !marked.length,
		legend: [R.swatch('lines', 'lines since the start of the run'), R.swatch('newline', 'log pattern not in the baseline'), R.swatch('errorline', 'error')],
		rows: logs.sources.slice().sort((a, b) => a.node.localeCompare(b.node) || a.source.localeCompare(b.source)).map(source => ({
			label: source.node, sub: source.source, kind: 'lines', source, marked: marked.filter(l => l.source === source), h: 33, gap: 3,
			overall: () => [R.plural(source.total, 'line'),
				[source.new ? R.count(source.new) + ' new' : null, source.errors ? R.plural(source.errors, 'error') : null].filter(Boolean)
					.map(count => (source.omitted ? '\u2265\u00a0' : '') + count).join(', ')],
			at: t => [R.plural(source.values[Math.floor(t / logs.bin_us)] || 0, 'line') + ' in ' + R.dur(logs.bin_us / 1e6)]
		}))
	});
})();
