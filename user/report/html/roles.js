// The lanes of faults and roles, drawn as labelled bars.
(() => {
	const A = R.axis, { x, box, hline, inside } = R;

	function describe(f) {
		const sides = (f.sides || []).map(s => s.join(' ')).join('  |  '), types = f.parts.join(' + ') + (f.match ? ', ' + f.match : '');
		return [f.name + ': ' + types + (sides ? '  ' + sides : ''), f.name + ': ' + types, types, (/ports? .*/.exec(f.match) || [f.name])[0], f.name];
	}
	R.kinds.fault = (c, row) => {
		const f = row.fault;
		f.windows.forEach(w => {
			if (!w.applied) {
				box(c, w.from_us, w.to_us, 2.5, 19, { stroke: 'fault', dash: [4, 3], r: 3 });
				inside(c, w.from_us, w.to_us, 16, [row.planned, row.planned.replace('planned, ', '')], { fill: 'fault', bold: false });
				return;
			}
			box(c, w.from_us, w.to_us, 2, 20, { fill: 'fault', r: 3 });
			inside(c, w.from_us, w.to_us, 16, describe(f), { fill: 'fault-ink' });
			if (R.has(w.first_hit_us) && R.inView(w.first_hit_us, w.first_hit_us + 1)) {
				const p = x(w.first_hit_us);
				R.line(c, [{ move: 1, x: p, y: 23 }, { x: p, y: 13 }, { move: 1, x: p - 3, y: 16.5 }, { x: p, y: 13 }, { x: p + 3, y: 16.5 }], 'ink', 1.3);
			}
		});
	};

	// An observer such as a Sentinel: which node it reports as the master, and in which epoch.
	function drawView(c, n, epochName) {
		n.spans.forEach(s => {
			const bad = s[2] === 'error';
			box(c, s[0], s[1], 5, 16, bad ? { fill: 'card', hatch: 'fail', stroke: 'fail', line: 0.7 } : { fill: 'may', stroke: 'card', line: 1.5, r: 3 });
			if (!bad && s[4])
				inside(c, s[0], s[1], 17, (R.has(s[3]) ? [s[4] + ', ' + epochName + ' ' + s[3]] : []).concat([s[4]]), { fill: 'ink', bold: false });
		});
	}
	function drawSpan(c, s, epochName) {
		if (s[2] === 'follower')
			hline(c, s[0], s[1], 13, 'idle', 3);
		else if (s[2] === 'error')
			box(c, s[0], s[1], 7, 12, { fill: 'card', hatch: 'fail', stroke: 'fail', line: 0.7 });
		else if (s[2] === 'candidate')
			hline(c, s[0], s[1], 13, 'cand', 3, [5, 3]);
		else if (s[2] !== 'leader')
			hline(c, s[0], s[1], 13, 'idle', 2, [1, 4]);
		if (s[2] === 'candidate')
			inside(c, s[0], s[1], 9, (R.has(s[3]) ? ['candidate, ' + epochName + ' ' + s[3]] : []).concat('candidate'), { fill: 'muted', bold: false });
	}
	function drawClaim(c, k, over, epochName) {
		box(c, k.out_from_us, k.out_to_us, 4, 18, { fill: 'may', r: 3 });
		box(c, k.from_us, k.to_us, 4, 18, { fill: 'lead', r: 3 });
		over.forEach(o => {
			const a = Math.max(o.from_us, k.from_us), b = Math.min(o.to_us, k.to_us);
			if (b > a)
				box(c, a, b, 4, 18, { fill: 'bad', hatch: 'white' });
		});
		const labels = R.has(k.epoch) ? ['leader, ' + epochName + ' ' + k.epoch, epochName + ' ' + k.epoch, String(k.epoch)] : ['leader'];
		let from = Math.max(k.from_us, A.view[0]), red = over.find(o => o.from_us <= from + 1 && from < o.to_us);
		// Do not let the label straddle the end of a red part.
		if (red && x(red.to_us) - x(from) < R.textWidth(labels[0]) + 14 && x(k.to_us) - x(red.to_us) > R.textWidth(labels[0])) {
			from = red.to_us;
			red = null;
		}
		inside(c, from, k.to_us, 17, labels, { fill: red ? 'bad-ink' : 'lead-ink', halo: red ? 'bad' : 'lead' });
	}
	R.kinds.role = (c, row) => {
		const { node: n, res, epochName } = row, over = row.over.filter(o => o.nodes.indexOf(n.node) >= 0);
		row.over.forEach(o => box(c, o.from_us, o.to_us, 0, row.h, { fill: 'bad-band' }));
		if (!res.leads) {
			drawView(c, n, epochName);
			return;
		}
		n.spans.forEach(s => drawSpan(c, s, epochName));
		n.gaps.forEach(p => {
			box(c, p[0], p[1], 5, 16, { stroke: 'muted', dash: [2, 2] });
			inside(c, p[0], p[1], 17, ['sampling gap', '?'], { fill: 'muted', halo: 'card', bold: false });
		});
		n.claims.forEach(k => drawClaim(c, k, over, epochName));
	};
	// The duration of each leader overlap, above the roles.
	R.kinds.overlap = (c, row) => {
		let free = 0;
		row.res.overlaps.forEach(o => {
			if (!o.certain && row.over.some(p => o.from_us < p.to_us && p.from_us < o.to_us))
				return;
			box(c, o.from_us, o.to_us, 0, row.h, o.certain ? { fill: 'bad-band' } : { stroke: 'bad', dash: [2, 3] });
			if (!R.inView(o.from_us, o.to_us))
				return;
			const d = R.dur((o.to_us - o.from_us) / 1e6), two = R.plural(o.nodes.length, 'concurrent leader');
			const labels = o.certain ? [two + (o.same_epoch ? ' in the same ' + row.epochName : '') + ' for ' + d, two + ', ' + d, d] : ['possibly ' + two, '?'];
			// If the band is too narrow for the label, put the label next to it where there is space.
			const at = Math.max(x(o.to_us) + 5, free), w = R.textWidth(labels[0]), next = row.res.overlaps.find(p => p.from_us >= o.to_us);
			if (inside(c, o.from_us, o.to_us, 13, labels, { fill: 'bad' })) {
				free = x(o.to_us);
			} else if (at < x(o.to_us) + 6 && at + w < (next ? Math.min(A.W, x(next.from_us)) : A.W)) {
				R.text(c, labels[0], at, 13, { fill: 'bad' });
				free = at + w + 8;
			}
		});
	};
})();
