'use strict';
// Shared helpers. Names and messages are untrusted, so they reach the page only through textContent and fixed attributes.
const R = { errors: [] };
window.addEventListener('error', (e) => {
	R.errors.push(String(e.message) + ' @' + e.lineno);
	document.documentElement.dataset.errors = R.errors.length;
	document.documentElement.dataset.error = R.errors[0];
});
document.documentElement.dataset.errors = 0;

(() => {
	const data = JSON.parse(document.getElementById('data').textContent);
	R.S = data.summary;
	if (R.S && R.S.herd && R.S.herd.kind === 'none')
		R.S.herd.kind = null; // measured, but no herd was found
	R.L = data.lanes;
	R.before = R.S && R.S.before; // {summary, lanes} of the other run, in a comparison

	function add(node, children) {
		children.forEach((k) => {
			if (k === null || k === undefined || k === false)
				return;
			if (Array.isArray(k))
				add(node, k);
			else
				node.appendChild(typeof k === 'object' ? k : document.createTextNode(String(k)));
		});
		return node;
	}
	R.el = (tag, attrs, ...children) => {
		const n = document.createElement(tag);
		Object.keys(attrs || {}).forEach((a) => {
			if (attrs[a] !== null && attrs[a] !== undefined)
				n.setAttribute(a, attrs[a]);
		});
		return add(n, children);
	};
	R.svg = (tag, attrs, ...children) => {
		const n = document.createElementNS('http://www.w3.org/2000/svg', tag);
		Object.keys(attrs || {}).forEach((a) => {
			if (attrs[a] !== null && attrs[a] !== undefined)
				n.setAttribute(a, attrs[a]);
		});
		return add(n, children);
	};

	// --- number formatting ---
	R.has = (v) => v !== null && v !== undefined && !Number.isNaN(v);
	R.count = (n) => {
		if (!R.has(n))
			return '\u2013';
		return String(Math.round(n)).replace(/\B(?=(\d{3})+$)/g, ',');
	};
	// Three significant figures: 0.62 s is 620 ms, 22.5 s, 75 s is 1 min 15 s.
	R.dur = (s) => {
		if (!R.has(s))
			return '\u2013';
		if (s === 'never')
			return s;
		const a = Math.abs(s), sign = s < 0 ? '\u2212' : '';
		if (a === 0)
			return '0\u00a0s';
		if (a < 1e-3)
			return sign + +(a * 1e6).toPrecision(3) + '\u00a0\u00b5s';
		if (a < 0.9995)
			return sign + +(a * 1e3).toPrecision(3) + '\u00a0ms';
		if (a < 120)
			return sign + (a < 9.995 ? a.toFixed(2) : a.toFixed(1)) + '\u00a0s';
		if (a < 7200)
			return sign + Math.floor(a / 60) + '\u00a0min ' + Math.round(a % 60) + '\u00a0s';
		return sign + Math.floor(a / 3600) + '\u00a0h ' + Math.round(a % 3600 / 60) + '\u00a0min';
	};
	// The clock of the time axis: 'run', 'UTC' or 'local'.
	R.clock = 'run';
	// What to add to a run time to get the time on that clock, in microseconds.
	R.clockOffset = () => R.clock === 'run' ? 0 : R.L.run.start_us - (R.clock === 'UTC' ? 0 : new Date(R.L.run.start_us / 1e3).getTimezoneOffset() * 6e7);
	R.unit = () => R.clock === 'run' && R.L.to_us < 6e8 ? ' s' : '';
	// Formats a run time with enough decimals to resolve stepUs.
	R.at = (us, stepUs) => {
		const s = us / 1e6, d = stepUs >= 1e6 ? 0 : Math.min(6, Math.ceil(-Math.log10(stepUs / 1e6) - 1e-9));
		if (R.clock !== 'run')
			return new Date(Math.round((us + R.clockOffset()) / 1e3)).toISOString().slice(11, d ? 20 + Math.min(3, d) : 19);
		if (R.L.to_us >= 6e8) {
			const m = Math.floor(Math.abs(s) / 60), r = (Math.abs(s) % 60).toFixed(d);
			return (s < 0 ? '\u2212' : '') + m + ':' + (parseFloat(r) < 10 ? '0' : '') + r;
		}
		return s.toFixed(d).replace('-', '\u2212');
	};
	R.rate = (v) => {
		if (v >= 1e6)
			return +(v / 1e6).toPrecision(3) + ' M/s';
		if (v >= 1e4)
			return +(v / 1e3).toPrecision(3) + ' k/s';
		return (v === 0 ? '0' : v < 10 ? +v.toFixed(1) : Math.round(v)) + '/s';
	};
	R.pct = (part, whole) => {
		if (!whole)
			return null;
		const p = 100 * part / whole;
		return (p > 0 && p < 0.1 ? '<0.1' : p >= 99.95 && part < whole ? '>99.9' : p < 10 ? p.toFixed(1) : p.toFixed(p >= 99.5 ? 0 : 1)) + '\u00a0%';
	};
	R.plural = (n, one, many) => R.count(n) + ' ' + (n === 1 ? one : many || one + 's');

	R.ratio = (v) => R.pct(v, 1);
	R.ms = (v) => R.dur(v / 1e3);

	// --- metrics, by their path in summary.json ---
	R.get = (path, S = R.S) => (path.match(/\[[^\]]*\]|[^.[]+/g) || []).reduce((o, step) => {
		if (!R.has(o))
			return undefined;
		return step[0] === '[' ? o.find((e) => [e.resource, e.side, e.name].includes(step.slice(1, -1))) : o[step];
	}, S);
	R.bound = (path, S = R.S) => (S.bounds || {})[path];
	R.whyUnknown = (path) => (R.S.unknown || {})[path];
	// Formats a metric, with a sign in front if it is only a bound, or as its range if that is coarse, as in
	// time__is_coarse(). Returns null if it is unknown.
	R.metric = (path, format, S = R.S) => {
		const v = R.get(path, S), sign = { 'at least': '\u2265\u00a0', 'at most': '\u2264\u00a0' }[R.bound(path, S)];
		const [low, high] = (S.ranges || {})[path] || [];
		if (!R.has(v))
			return null;
		return high - low > Math.max(0.25, high / 4) ? format(low) + ' to ' + format(high) : (sign || '') + format(v);
	};
	// Goodput does not count the reads of a workload, unlike the rate of requests, and has to say so if there are any.
	R.withoutReads = () => R.L.ops.nodes.some(n => n.reads_total) ? ' without reads' : '';

	R.icon = (verdict) => {
		const d = { running: 'M5 3 12 8 5 13Z', allowed: 'M3.5 8H12.5', pass: 'M3 8.5 6.5 12 13 4.5', fail: 'M4 4 12 12M12 4 4 12', unknown: 'M5 5.6C5 1.9 11 1.9 11 5.6 11 8 8 8 8 10.2M8 12.6V13.6' }[verdict];
		return R.svg('svg', { viewBox: '0 0 16 16', 'aria-hidden': 'true' },
			R.svg('path', { d: d, fill: 'none', stroke: 'currentColor', 'stroke-width': 2.4, 'stroke-linecap': 'round', 'stroke-linejoin': 'round' }));
	};

	// --- tables ---
	R.value = (v) => {
		if (!R.has(v))
			return '\u2013';
		if (typeof v === 'number')
			return Number.isInteger(v) ? R.count(v) : String(+v.toPrecision(4));
		return typeof v === 'object' ? JSON.stringify(v) : String(v);
	};

	R.table = (cols, rows) => {
		return R.el('div', { class: 'scroll', tabindex: 0, role: 'region', 'aria-label': 'Table' }, R.el('table', {},
			R.el('thead', {}, R.el('tr', {}, cols.map((c) => {
				return R.el('th', { scope: 'col', class: c[1] || null }, c[0]);
			}))),
			R.el('tbody', {}, rows.map((r) => {
				return R.el('tr', {}, r.map(function (v, i) { return R.el('td', { class: cols[i][1] || null }, v); }));
			}))));
	};

	R.card = (title, ...children) => R.el('section', { class: 'card' }, R.el('h2', {}, title), ...children);
	R.facts = (list) => R.el('dl', { class: 'facts' }, list.filter(f => R.has(f[1]) && f[1] !== '').map(f => [R.el('dt', {}, f[0]), R.el('dd', {}, f[1])]));
	R.metricLabel = (m) => ({ syn: 'connection attempts', attempts: 'attempts', requests: 'requests', bytes: 'bytes', origin: 'origin fetches' })[m] || m;

	// --- theme: follows the system until the reader selects one ---
	const query = window.matchMedia('(prefers-color-scheme: dark)');
	let selected = null;
	try { selected = localStorage.getItem('chaos-theme'); } catch (e) { selected = null; }
	if (location.hash === '#dark' || location.hash === '#light')
		selected = location.hash.slice(1);
	function theme() {
		const t = selected === 'dark' || selected === 'light' ? selected : query.matches ? 'dark' : 'light';
		document.documentElement.dataset.theme = t;
		document.getElementById('theme').textContent = t === 'dark' ? 'Light theme' : 'Dark theme';
		if (R.tl)
			R.tl.theme();
	}
	document.getElementById('theme').addEventListener('click', () => {
		selected = document.documentElement.dataset.theme === 'dark' ? 'light' : 'dark';
		try { localStorage.setItem('chaos-theme', selected); } catch (e) { /* a file:// page may have no storage */ }
		theme();
	});
	if (query.addEventListener)
		query.addEventListener('change', theme);
	theme();
})();
