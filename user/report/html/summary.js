// The top of the report: verdict, findings, expectations and key metrics, all from summary.json.
(() => {
	const S = R.S, L = R.L, { el, table, get, metric } = R, $ = (id) => document.getElementById(id);
	const verdict = S.live ? 'running' : S.verdict || 'unknown';
	const withCode = text => text.split(/`([^`]*)`/).map((part, i) => i % 2 ? el('code', {}, part) : part);

	// --- header ---
	function headline() {
		if (S.live)
			return 'At ' + R.dur(L.to_us / 1e6) + (S.live.judges ? '. The verdict follows at the end of the run.' : '. This run only injects faults.');
		const ex = S.expectations || [], n = { pass: 0, fail: 0, unknown: 0 };
		const defaults = (S.defaults || []).filter((e) => e.verdict === 'fail').length;
		ex.forEach(function (e) { n[e.verdict] = (n[e.verdict] || 0) + 1; });
		if (defaults && !n.fail)
			return (ex.length ? 'No expectation failed, but ' : '') + R.plural(defaults, 'default expectation') + ' failed: see the list.';
		if (!ex.length && verdict !== 'unknown')
			return 'No expectations were specified' + ((S.defaults || []).length ? ', so only the defaults apply.' : '.');
		if (n.fail)
			return R.count(n.fail) + ' of ' + R.plural(ex.length, 'expectation') + ' failed' +
				(n.unknown ? ', ' + R.count(n.unknown) + ' inconclusive' : '') + '.';
		if (n.unknown)
			return R.count(n.unknown) + ' of ' + R.plural(ex.length, 'expectation') + ' inconclusive.';
		if (verdict === 'unknown')
			return 'No expectation failed, but the run is inconclusive: ' + (S.verdict_reasons || []).join('; ') + '.';
		return ex.length === 1 ? 'The expectation passed.' : ex.length === 2 ? 'Both expectations passed.' : 'All ' + R.count(ex.length) + ' expectations passed.';
	}

	// When what a finding describes began, in microseconds: the time in its text, or the first mark of that kind on the timeline.
	function timeOf(f) {
		const stated = /\+([\d,.]+) s\b/.exec(f.text), about = word => f.id.includes(word) || Object.keys(f.metrics || {}).some(m => m.includes(word));
		const first = times => times.length ? times.reduce((a, b) => Math.min(a, b)) : null, ofNodes = pick => first(L.ops.nodes.flatMap(pick));
		if (R.has(f.at_us))
			return f.at_us;
		if (about('split_brain'))
			return first(L.roles.flatMap(r => r.overlaps.map(o => o.from_us)));
		if (stated)
			return stated[1].replace(/,/g, '') * 1e6;
		if (about('writes.lost') || about('stale'))
			return ofNodes(n => (about('stale') ? n.stale_points : n.lost_points).map(p => p[0]));
		if (about('requests.failed'))
			return ofNodes(n => n.failed.flatMap((v, i) => v - n.declined[i] + n.unknown[i] ? [i * L.ops.bin_us] : []));
		const phase = name => first((S.phases || []).filter(p => p.window.startsWith(name)).map(p => p.from_s * 1e6));
		return about('recovery.') || about('metastable') ? phase('recovery') : about('herd.') ? phase('fault') : null;
	}
	function link(t, label) {
		const a = el('a', { href: '#tl', class: 'timestamp', title: 'Show this on the timeline' }, label || 'at\u00a0' + R.at(t, 1e5) + R.unit().replace(' ', '\u00a0'));
		a.addEventListener('click', e => {
			e.preventDefault();
			R.showInstant(t);
		});
		return a;
	}
	// Errors come first, then the reasons of the verdict, then what each fault did. The first is the headline, and what is only informative is collapsed.
	function findingList() {
		const all = S.finding_details || [], of = severity => all.filter(f => f.severity === severity);
		const changes = (S.phases || []).filter(p => p.change).sort((p, q) => q.error_rate - p.error_rate)
			.map(p => ({ id: 'phase', severity: 'warning', text: p.change, at_us: p.from_s * 1e6 }));
		const failed = list => (list || []).filter(x => x.verdict === 'fail')
			.map(x => ({ id: 'expectation', severity: 'error', text: 'Expected `' + x.expr + '`' + (x.found ? ', but found ' + x.found : ', which failed') + '.' }));
		const errors = of('error').concat(failed(S.expectations));
		const reasons = of('warning').filter(f => verdict === 'unknown' && f.id === 'run.inconclusive');
		const list = (errors.length ? errors : failed(S.defaults)).concat(reasons, changes, of('warning').filter(f => !reasons.includes(f)), of('info')), open = Math.max(2, list.length - of('info').length);
		const item = (f, lead) => el('li', { class: lead ? 'lead' : f.severity }, withCode(f.text), R.has(timeOf(f)) ? [' ', link(timeOf(f))] : null);
		return !list.length ? null : el('div', {}, el('ul', { class: 'findings' }, list.slice(0, open).map((f, i) => item(f, !i))),
			list.length > open ? el('details', {}, el('summary', {}, R.plural(list.length - open, 'more finding')),
				el('ul', { class: 'findings' }, list.slice(open).map(f => item(f)))) : null);
	}
	function phaseTable() {
		const cell = (p, key, format) => metric(key, format, p) || '\u2013', ms = key => p => cell(p, key, R.ms);
		const columns = [p => p.workload ? el('span', { class: 'workload' }, p.workload) : link(p.from_s * 1e6, p.window), p => cell(p, 'requests_per_s', R.rate).replace('/s', ''),
			p => el('span', { class: p.error_rate >= 0.01 ? 'worse' : null }, cell(p, 'error_rate', R.ratio)), ms('p50_ms'), ms('p95_ms'), ms('p99_ms')];
		return !(S.phases || []).length ? null : el('div', { id: 'phases' },
			el('h2', { class: 'over' }, 'Requests by phase ', R.helpButton('Requests by phase', 'The values that an expectation such as `requests.error_rate in fault NAME` is judged by. A request counts in the phase in which it was due. Faults that overlap have a row for each combination. Percentiles are of the response time, and include timeouts.')),
			table([['Phase'], ['Requests/s', 'n'], ['Error rate', 'n'], ['p50', 'n'], ['p95', 'n'], ['p99', 'n']], S.phases.flatMap(p => [p].concat(p.workloads || [])).map(p => columns.map(c => c(p)))),
			S.live ? el('p', { class: 'muted' }, 'Requests in flight are not counted yet.') : null);
	}

	// A pass next to a high error rate needs an explanation.
	function tolerated() {
		const p = (S.phases || []).filter(q => q.window.startsWith('fault') && q.error_rate >= 0.01).sort((a, b) => b.error_rate - a.error_rate)[0];
		return verdict === 'pass' && p && !(S.expectations || []).some(e => e.expr.startsWith('requests.')) ?
			'By default, requests may fail while a fault is active. To forbid that, expect `requests.error_rate in ' + ['fault'].concat((p.faults || []).slice(0, 1)).join(' ') + ' < 1%`.' : null;
	}

	function header() {
		const run = L.run, head = $('head');
		document.title = (run.name || 'run') + ': ' + verdict;
		$('when').textContent = [run.start, run.tool].filter(Boolean).join('  \u00b7  ');
		const left = el('div', { class: 'stack' },
			el('div', { class: 'title' },
				el('span', { class: 'badge ' + verdict }, R.icon(verdict), verdict.toUpperCase()),
				el('div', {}, el('h1', {}, run.name || 'unnamed run'), el('div', { class: 'why' }, headline()))),
			!S.live && run.status && run.status !== 'complete' ?
				el('p', { class: 'banner' }, 'The run is not complete: ' + run.status + (run.reason ? ', ' + run.reason : '') + '.') : null,
			findingList(), tolerated() ? el('p', { class: 'muted' }, withCode(tolerated())) : null);
		if (S.cure)
			left.appendChild(el('p', { class: 'cure' }, el('b', {}, 'Cure: '), withCode(S.cure)));
		head.appendChild(left);
		if (run.description && S.live && !S.live.judges)
			left.appendChild(el('p', { class: 'desc' }, withCode(run.description)));
		else if (run.description)
			left.appendChild(el('details', {}, el('summary', {}, 'About this experiment'), el('p', { class: 'desc' }, withCode(run.description))));
		const right = [phaseTable(), expectations()].filter(Boolean);
		if (right.length) {
			head.classList.add('two');
			head.appendChild(el('div', { class: 'exp stack' }, right));
		}
	}

	// Defaults that passed are folded: there may be a dozen, and the timeline matters more.
	function expectations() {
		const defaults = S.defaults || [], passed = defaults.filter(e => e.verdict === 'pass');
		const shown = (S.expectations || []).concat(defaults.filter(e => e.verdict !== 'pass'));
		const rows = list => table([['Verdict'], ['Expected'], ['Measured', 'n']], list.map(e => [
			el('span', { class: 'pill ' + e.verdict }, R.icon(e.verdict), e.verdict),
			[el('code', {}, e.expr), ' ', R.helpButton(e.expr.split(' ')[0], e.definition), defaults.includes(e) ? el('span', { class: 'muted' }, ' by default') : null,
				e.reason ? el('div', { class: 'muted' }, withCode(e.reason.replace(/(\d) (ms|s|%)(?!\w)/g, '$1\u00a0$2'))) : null],
			e.found || '\u2013']));
		return !shown.length && !passed.length ? null : el('div', {}, shown.length ? [el('h2', { class: 'over' }, 'Expectations'), rows(shown)] : null,
			passed.length ? el('details', { id: 'passed' }, el('summary', {}, R.plural(passed.length, 'default expectation') + ' passed'), rows(passed)) : null);
	}

	// --- tiles: label, value and caption. The caption repeats what the colour conveys. ---
	const LEVEL = [
		'Never more than one leader.',
		'Two nodes claimed leadership; writes on both sides were not seen.',
		'Stale reads were served during the split.',
		'Both sides accepted writes.',
		'Both sides accepted writes, and writes were lost or diverged.',
		'Both sides still accepted writes after the heal.'];
	// These have a tile only if they occurred.
	const ANOMALIES = [
		['Unreplicated writes', 'unreplicated', 'Acknowledged, but on only some replicas.'],
		['Duplicated writes', 'duplicated', 'They took effect more than once.'],
		['Vanished writes', 'vanished', 'Not acknowledged, but read, and gone later.'],
		['Failed writes present', 'failed_present', 'They definitely failed, but took effect.']];

	function tile(label, v, caption, tone) {
		return el('div', { class: 'tile ' + (R.has(v) ? tone || '' : 'none') },
			el('dt', { title: label }, label), el('dd', { class: 'v' }, R.has(v) ? v : 'unknown'),
			caption ? el('dd', { class: 'w' }, caption) : null);
	}
	// The caption of an unknown metric is the reason.
	function metricTile(label, path, format, caption, tone) {
		const v = metric(path, format), why = R.whyUnknown(path);
		return tile(label, v, R.has(v) ? caption : why && why[0].toUpperCase() + why.slice(1) + '.', tone);
	}
	const seconds = (s) => R.has(s) ? R.dur(s) : null;
	const tone = (bad, good) => bad ? 'bad' : good ? 'good' : '';
	function largest(list) {
		return list.filter(R.has).reduce((a, b) => a === null || b > a ? b : a, null);
	}

	// The tiles of a thundering herd: the metric with the highest peak, and its causes.
	function herdMetricTiles() {
		const m = ((S.herd || {}).metrics || []).filter(x => x.metric !== 'bytes' && (x.pbr > 1.5 || x.amplification > 1.2 || x.synchrony_r >= 0.2)), out = [];
		const highest = key => m.filter(x => R.has(x[key])).sort((p, q) => q[key] - p[key])[0];
		const pbr = highest('pbr'), periodic = m.filter(x => R.has(x.synchrony_period_s)).sort((p, q) => q.synchrony_r - p.synchrony_r)[0];
		// The findings quote the attempts of a workload, so the tile prefers them.
		const amp = m.find(x => x.metric === 'attempts' && x.amplification > 1.2) || highest('amplification');
		const of = x => R.metricLabel(x.metric) + (x.service ? ' to ' + x.service : x.workload ? ' of ' + x.workload : '');
		if (!S.herd || !S.herd.kind)
			return out;
		if (pbr)
			out.push(tile('Peak / baseline', '\u00d7\u2009' + (pbr.pbr >= 100 ? R.count(pbr.pbr) : +pbr.pbr.toPrecision(3)), R.rate(pbr.peak_per_s) + ' ' + of(pbr) + '; the baseline is ' + R.rate(pbr.baseline_per_s) + '.', tone(S.herd.kind, false)));
		if (amp && amp.amplification >= 1.25 && amp.attempts_per_request !== 1)
			out.push(tile('Amplification', '\u00d7\u2009' + +amp.amplification.toPrecision(3), 'More ' + of(amp) + ' during the fault than before it.', tone(true, false)));
		if (periodic && periodic.synchrony_r >= 0.2)
			out.push(tile('Arrival period', R.dur(periodic.synchrony_period_s), 'R = ' + periodic.synchrony_r.toFixed(2) + '; 1 means fully synchronized clients.'));
		if (S.herd.metastable === true)
			out.push(tile('Metastable', 'yes', 'After the fault, the load kept the system overloaded.', 'bad'));
		return out;
	}

	// In a cluster, each node takes timestamps from its own clock.
	function clockSkew() {
		const skew = get('cluster.clock_epsilon_ms');
		return R.has(skew) && skew > 0 ? ', with a clock skew of up to ' + R.dur(skew / 1e3) : '';
	}

	function tiles() {
		const res = get('split_brain.resources') || [], w = S.writes || {}, a = S.availability || {}, q = S.requests || {}, r = S.recovery || {};
		const lv = get('split_brain.level'), level = R.has(lv) ? parseInt(String(lv).replace('L', ''), 10) : null;
		const must = largest(res.map((x) => x.must_overlap_s));
		const may = largest(res.map((x) => x.may_overlap_s));
		const outlived = largest(res.map((x) => x.outlived_heal_s));
		const same = res.some((x) => x.same_epoch === true);
		// An overlap that had not ended when the clients stopped has only a lower bound.
		const ongoing = Object.keys(S.bounds || {}).some((path) => path.endsWith('.must_overlap_s'));
		const overlap = (x) => R.has(x) ? (ongoing ? '\u2265\u00a0' : '') + seconds(x) : seconds(x);
		const out = [];

		const herdTiles = herdMetricTiles();

		if (L.roles.length) {
			out.push(metricTile('Split-brain level', 'split_brain.level', String, LEVEL[level], tone(level >= 2, level === 0)));
			out.push(tile('Leader overlap', overlap(must),
				R.has(must) ? (same ? 'In the same term: a protocol violation. ' : '') +
					(must > 0 ? 'Certain' + clockSkew() + (ongoing ? '; its end was not recorded.' : '; at most ' + R.dur(may) + '.') :
						may > 0 ? 'Possible; at most ' + R.dur(may) + '.' : 'Never.') : null,
				tone(must > 0 && level >= 2, must === 0)));
		}
		if (R.has(w.lost) || w.set_acked > 0) {
			const side = Object.keys(w.lost_by_side || {}).filter((k) => w.lost_by_side[k]), bound = R.bound('writes.lost');
			out.push(metricTile('Lost writes', 'writes.lost', R.count,
				(w.lost ? R.pct(w.lost, w.set_acked) + ' ' : '') + 'of ' + R.count(w.set_acked) + ' acknowledged' +
					(w.lost && side.length ? ', by ' + side.join(' and ').replace(/,/g, ', ') : '') + '.',
				tone(w.lost > 0 && bound !== 'at most', w.lost === 0 && bound !== 'at least')));
		}
		ANOMALIES.filter(([, key]) => w[key] > 0).forEach(([label, key, caption]) =>
			out.push(metricTile(label, 'writes.' + key, R.count, caption, tone(R.bound('writes.' + key) !== 'at most', false))));
		if (q.due)
			out.push(metricTile('Error rate', 'requests.error_rate', R.ratio, R.count(q.failed) + ' of ' + R.plural(q.due, 'request') + ' failed.'));
		if (q.due && !L.roles.length) {
			out.push(metricTile('Response time, p99', 'latency.intended_ms.p99', R.ms, 'The median is ' + metric('latency.intended_ms.p50', R.ms) + '.'));
			if (R.has(r.goodput_baseline_per_s))
				out.push(metricTile('Baseline goodput', 'recovery.goodput_baseline_per_s', R.rate, 'Successful requests' + R.withoutReads() + '.'));
		}
		out.push(...herdTiles);
		if (R.has(a.t_elect_s) || res.length)
			out.push(metricTile('Failover time', 'availability.t_elect_s', R.dur,
				R.has(a.t_stepdown_s) ? 'From the start of the fault; the old leader ' + (a.t_stepdown_s === 'never' ? 'never stepped down.' : 'stepped down or stopped responding after ' + R.dur(a.t_stepdown_s) + '.') :
					'From the start of the fault to the next claim.'));
		if (R.has(outlived))
			out.push(tile('Overlap after heal', overlap(outlived),
				outlived > 1 ? 'Two claims after the heal.' : outlived > 0 ? 'Two claims until just after the heal.' : level === 5 ? 'The overlap began after a heal.' : R.has(outlived) ? 'No overlap outlived a heal.' : null, tone(level === 5, outlived === 0)));
		(a.sides || []).forEach((s, i) => {
			if (i < 4)
				out.push(metricTile('Longest gap' + (a.sides.length > 1 ? ', ' + s.side.replace(/,/g, ', ') : ''), `availability.sides[${s.side}].longest_gap_s`, R.dur,
					'The longest time in which a workload had no success' + (a.sides.length > 1 ? ' on this side.' : '.')));
		});
		if (R.has(r.time_s) || (q.due && (S.faults || []).length))
			out.push(metricTile('Recovery time', 'recovery.time_s', R.dur, R.has(r.goodput_after_per_s) && R.has(r.goodput_baseline_per_s) ?
				'Goodput' + (R.withoutReads() ? R.withoutReads() + ': ' : ' ') + R.rate(r.goodput_baseline_per_s) + ' before, ' + R.rate(r.goodput_after_per_s) + ' after.' :
				'From the heal until goodput is back at its baseline.', tone(r.time_s === 'never', false)));
		if (!out.length)
			return $('tiles').remove();
		out.forEach(function (t) { $('tiles').appendChild(t); });
		function fit() {
			// as many columns as fit, in rows of nearly equal length
			const maxCols = Math.max(2, Math.floor($('tiles').clientWidth / 152)), rows = Math.ceil(out.length / maxCols);
			$('tiles').style.setProperty('--cols', Math.ceil(out.length / rows));
		}
		fit();
		window.addEventListener('resize', fit);
		window.addEventListener('beforeprint', function () { $('tiles').style.setProperty('--cols', Math.ceil(out.length / 2)); });
		window.addEventListener('afterprint', fit);
	}

	header();
	if (S.live)
		$('tiles').remove();
	else
		tiles();
})();
