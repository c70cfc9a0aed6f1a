// Explanations of terms and charts, as tooltips and as a glossary at the end of the page; and the legends.
(() => {
	const el = R.el;
	const TERMS = R.terms = {
		'epoch': 'A number that a system increments with each leader election (etcd and Raft: term; Redis: configuration epoch; PostgreSQL: timeline). Two leaders in different epochs are normal for a moment, until the old leader learns of the new one. Two leaders in the same epoch are a protocol violation.',
		'split brain': 'Two nodes claim leadership of the same resource at the same time. L0: never. L1: two claimed it, but writes on both sides were not seen. L2: stale reads were served. L3: both sides accepted writes. L4: also, acknowledged writes were lost, or replicas diverged. L5: both sides still accepted writes after the heal.',
		'lost write': 'A write that the server acknowledged to the client, but that is on no replica when the system has settled.',
		'indeterminate': 'There was no response (a timeout, a broken connection), so the operation may or may not have taken effect. It counts as a failed request, but neither as an acknowledged nor as a failed write. Its outcome is "unknown" in summary.json, and :info in Jepsen.',
		'response time': 'Time from the scheduled start of an operation until its response. A client that waits for a slow server sends its next operation late; this queueing delay is included, which corrects for coordinated omission.',
		'service time': 'Time from sending a request until its response, with any retries: without them, the time spent in the server and the network.',
		'p50, p99': 'Percentiles: 50 % (p50) or 99 % (p99) of the operations took this time or less. A timeout counts with its duration, which can make a percentile a lower bound.',
		'\u2265, \u2264': 'Only a lower or an upper bound of the value is known.',
		'SYN': 'The first packet of a TCP connection: one per connection attempt. If there is no reply, the SYN is retransmitted, which is still the same attempt.',
		'RST': 'A TCP reset: a packet that aborts or refuses a connection.',
		'retransmit': 'A TCP segment that is sent again because it was not acknowledged.',
		'accept queue': 'Connections that the kernel has established and the server has not yet accepted. When it is full (backlog), new ones are dropped.',
		'PBR': 'Peak-to-baseline ratio: the highest bin after the fault, divided by the mean before it. 1 means no spike; 10 means ten times the baseline load in one bin.',
		'Fano factor': 'A measure of burstiness: the variance of the counts per bin, divided by their mean. Independent (Poisson) arrivals give 1; bursts give much more.',
		'synchrony': 'How synchronized the clients are. R is 0 if arrivals are spread evenly over a period T, and 1 if they all have the same phase. The period shows which timer caused it: if all clients retry every 3 s, T is 3 s.',
		'amplification': 'Attempts per operation. 1 means no retries; 3 means that the servers get three times the load.',
		'metastable': 'The fault is over, but the system does not recover, because the load that the fault caused (retries, empty caches) keeps it overloaded.',
		'baseline': 'The part of the run before the first fault, which shows the steady state.',
		'heal': 'The end of a fault.',
		'probe gap': 'A sampling gap: a node was not probed often enough, so its role during that time is unknown.',
		'counterexample': 'A minimal set of operations that shows a violation: no correct system can return all these results.'
	};
	// The metrics that were judged are defined by the table of metrics.
	((R.S || {}).expectations || []).concat((R.S || {}).defaults || []).filter(e => e.definition)
		.forEach(e => { TERMS[e.expr.split(/[ <>=!]+(?![^[]*\])/)[0]] = e.definition; });
	R.descriptions = {
		faults: 'When each fault was active, as applied by the kernel rather than as planned. The arrow marks the first packet that it hit. Its window is shaded in all lanes below.',
		roles: 'A probe polled each node for its role. A solid bar means that it certainly claimed leadership (two samples confirm it); a pale edge, that it may have between two samples. Red means that two nodes claimed it at the same time. The number is the epoch or term.',
		views: 'Which node each observer (a Sentinel) reports as the leader, and in which epoch.',
		writes: 'Throughput of writes or requests, by completion time. Above the line: successful; red: acknowledged, but lost. Below the line: failed or indeterminate. A red band is a time in which requests failed and none succeeded.',
		logs: 'Grey: the number of lines, on a logarithmic scale. Blue: a line of a kind that no log had before the first fault; numbers, addresses and ids do not count. Red: a line with a word such as error or failed. A line has the time at which chaos read it, usually within 10 ms. Output from before the start of the run is not recorded, and a log without a line after it has no lane. A log with many lines is sampled, and rare kinds of lines are kept first.',
		latency: 'Latency of successful operations on a logarithmic scale: the line is the median, the band extends to p99, and the dots are the maximum of each bin. Response time is measured from the scheduled start, service time from the actual send. Unlike the tiles and the table of phases, the percentiles in the margin leave out failures and timeouts.',
		traffic: 'Packets in and out of each node. Red: dropped by a fault. Below the line: the SYNs that this node sent.',
		phase: 'A polar histogram of the arrivals after the fault: one full turn is the detected period. Equal wedges mean independent clients; a few long wedges mean synchronized ones.'
	};

	// --- one tooltip for the whole page ---
	const tip = el('div', { class: 'tip', id: 'tip', role: 'note', hidden: '' });
	let owner = null;
	document.body.appendChild(tip);
	function hide() {
		if (!owner)
			return;
		owner.setAttribute('aria-expanded', 'false');
		owner.removeAttribute('aria-describedby');
		owner = null;
		tip.hidden = true;
	}
	function show(button, title, text) {
		hide();
		tip.replaceChildren(el('b', {}, title), el('p', {}, text));
		tip.hidden = false;
		const r = button.getBoundingClientRect(), w = Math.min(380, window.innerWidth - 24);
		tip.style.width = w + 'px';
		tip.style.left = Math.max(12, Math.min(r.left, window.innerWidth - w - 12)) + window.scrollX + 'px';
		const below = r.bottom + 8 + tip.offsetHeight < window.innerHeight || r.top < tip.offsetHeight + 16;
		tip.style.top = (below ? r.bottom + 8 : r.top - tip.offsetHeight - 8) + window.scrollY + 'px';
		button.setAttribute('aria-expanded', 'true');
		button.setAttribute('aria-describedby', 'tip');
		owner = button;
	}
	function opener(button, title, text) {
		button.addEventListener('click', e => {
			e.stopPropagation();
			if (owner === button)
				hide();
			else
				show(button, title, text);
		});
		return button;
	}
	document.addEventListener('click', e => {
		if (!tip.contains(e.target))
			hide();
	});
	document.addEventListener('keydown', e => {
		if (e.key === 'Escape')
			hide();
	}, true);
	window.addEventListener('resize', hide);

	// A glossary term with a tooltip. @shown is its label, if that differs from its name.
	R.term = (name, shown) => {
		if (!TERMS[name])
			return shown || name;
		return opener(el('button', { type: 'button', class: 'term', 'aria-expanded': 'false' }, shown || name), name, TERMS[name]);
	};
	R.helpButton = (title, text) => !text ? null :
		opener(el('button', { type: 'button', class: 'whatis', 'aria-expanded': 'false', 'aria-label': 'What is this: ' + title }, '?'), title, text);
	R.glossary = () => el('details', { class: 'card gloss', id: 'glossary' }, el('summary', {}, el('h2', {}, 'Glossary')),
		el('dl', {}, Object.keys(TERMS).map(t => el('div', {}, el('dt', {}, t), el('dd', {}, TERMS[t])))));

	// --- legends ---
	const svg = R.svg, pic = (...children) => svg('svg', { width: 18, height: 12, 'aria-hidden': 'true' }, ...children), key = (p, s) => el('span', {}, p, s);
	const rect = (fill, h, more) => svg('rect', Object.assign({ x: 0, y: 6 - h / 2, width: 18, height: h, rx: 2, fill: 'var(--' + fill + ')' }, more || {}));
	const stripes = name => svg('path', { d: 'M1 12 7 0M7 12 13 0M13 12 18 2', stroke: name === 'white' ? 'rgba(255,255,255,.6)' : 'var(--' + name + ')', 'stroke-width': 1.5 });
	const stroke = (d, name, w, dash) => svg('path', { d, stroke: 'var(--' + name + ')', 'stroke-width': w, 'stroke-dasharray': dash || null, fill: 'none' });
	const PICS = {
		lines: () => [rect('idle', 6, { rx: 0 })], newline: () => [stroke('M9 4V12', 'lead', 2)], errorline: () => [stroke('M9 0V12', 'bad', 2)],
		fault: () => [rect('fault', 12)], planned: () => [svg('rect', { x: .5, y: .5, width: 17, height: 11, rx: 2, fill: 'none', stroke: 'var(--fault)', 'stroke-dasharray': '3 2' })],
		hit: () => [stroke('M9 1V11M6 4 9 1 12 4', 'ink', 1.4)], lead: () => [rect('lead', 12)], may: () => [rect('may', 12)],
		maylead: () => [rect('may', 12), svg('rect', { x: 5, y: 0, width: 8, height: 12, fill: 'var(--lead)' })], two: () => [rect('bad', 12), stripes('white')],
		follow: () => [rect('idle', 3, { rx: 0 })], candidate: () => [stroke('M0 6H18', 'cand', 3, '4 3')], error: () => [rect('card', 11, { stroke: 'var(--fail)' }), stripes('fail')],
		gap: () => [svg('rect', { x: .5, y: 1.5, width: 17, height: 9, fill: 'none', stroke: 'var(--muted)', 'stroke-dasharray': '2 2' })]
	};
	R.swatch = (name, text) => key(pic(...PICS[name]()), text);
	// The legend entry of a series. With @rug, the series is drawn as ticks under the plot.
	R.key = (style, text, rug, kind) => {
		const k = R.style(style);
		if (rug)
			return key(pic(style === 'stale' ? svg('path', { d: 'M3 6 6 3 9 6 6 9ZM10 6 13 3 16 6 13 9Z', fill: 'var(--' + k.fill + ')' }) : stroke('M3 2V10M8 2V10M11 2V10M15 2V10', k.fill, 1.3)), text);
		if (style === 'max')
			return key(pic(...[3, 9, 15].map((x, i) => svg('circle', { cx: x, cy: 4 + i % 2 * 4, r: 1.7, fill: 'var(--lat)' }))), text);
		if (kind === 'log' && style !== 'p99')
			return key(pic(stroke('M0 6H18', k.fill, 2.2, style === 'two' ? '5 2' : style === 'three' ? '2 2' : null)), text);
		return key(pic(rect(k.fill, 11, k.line ? { stroke: 'var(--' + k.line + ')', 'stroke-width': .8 } : null), k.hatch ? stripes(k.hatch) : null), text);
	};
})();
