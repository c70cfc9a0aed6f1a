// Builds the lanes from the data of lanes.c. A group is {id, title, description, legend, rows}. A row is {label, sub, kind, h,
// series ...}, and formats its own value: for the whole run with overall(), and at the cursor with at().
(() => {
	const sum = a => a.reduce((p, v) => p + v, 0), spanAt = (list, t) => list.find(s => s[0] <= t && t < s[1]);
	const rate = (n, binUs) => R.rate(n / (binUs / 1e6));
	const MAIN = 58, SMALL = 42;

	// --- rows of series in bins ---
	function stack(row, direction) {
		const own = row.series.filter(s => (s.direction === 'down' ? 'down' : s.direction || 'up') === direction);
		if (!own.length)
			return null;
		const out = new Array(row.bins).fill(0), over = new Array(row.bins).fill(0);
		own.forEach(s => s.values.forEach((v, i) => {
			if (s.over)
				over[i] = Math.max(over[i], v || 0);
			else
				out[i] += v || 0;
		}));
		return out.map((v, i) => Math.max(v, over[i]));
	}
	function binAt(row, t) {
		const i = Math.floor((t - R.L.from_us) / row.bin_us);
		return i >= 0 && i < row.bins ? i : -1;
	}
	const isBad = s => ['lost', 'dropped', 'failed', 'unknown'].includes(s.style);
	function barsRow(row) {
		row.bins = row.series[0].values.length;
		row.series.forEach(s => { s.total = R.has(s.total) ? s.total : sum(s.values); });
		row.up = stack(row, 'up');
		row.down = stack(row, 'down');
		row.amount = v => rate(v, row.bin_us);
		const format = list => list.map(p => p[0] + ' ' + p[1].name).join(', ');
		row.overall = row.overall || (() => {
			const [first, ...more] = row.series, others = more.filter(s => s.total > 0);
			return [R.count(first.total) + ' ' + first.name, format(others.map(s => [R.count(s.total), s])) || null, others.some(isBad)];
		});
		row.at = row.at || (t => {
			const i = binAt(row, t);
			if (i < 0)
				return ['\u2013'];
			const [first, ...more] = row.series, others = more.filter(s => s.values[i] > 0);
			return [rate(first.values[i], row.bin_us) + ' ' + first.name, format(others.map(s => [rate(s.values[i], row.bin_us), s])) || null, others.some(isBad)];
		});
		return row;
	}
	function logRow(row) {
		const d = v => R.dur(v / 1e6);
		row.bins = row.series[0].values.length;
		row.overall = row.overall || (() => {
			const median = v => v.filter(R.has).sort((p, q) => p - q)[Math.floor(v.filter(R.has).length / 2)];
			const [first, ...more] = row.series.map(s => s.name + ' ' + d(median(s.values)));
			return [first, more.join(', ') ? more.join(', ') + ' (median of bins)' : null];
		});
		row.at = t => {
			const i = binAt(row, t), on = i < 0 ? [] : row.series.filter(s => R.has(s.values[i]));
			return on.length ? [on[0].name + ' ' + d(on[0].values[i]), on.slice(1).map(s => s.name + ' ' + d(s.values[i])).join(', ')] : [row.none || 'no data'];
		};
		return row;
	}
	function gaugeRow(row) {
		const s = row.series[0];
		row.bins = s.values.length;
		s.peak = s.values.reduce((m, v) => Math.max(m, v || 0), 0);
		const over = sum((row.points || []).map(p => sum(p.at.map(q => q[1]))));
		// With points, the limit is a capacity. Without them, it is the highest correct value.
		const isCapacity = (row.points || []).length > 0, bad = v => row.limit && (isCapacity ? v >= row.limit : v > row.limit);
		row.overall = () => ['max ' + R.count(s.peak) + (isCapacity && row.limit ? ' of ' + R.count(row.limit) : '') + ' ' + s.name,
			!isCapacity ? null : over ? R.plural(over, 'overflow') : 'no overflows', isCapacity ? over > 0 : bad(s.peak)];
		row.at = t => {
			const i = binAt(row, t);
			return [i < 0 || !R.has(s.values[i]) ? '\u2013' : R.count(s.values[i]) + ' ' + s.name,
				isCapacity && row.limit ? 'of ' + R.count(row.limit) : null, bad(s.values[i])];
		};
		return row;
	}
	const DETAIL = ['connections', 'retransmits', 'timing', 'queues', 'drops', 'resets', 'traffic'];
	const ROW_BUILDERS = { bars: barsRow, log: logRow, gauge: gaugeRow };

	// Computes what all rows of a group share: the legend, the scale, and whether any series is drawn downwards.
	function finish(g) {
		const seen = new Map();
		g.rows = g.rows.filter(r => !ROW_BUILDERS[r.kind] || (r.series.length && r.series[0].values.length));
		if (!g.rows.length)
			return null;
		g.rows.forEach(r => {
			r.group = g;
			if (ROW_BUILDERS[r.kind])
				ROW_BUILDERS[r.kind](r);
			(r.series || []).concat(r.points || []).forEach(s => {
				if (s.total !== 0 && s.direction !== 'none' && !seen.has(s.style) && (!s.at || s.at.length))
					seen.set(s.style, s);
			});
		});
		g.hasDown = g.rows.some(r => r.down && r.down.some(v => v > 0));
		g.legend = g.legend || [...seen.values()].map(s => R.key(s.style, s.name, !!s.at, g.rows[0].kind));
		g.rows.forEach(r => {
			const rugs = (r.points || []).filter(p => p.at.length).length;
			r.plot = r.plot || (g.rows.length > 6 ? SMALL : MAIN);
			r.h = r.h || r.plot + 8 * rugs + (rugs ? 2 : 0);
			r.gap = R.has(r.gap) ? r.gap : r.kind === 'log' ? 22 : 8;
		});
		decades(g);
		// Details of packets start collapsed, unless they are evidence for a herd or all that was measured.
		const herd = [R.S, R.before && R.before.summary].some(S => S && S.herd && S.herd.kind && S.herd.kind !== 'none');
		g.folded = g.quiet || (g.id === 'attempts' && !g.rows.some(r => r.series[1].total)) ||
			(DETAIL.includes(g.id) && (herd ? g.id === 'drops' || g.id === 'resets' : R.L.ops.nodes.length > 0 || R.L.roles.length > 0 || g.rows.length > 5 && g.id !== 'traffic'));
		return g;
	}
	function decades(g) {
		const rows = g.rows.filter(r => r.kind === 'log');
		let lo = Infinity, hi = 1;
		rows.forEach(r => r.series.forEach(s => s.values.forEach(v => {
			if (R.has(v)) {
				hi = Math.max(hi, v);
				lo = Math.min(lo, Math.max(1, v));
			}
		})));
		if (lo === Infinity)
			return;
		const e0 = Math.floor(Math.log10(lo)), e1 = Math.max(e0 + 1, Math.ceil(Math.log10(hi) - 1e-9));
		g.decades = [e0, e1];
		rows.forEach(r => {
			r.marks = [];
			for (let e = e0; e <= e1; e += e1 - e0 > 3 ? 2 : 1)
				r.marks.push([r.plot - (e - e0) / (e1 - e0) * r.plot, R.dur(10 ** (e - 6)).replace(/\.0+(?=\D)/, '')]);
		});
	}

	// --- faults and roles ---
	// A fault on a role is recorded once for each node that could have had it. Only those that were hit get a lane.
	function shownFaults(L) {
		const applied = f => f.windows.some(w => w.applied), family = f => L.faults.filter(g => g.written_as === f.written_as);
		return L.faults.filter(f => !f.written_as || applied(f) || (!family(f).some(applied) && family(f)[0] === f));
	}
	function faultGroup(L) {
		const faults = shownFaults(L), planned = R.S.live ? 'planned' : 'planned, not applied';
		return { id: 'faults', title: 'Faults', legend: [
			R.swatch('fault', 'active'), faults.some(f => f.windows.some(w => !w.applied)) ? R.swatch('planned', planned) : null,
			L.faults.some(f => f.windows.some(w => R.has(w.first_hit_us))) ? R.swatch('hit', 'first packet hit') : null],
			rows: faults.map(f => ({
				label: f.name, sub: f.mechanism, kind: 'fault', fault: f, planned, h: 24, gap: 4,
				overall() {
					const on = f.windows.filter(w => w.applied);
					if (on.length && f.hits)
						return f.hits.replace(/ (was|were) /g, ' ').split(/, (.*)/, 2);
					return [!on.length ? (R.S.live ? 'planned' : 'not applied') :
						'active for ' + R.dur(sum(on.map(w => w.to_us - w.from_us)) / 1e6)];
				},
				at(t) {
					const w = f.windows.find(v => v.from_us <= t && t < v.to_us);
					return [w ? (w.applied ? 'active for ' + R.dur((t - w.from_us) / 1e6) : 'planned') : 'inactive'];
				}
			})) };
	}
	function roleGroup(L, res) {
		const epochName = res.system === 'etcd' ? 'term' : 'epoch', over = res.overlaps.filter(o => o.certain);
		const spans = name => res.nodes.some(n => n.spans.some(s => s[2] === name));
		const may = res.nodes.some(n => n.claims.some(c => c.out_to_us - c.out_from_us > c.to_us - c.from_us));
		const rows = res.nodes.map(n => ({
			label: n.node, sub: hostOf(L, n.node), kind: 'role', node: n, res, over, epochName, h: hostOf(L, n.node) ? 34 : 28, gap: 0,
			overall() {
				const leaderUs = sum(n.claims.map(c => c.to_us - c.from_us)), s = n.spans[n.spans.length - 1];
				return [leaderUs ? 'leader for ' + R.dur(leaderUs / 1e6) : !n.samples ? 'no samples' : res.leads ? 'never leader' : s && s[4] ? s[4] : 'no leader'];
			},
			at(t) {
				const s = spanAt(n.spans, t), gap = spanAt(n.gaps, t), epoch = s && R.has(s[3]) ? ', ' + epochName + ' ' + s[3] : '';
				if (!s || (gap && s[2] !== 'error'))
					return ['sampling gap'];
				if (!res.leads && s[2] !== 'error')
					return [(s[4] || 'no leader') + epoch];
				const role = s[2] === 'follower' ? 'follower' + (s[4] ? ' of ' + s[4] : '') : s[2] === 'error' ? 'no response' : s[2];
				return [role + epoch, null, over.some(o => o.from_us <= t && t < o.to_us && o.nodes.indexOf(n.node) >= 0)];
			}
		}));
		if (res.overlaps.length)
			rows.unshift({ label: '', kind: 'overlap', res, over, epochName, h: 18, gap: 0, overall: () => [''], at: () => [''] });
		return { id: res.leads ? 'roles' : 'views', title: (res.leads ? 'Leadership claims: ' : 'Leader as seen by each observer: ') + res.resource,
			quiet: !res.leads && res.nodes.every(n => n.spans.length < 2), rows, legend: [
				res.leads ? R.swatch('lead', 'leader') : R.swatch('may', 'reported leader'),
				may ? R.swatch('maylead', 'possibly leader (between samples)') : null, over.length ? R.swatch('two', 'split brain') : null,
				res.leads ? R.swatch('follow', 'follower') : null, spans('candidate') ? R.swatch('candidate', 'candidate') : null,
				spans('error') ? R.swatch('error', 'no response') : null, res.nodes.some(n => n.gaps.length) ? R.swatch('gap', 'sampling gap') : null] };
	}

	// The cluster node that a pod ran on.
	function hostOf(L, node) {
		const on = (L.hosts || {})[node];
		return on ? 'on ' + on.join(', then ') : null;
	}
	// Describes the side of the partition that a node was on.
	function sideOf(L, node) {
		const partition = shownFaults(L).find(f => f.sides.length > 1), side = partition && partition.sides.find(s => s.indexOf(node) >= 0);
		if (!side || partition.sides.every(s => s.length === 1))
			return null;
		return side.length === 1 ? 'isolated' : side.length > 4 ? 'with ' + (side.length - 1) + ' others' :
			'with ' + side.filter(n => n !== node).join(', ');
	}
	// Without a check, it does not matter whether a failed request took effect.
	function writeRow(L, n, plain) {
		const ok = plain ? 'successful' : 'acknowledged', failed = n.failed.map((v, i) => v - n.declined[i] + (plain ? n.unknown[i] : 0));
		const bad = n.failed_total - n.declined_total + n.unknown_total;
		return {
			label: n.node, sub: [hostOf(L, n.node), sideOf(L, n.node)], kind: 'bars', bin_us: L.ops.bin_us, outages: n.outages,
			plot: L.ops.nodes.length < 3 ? 84 : null,
			series: [{ name: ok, style: 'acked', values: n.acked, total: n.acked_total },
				{ name: 'acknowledged, later lost', style: 'lost', values: n.lost, total: n.lost_total, over: true },
				{ name: 'failed', style: 'failed', values: failed, direction: 'down' },
				plain ? null : { name: 'indeterminate', style: 'unknown', values: n.unknown, total: n.unknown_total, direction: 'down' },
				{ name: 'refused by a replica, or in conflict', style: 'declined', values: n.declined, total: n.declined_total, direction: 'down' },
				{ name: 'stale reads', style: 'stale', values: n.stale, total: n.stale_total, direction: 'none' }].filter(Boolean),
			points: [{ style: 'lost', name: 'lost writes, at their acknowledgement', at: n.lost_points }, { style: 'stale', name: 'stale reads', at: n.stale_points }],
			overall: () => [R.count(n.acked_total) + ' ' + ok, n.lost_total ? R.count(n.lost_total) + ' of them lost' :
				bad ? R.count(bad) + (plain ? ' failed' : ' failed or indeterminate') : n.declined_total ? R.count(n.declined_total) + ' refused' : 'none failed', n.lost_total > 0 || bad > 0]
		};
	}
	// The number of bins in which the busiest client node has @n operations.
	const binsFor = (L, n) => Math.ceil(n / Math.max(0, ...L.ops.nodes.map(o => (o.acked_total + o.failed_total + o.unknown_total) / o.acked.length)));
	function writeGroup(L) {
		const plain = L.ops.checked === false;
		return { id: 'writes', title: (plain ? 'Requests' : 'Writes') + ' by client node', split: 0.6, clip: true, least: binsFor(L, 8),
			rows: L.ops.nodes.map(n => writeRow(L, n, plain)) };
	}
	function latencyGroup(L) {
		const l = L.latency, any = a => a && a.some(R.has);
		function row(label, sub, p) {
			const of = k => l[p + k + '_us'] || [], overall = k => k + ' ' + R.dur(l.overall[p + k + '_us'][0] / 1e6);
			return { label, sub, kind: 'log', bin_us: l.bin_us, plot: 64, none: 'no responses',
				series: [{ name: 'p99', style: 'p99', values: of('p99') }, { name: 'max', style: 'max', values: of('max') }, { name: 'p50', style: 'p50', values: of('p50') }].filter(s => any(s.values)),
				overall: () => [overall('p50'), overall('p99')] };
		}
		return { id: 'latency', title: 'Latency of successful operations', least: binsFor(L, 1.5), rows: [
			row('response time', 'incl. queueing', ''), row('service time', 'from send', 'service_')
		].filter(r => r.series.length) };
	}
	function trafficGroup(L) {
		const T = L.traffic;
		return { id: 'traffic', title: 'Packets by node', split: 0.7, rows: T.nodes.map(n => ({
			label: n.node, sub: hostOf(L, n.node), kind: 'bars', bin_us: T.bin_us, plot: SMALL,
			series: [{ name: 'packets', style: 'packets', values: n.packets, total: n.packets_total },
				{ name: 'dropped by faults', style: 'dropped', values: n.dropped, total: n.dropped_total, over: true },
				{ name: 'SYN sent', style: 'syn', values: n.syn, total: n.syn_total, direction: 'down' }],
			overall: () => [R.count(n.packets_total) + ' packets', R.count(n.dropped_total) + ' dropped, ' + R.count(n.syn_total) + ' SYN', false]
		})) };
	}

	function groupsOf(L, S) {
		const lanes = test => L.groups.filter(g => test(g.id)), EARLY = ['vrrp', 'probes', 'attempts'];
		// The logs follow what they explain: the roles if there are any, and else the latency too.
		const logs = R.logGroup ? [R.logGroup()] : [], load = lanes(id => id === 'attempts').concat(latencyGroup(L));
		const groups = [faultGroup(L)].concat(L.roles.map(res => roleGroup(L, res)), lanes(id => id === 'vrrp'), [writeGroup(L)], lanes(id => id === 'probes'),
			L.roles.length ? logs.concat(load) : load.concat(logs), lanes(id => !EARLY.includes(id)), [trafficGroup(L)]);
		groups.forEach(g => g.rows.forEach(r => { r.lanes = L; }));
		return groups;
	}
	// In a comparison, the rows of both runs share a group, and so its scale. Charts of the same thing are adjacent.
	function bothRuns() {
		const groups = new Map();
		[['before', R.before.lanes, R.before.summary], ['after', R.L, R.S]].forEach(([run, L, S]) => groupsOf(L, S).forEach(g => {
			const into = groups.get(g.title) || Object.assign({}, g, { rows: [] }), paired = g.id !== 'roles' && g.id !== 'views';
			groups.set(g.title, into);
			into.quiet = into.quiet && g.quiet;
			g.rows.forEach(r => {
				const twin = paired ? into.rows.findIndex(o => o.label === r.label && o.run !== run && String(o.sub) === String(r.sub)) : -1;
				r.run = run;
				into.rows.splice(twin < 0 ? into.rows.length : twin + 1, 0, r);
			});
		}));
		return [...groups.values()];
	}
	R.groups = () => (R.before ? bothRuns() : groupsOf(R.L, R.S)).map(finish).filter(Boolean);
	// The acknowledgement times of all lost writes, sorted.
	R.lost = () => [].concat(...(R.before ? [] : R.L.ops.nodes).map(n => n.lost_points.map(p => ({ at: p[0], n: p[1], node: n.node })))).sort((a, b) => a.at - b.at);
})();
