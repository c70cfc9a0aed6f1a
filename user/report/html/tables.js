// The tables below the timeline.
(() => {
	const S = R.S, L = R.L, { el, table, card, facts, term, value, metric } = R, $ = id => document.getElementById(id);
	const when = s => R.has(s) ? s.toFixed(3) + ' s' : '\u2013', us = t => R.has(t) ? when(t / 1e6) : '\u2013';
	const pill = (verdict, label) => el('span', { class: 'pill ' + verdict }, R.icon(verdict), label || verdict);

	function faultTables() {
		const unapplied = name => L.faults.some(f => f.name === name && f.written_as && !f.windows.some(w => w.applied));
		const faults = (S.faults || []).filter(f => !unapplied(f.name)), out = [];
		if (faults.length)
			out.push(card('Faults as applied by the kernel', table(
				[['Fault'], ['Mechanism'], ['Armed', 'n'], ['First packet hit', 'n'], ['Cleared', 'n'], ['Hits']],
				faults.map(f => {
					const hits = Object.keys(f.hits || {}).filter(k => f.hits[k] > 0).map(k => R.count(f.hits[k]) + ' ' + k);
					return [f.name, f.mechanism || '\u2013', when(f.armed_at_s), when(f.first_hit_at_s), when(f.cleared_at_s), hits.join(', ') || 'none'];
				}))));
		if (L.edges.length)
			out.push(card('Packets by fault and direction', table(
				[['Fault'], ['From'], ['To'], ['Matched', 'n'], ['Dropped', 'n'], ['First hit', 'n'], ['Last hit', 'n']],
				L.edges.map(e => [e.fault, e.from, e.to, R.count(e.matched),
					[R.count(e.dropped), e.matched ? el('span', { class: 'muted' }, '  ' + R.pct(e.dropped, e.matched)) : null], us(e.first_hit_us), us(e.last_hit_us)]))));
		return out;
	}

	// --- consistency checks ---
	const CHECK_LABELS = { pass: 'valid', fail: 'violated', unknown: 'inconclusive' };
	const VERB = { add: 'added', read: 'read', write: 'wrote', cas: 'set', inc: 'added', push: 'pushed', pop: 'popped', acquire: 'acquired', release: 'released' };
	const show = v => R.has(v) ? String(v) : 'nothing';
	// Formats one operation of a counterexample as a sentence.
	function sentence(o, keyed) {
		const client = !R.has(o.client) ? (o.op === 'final' || /final/.test(o.op) ? 'the final read' : 'a client') : 'client ' + o.client + (o.node ? ' at ' + o.node : ''), key = keyed && R.has(o.key) ? ' of key ' + o.key : '';
		const action = /final/.test(o.op) ? 'looked for ' + show(o.value) : o.op === 'cas' ? 'set ' + show(o.expect) + ' to ' + show(o.value) : o.op === 'read' ? 'read ' + show(o.value) :
			(VERB[o.op] || o.op) + ' ' + show(o.value);
		const time = R.has(o.invoke_s) ? (R.has(o.return_s) ? 'between ' + when(o.invoke_s) + ' and ' + when(o.return_s) : 'from ' + when(o.invoke_s) + ' on, without a response') : '';
		return [el('b', {}, client), ' ' + action + key + (time ? ', ' : ''), el('span', { class: 'muted' }, time)];
	}
	function checks() {
		const all = S.checks || [];
		if (!all.length)
			return null;
		return card('Consistency checks', el('div', { class: 'checks' }, all.map(c => el('div', { class: 'check ' + c.verdict },
			el('header', {}, pill(c.verdict, CHECK_LABELS[c.verdict] || c.verdict), el('b', {}, c.name), el('span', { class: 'muted' }, c.check +
				(c.violations > 0 ? ', ' + (c.stopped_early ? 'at least ' : '') + R.plural(c.violations, 'violation') : ''))),
			c.words ? el('p', {}, c.words) : null,
			(c.witness || []).length ? [el('p', { class: 'muted' }, term('counterexample', 'Counterexample'), ':'),
				el('ol', { class: 'witness' }, c.witness.map(o => el('li', {}, sentence(o, c.witness.some(x => x.key > 0)))))] : null))));
	}
	function errors() {
		const rows = [].concat(...L.ops.nodes.map(n => n.errors.map(e => [n.node, e.outcome, R.count(e.count), e.error || 'no error recorded'])));
		return rows.length ? card('Errors', table([['Client node', 'id'], ['Outcome', 'id'], ['Count', 'n'], ['Error']], rows)) : null;
	}

	function probes() {
		return !(S.probes || []).length ? null : card('Health probes', table([['Verdict'], ['Probe'], ['Results', 'n'], ['Failed', 'n'], ['Failed in a row', 'n'], ['Error']],
			S.probes.map(p => [pill(p.verdict || 'unknown'), p.name, R.count(p.samples), R.count(p.failed), R.count(p.consecutive_failures), p.error || ''])));
	}

	function invariants() {
		return !(S.invariants || []).length ? null : card('Invariants', table([['Verdict'], ['Invariant'], ['Violations', 'n'], ['True again after', 'n']],
			S.invariants.map(x => [pill(x.verdict || 'unknown'), x.name, R.count(x.violations), R.dur(x.time_s)])));
	}
	function commands() {
		return !(S.commands || []).length ? null : card('Command workloads', table([['Workload'], ['Exit status', 'n']],
			S.commands.map(x => [x.name, el('span', { class: x.exit_status ? 'worse' : null }, R.count(x.exit_status))])));
	}
	function consumers() {
		const columns = [['Received', 'received'], ['Missed', 'missed'], ['Out of order', 'reordered'], ['Duplicates', 'duplicates'], ['Rebalances', 'rebalances'],
			['Highest lag', 'lag'], ['Longest stall', 'stall_s', R.dur], ['p99 delay', 'delay_ms.p99', R.ms]];
		return !(S.consumers || []).length ? null : card('Consumers', table([['Workload', 'id']].concat(columns.map(c => [c[0], 'n'])),
			S.consumers.map(x => [x.name].concat(columns.map(c => metric(`consumers[${x.name}].${c[1]}`, c[2] || R.count))))));
	}
	function settings() {
		const by = { file: 'the experiment', server: 'the server', driver: 'chaos' };
		return !(S.settings || []).length ? null : card('Settings of the workloads', table([['Workload', 'id'], ['Setting'], ['Value'], ['Chosen by'], ['Clients at']],
			S.settings.map(x => [x.workload, x.name, x.value, by[x.source], x.nodes.join(', ')])));
	}

	// --- herd ---
	const KIND = {
		'cache stampede': 'A cache fetched one object from its origin many times at once.',
		'retry storm': 'Clients retried failed operations, so the servers got several attempts per operation.',
		'reconnect flood': 'Clients re-established their broken connections all at once.',
		'connection storm': 'A surge of new connections filled an accept queue.'
	};
	const metricName = m => R.metricLabel(m.metric) + (m.service || m.workload ? ', ' + (m.service || m.workload) : '');
	function herd() {
		const h = S.herd || {}, m = (h.metrics || []).filter(x => x.peak_per_s > 0), kind = h.kind && h.kind.replace(/_/g, ' ');
		if (!m.length && !kind)
			return null;
		const rate = (x, v) => !R.has(v) ? '\u2013' : x.metric === 'bytes' ? R.rate(v).replace(/\/s$/, 'B/s').replace(/(\d)B/, '$1 B') : R.rate(v);
		const why = R.whyUnknown('herd.kind');
		const phases = (kind && L.phase || []).filter(p => p && p.sectors && p.sectors.length);
		const sentences = (h.evidence || []).concat(h.observations || []).map(e => typeof e === 'string' ? e : e && e.words && ((/^[a-z]+ /.test(e.words) ? e.words[0].toUpperCase() + e.words.slice(1) : e.words) + '.')).filter(Boolean);
		const numbers = !m.length ? null : table([['Metric'], [term('baseline', 'Baseline'), 'n'], ['Peak', 'n'], [term('PBR', 'Peak / baseline'), 'n'], [term('Fano factor'), 'n'],
				[term('amplification', 'Amplification'), 'n'], [term('synchrony', 'Period'), 'n'], [term('synchrony', 'Synchrony R'), 'n']],
				m.map(x => [metricName(x), rate(x, x.baseline_per_s), rate(x, x.peak_per_s), value(x.pbr), value(x.fano),
					value(x.amplification), R.has(x.synchrony_period_s) ? R.dur(x.synchrony_period_s) : '\u2013', R.has(x.synchrony_period_s) ? value(x.synchrony_r) : '\u2013']));
		return card('Load after the fault' + (kind ? ': ' + kind : ''), kind ? null : el('p', {}, why ? 'It is unknown whether there was a thundering herd: ' + why + '.' : 'No thundering herd was detected.'),
			kind && KIND[kind] ? el('p', { class: 'kind' }, KIND[kind]) : null,
			R.has(h.metastable) ? el('p', {}, h.metastable ? 'After the fault, the load kept the system overloaded: ' : 'The load did not keep the system overloaded: not ', term('metastable'), '.') : null,
			sentences.length ? el('ul', { class: 'plain' }, sentences.map(w => el('li', {}, w))) : null,
			kind || !numbers ? numbers : el('details', {}, el('summary', {}, R.plural(m.length, 'metric')), numbers),
			phases.length ? [el('h3', { class: 'sub' }, 'Arrivals by phase', R.helpButton('Arrivals by phase', R.descriptions.phase)), el('div', { class: 'phases' }, phases.map(p => R.phasePlot(Object.assign({ title: metricName(p) }, p))))] : null);
	}

	// --- statistics ---
	const count = path => metric(path, R.count), time = path => metric(path, R.dur);
	// Formats a metric or, for one whose absence needs an explanation, the reason.
	const explained = (path, format) => metric(path, format) || el('span', { class: 'muted' }, 'unknown: ' + (R.whyUnknown(path) || 'it was not measured'));
	function requests() {
		const q = S.requests || {};
		return !R.has(q.due) ? null : card('Requests', facts([
			['scheduled', count('requests.due')], ['sent', count('requests.sent')], ['failed', count('requests.failed')],
			['timed out', count('requests.timed_out')], ['not sent', count('requests.not_sent')], ['client stalled', q.stalled ? count('requests.stalled') : null],
			['error rate', metric('requests.error_rate', R.ratio)], ['baseline error rate', metric('requests.baseline_error_rate', R.ratio)],
			['highest error rate outside faults', explained('requests.failed_excess', R.ratio)]]));
	}
	function latency() {
		const values = k => ['intended', 'service', 'lateness'].map(kind => metric(`latency.${kind}_ms.${k}`, R.ms));
		const rows = ['p50', 'p90', 'p95', 'p99', 'p999', 'max'].filter(k => values(k).some(Boolean));
		return !rows.length ? null : card('Latency', table(
			[['Percentile'], [term('response time', 'Response'), 'n'], [term('service time', 'Service'), 'n'], ['Send delay', 'n']],
			rows.map(k => [k.replace('p999', 'p99.9'), ...values(k).map(v => v || '\u2013')])));
	}
	function operations() {
		const w = S.writes || {}, sets = R.has(w.set_acked);
		return !w.attempted ? null : card('Writes and reads', facts([
			['writes attempted', count('writes.attempted')], ['acknowledged', count('writes.acked')], ['failed', count('writes.failed')],
			[term('indeterminate'), count('writes.unknown')], ['in the final reads', count('writes.final')],
			[term('lost write', 'lost'), sets ? [explained('writes.lost', R.count), w.lost ? '  (' + R.pct(w.lost, w.set_acked) + ' of acknowledged)' : null] : null],
			['lost writes were acknowledged', w.lost_window_s && R.has(w.lost_window_s[0]) ? 'from ' + when(w.lost_window_s[0]) + ' to ' + when(w.lost_window_s[1]) : null],
			['lost by side', w.lost ? Object.keys(w.lost_by_side || {}).map(k => R.count(w.lost_by_side[k]) + ' at ' + k.replace(/,/g, ', ')).join('; ') : null],
			['unreplicated (on only some replicas)', count('writes.unreplicated')], ['duplicated', count('writes.duplicated')],
			['duplicated by a resend of the client library', w.duplicated_resends ? count('writes.duplicated_resends') : null],
			['vanished (read, and gone later)', count('writes.vanished')], ['failed, but present', count('writes.failed_present')],
			['recovered (indeterminate, but present)', count('writes.recovered')], ['unexpected (never attempted, but present)', count('writes.unexpected')],
			['diverged replicas', metric('writes.diverged', v => v ? 'yes' : 'no')],
			['successful reads', count('reads.ok')], ['stale reads', count('reads.stale')],
			['maximum staleness', sets ? explained('reads.max_staleness_s', R.dur) : null]]));
	}
	function availability() {
		const a = S.availability || {}, r = S.recovery || {};
		const list = (a.sides || []).map(s => ['longest gap at ' + s.side.replace(/,/g, ', '), time(`availability.sides[${s.side}].longest_gap_s`)]).concat([
			['failover time', time('availability.t_elect_s')], ['step-down time', time('availability.t_stepdown_s')],
			['end of the old claim after the heal', time('availability.old_claim_end_after_heal_s')],
			['time to a success on all sides', time('availability.first_ack_everywhere_s')], ['end of the outage and the old claim', L.roles.length ? time('availability.heal_tail_s') : null],
			['convergence time', time('availability.replicas_equal_s')], ['goodput recovery time', time('recovery.time_s')],
			['goodput' + R.withoutReads(), R.has(r.goodput_baseline_per_s) ? R.rate(r.goodput_baseline_per_s) + ' before' + (R.has(r.goodput_after_per_s) ? ', ' + R.rate(r.goodput_after_per_s) + ' after' : '') : null]]);
		return list.some(f => R.has(f[1])) ? card('Availability', facts(list)) : null;
	}
	function runDetails() {
		const run = L.run;
		return card('Run details', facts([
			['reproduce', el('code', { class: 'replay' }, 'chaos run experiment.yaml')],
			['seed', String(R.has(run.seed) ? run.seed : S.seed)], ['kernel', run.kernel || S.kernel], ['mechanism', run.mechanism],
			['started', run.start], ['duration', R.has(S.duration_s) ? R.dur(S.duration_s) : null],
			['status', run.status ? run.status + (run.restored === true ? ', network restored' : run.restored === false ? ', network NOT restored' : '') : 'no end event'],
			['run id', run.run_id]]));
	}
	// The nodes of a cluster with their clock errors. Those without a record come first.
	function clusterNodes() {
		const c = S.cluster, off = v => R.has(v) ? '\u00b1' + R.dur(v / 1000) : 'unknown';
		if (!c || !c.nodes || !c.nodes.length)
			return null;
		const bad = text => el('b', { class: 'lv-error' }, text);
		const record = n => [n.segments > 1 ? n.segments + ' segments, ' : '', n.status === 'complete' ? 'complete' : bad(n.status || 'no end event')];
		return card('Cluster nodes', R.table([['Node', 'id'], ['Record'], ['Clock error', 'id'], ['Kernel'], ['Mechanism']],
			(c.missing || []).map(n => [n.node, bad('none: ' + n.why), '\u2013', '\u2013', '\u2013'])
				.concat(c.nodes.map(n => [n.node, record(n), off(n.clock_epsilon_ms), n.kernel || '\u2013', n.mechanism || '\u2013']))),
			c.nodes.length > 1 ? el('p', { class: 'muted' }, R.has(c.clock_epsilon_ms) ?
				'A result that compares two nodes is called certain only if it holds despite the clock error, which is at most ' +
					R.dur(c.clock_epsilon_ms / 1000) + '.' :
				'The clock error of some nodes is unknown, so results that compare two nodes may be wrong.') : null);
	}
	// The recorder's own statistics. If it lost events, all other counts are lower bounds.
	function recorder() {
		const rec = S.recorder || {}, known = ['events', 'lost_events', 'probe_gaps', 'held_up_ms'];
		const lost = rec.lost_events > 0, probed = L.roles.length > 0, more = Object.keys(rec).filter(k => known.indexOf(k) < 0 && R.has(rec[k]) && typeof rec[k] !== 'object');
		return card('Data quality', facts([
			['status', R.has(rec.lost_events) ? pill(lost ? 'fail' : 'pass', lost ? 'events are missing' : 'complete') : pill('unknown', 'no end event')],
			['events recorded', R.has(rec.events) ? R.count(rec.events) : null], ['events lost', R.has(rec.lost_events) ? R.count(rec.lost_events) : null],
			[term('probe gap', 'probe gaps'), probed && R.has(rec.probe_gaps) ? R.count(rec.probe_gaps) : null],
			['max probe scheduling delay', probed && R.has(rec.held_up_ms) ? R.dur(rec.held_up_ms / 1000) : null]].concat(more.map(k => [k.replace(/_/g, ' '), value(rec[k])]))),
			lost ? el('p', { class: 'muted' }, 'Counts and rates are lower bounds.') : null);
	}
	function notes() {
		return L.notes.length ? card('Notes', el('ul', { class: 'notes' }, L.notes.map(n =>
			el('li', {}, el('span', { class: 'muted' }, us(n.at_us)), el('span', { class: 'lv-' + n.level }, n.level), el('span', {}, n.text))))) : null;
	}

	const cards = list => list.filter(Boolean), cols = list => cards(list).length ? el('div', { class: 'cols' }, cards(list)) : null;
	cards(S.live ? [errors(), notes()] : [].concat(checks(), consumers(), invariants(), commands(), probes(), herd(), clusterNodes(), cols([requests(), latency(), operations(), availability(), runDetails(), recorder()]), errors(), settings(), faultTables(), notes(), R.glossary()))
		.forEach(n => $('tables').appendChild(n));
})();
