// Draws the visible part of each row on its own canvas. The work depends on bins and pixels, never on the number of operations.
// A row's `kind` selects the chart type, and a series' `style` selects its colours, so new data usually needs no new code here.
(() => {
	const L = R.L;
	// The visible time range, in microseconds, and the width of a plot in pixels.
	const A = R.axis = { full: [L.from_us, Math.max(L.to_us, L.from_us + 1000, R.before ? R.before.lanes.to_us : 0, R.S.live ? R.S.live.until_us : 0)], view: null, W: 800, ratio: 1 };
	A.view = A.full.slice();
	const FONT = 'system-ui, -apple-system, "Segoe UI", Roboto, "Noto Sans", "Liberation Sans", Arial, sans-serif';

	// --- series styles: colours are names of CSS variables; each style also differs by pattern or position ---
	const STYLES = {
		acked: { fill: 'ack', line: 'ack-line' }, lost: { fill: 'bad', hatch: 'white' }, failed: { fill: 'bad' }, declined: { fill: 'idle' },
		unknown: { fill: 'card', hatch: 'bad', line: 'bad' }, packets: { fill: 'pkt', line: 'pkt-line' }, dropped: { fill: 'bad', hatch: 'white' },
		syn: { fill: 'syn' }, syn_retransmit: { fill: 'card', hatch: 'syn', line: 'syn' }, rst: { fill: 'cand' }, retransmit: { fill: 'lat', line: 'lat' },
		first_attempt: { fill: 'ack', line: 'ack-line' }, retry: { fill: 'warn', hatch: 'white' }, stale: { fill: 'syn' },
		gauge: { fill: 'may', line: 'lead' }, limit: { fill: 'bad' }, p50: { fill: 'lat' }, p99: { fill: 'lat-band' }, max: { fill: 'lat' },
		one: { fill: 'lead' }, two: { fill: 'warn' }, three: { fill: 'ack-line' }, plain: { fill: 'pkt', line: 'pkt-line' }
	};
	R.style = name => STYLES[name] || STYLES.plain;
	let palette = {}, hatches = {};
	R.recolour = () => {
		palette = {};
		hatches = {};
	};
	function colour(name) {
		return palette[name] || (palette[name] = name === 'white' ? 'rgba(255,255,255,.42)' :
			getComputedStyle(document.documentElement).getPropertyValue('--' + name).trim() || '#888');
	}
	// A hatch pattern on a transparent background, at the device's pixel ratio.
	function hatch(c, name) {
		if (!hatches[name]) {
			const n = 6 * A.ratio, tile = document.createElement('canvas'), p = tile.getContext('2d');
			tile.width = tile.height = Math.max(4, Math.round(n));
			p.scale(tile.width / 6, tile.height / 6);
			p.strokeStyle = colour(name);
			p.lineWidth = 1.4;
			p.beginPath();
			[[-1.5, 1.5, 1.5, -1.5], [0, 6, 6, 0], [4.5, 7.5, 7.5, 4.5]].forEach(l => {
				p.moveTo(l[0], l[1]);
				p.lineTo(l[2], l[3]);
			});
			p.stroke();
			hatches[name] = c.createPattern(tile, 'repeat');
			hatches[name].setTransform(new DOMMatrix().scale(1 / A.ratio));
		}
		return hatches[name];
	}

	// --- helpers ---
	const x = t => (t - A.view[0]) / (A.view[1] - A.view[0]) * A.W;
	const clampX = t => Math.max(-8, Math.min(A.W + 8, x(t)));
	const inView = (a, b) => b > A.view[0] && a < A.view[1];
	function paint(c, style) {
		c.fillStyle = colour(style.fill);
		c.fill();
		if (style.hatch) {
			c.fillStyle = hatch(c, style.hatch);
			c.fill();
		}
		if (style.line) {
			c.strokeStyle = colour(style.line);
			c.lineWidth = 0.8;
			c.stroke();
		}
	}
	// A bar from time a to b, at least one pixel wide. @o: fill, hatch, stroke (names of colours), dash, r (radius), line (width).
	function box(c, a, b, y, h, o) {
		if (!inView(a, b))
			return;
		const x0 = clampX(a), w = Math.max(1, clampX(b) - x0);
		c.beginPath();
		if (o.r && w > 3)
			c.roundRect(x0, y, w, h, o.r);
		else
			c.rect(x0, y, w, h);
		if (o.fill) {
			c.fillStyle = colour(o.fill);
			c.fill();
		}
		if (o.hatch) {
			c.fillStyle = hatch(c, o.hatch);
			c.fill();
		}
		if (o.stroke) {
			c.setLineDash(o.dash || []);
			c.strokeStyle = colour(o.stroke);
			c.lineWidth = o.line || 1;
			c.stroke();
			c.setLineDash([]);
		}
	}
	function line(c, points, name, width, dash) {
		c.beginPath();
		points.forEach(p => p.move ? c.moveTo(p.x, p.y) : c.lineTo(p.x, p.y));
		c.setLineDash(dash || []);
		c.strokeStyle = colour(name);
		c.lineWidth = width;
		c.stroke();
		c.setLineDash([]);
	}
	function hline(c, a, b, y, name, width, dash) {
		if (inView(a, b))
			line(c, [{ move: 1, x: clampX(a), y }, { x: Math.max(clampX(b), clampX(a) + 1), y }], name, width, dash);
	}
	const widths = new Map(), measure = document.createElement('canvas').getContext('2d');
	measure.font = '600 11.5px ' + FONT;
	function textWidth(s) {
		if (!widths.has(s))
			widths.set(s, measure.measureText(s).width + 1);
		return widths.get(s);
	}
	function text(c, s, px, y, o) {
		c.font = (o.bold === false ? '400 ' : '600 ') + '11.5px ' + FONT;
		c.textAlign = o.align || 'left';
		if (o.halo) {
			c.strokeStyle = colour(o.halo);
			c.lineWidth = 3.5;
			c.lineJoin = 'round';
			c.strokeText(s, px, y);
		}
		c.fillStyle = colour(o.fill);
		c.fillText(s, px, y);
	}
	// Draws the longest of @texts that fits between the times a and b, at the visible start of the bar.
	function inside(c, a, b, y, texts, o) {
		const x0 = Math.max(0, x(a)) + 7, space = Math.min(A.W, x(b)) - x0 - 5, s = texts.find(t => textWidth(t) <= space);
		if (s !== undefined)
			text(c, s, x0, y, o);
		return s !== undefined;
	}
	function rule(c, y, name) {
		c.fillStyle = colour(name || 'grid');
		c.fillRect(0, Math.round(y), A.W, 1);
	}

	// --- bins ---
	// Merges neighbouring bins until they are at least 3 px wide. They are aligned, so that panning does not flicker.
	// With few events per bin, the bars would show only rounding, so about @least of them are merged while that is below 48 px.
	// A bar then divides a second or lasts whole seconds, like the intervals of a steady load.
	function bins(binUs, n, least = 1) {
		const px = A.W * binUs / (A.view[1] - A.view[0]);
		let k = Math.max(1, Math.ceil(3 / px));
		for (let wider = k + 1; k < least && wider * px <= 48; wider++)
			if (1e6 % (wider * binUs) === 0 || wider * binUs % 1e6 === 0)
				k = wider;
		const first = Math.max(0, Math.floor((A.view[0] - L.from_us) / binUs));
		return { k, from: Math.floor(first / k) * k, to: Math.min(n, Math.ceil((A.view[1] - L.from_us) / binUs)), bin: binUs, n };
	}
	// While the run goes on, the last bar is not over, and the mean of its first bins is not yet its rate.
	function completeBars(b) {
		const n = R.S.live ? Math.floor((L.to_us - L.from_us) / (b.bin * b.k)) * b.k : b.n;
		return Object.assign(b, { to: Math.min(b.to, n) });
	}
	function merged(a, i, k) {
		const e = Math.min(a.length, i + k);
		let s = 0;
		for (let j = i; j < e; j++)
			s += a[j];
		return s / (e - i);
	}
	const startX = (b, i) => clampX(L.from_us + i * b.bin), endX = (b, i) => clampX(L.from_us + Math.min(b.n, i + b.k) * b.bin);
	// Returns the maximum of the y axis: the highest bin. A few outliers are clipped, unless @whole is set, as it is where
	// peaks are the point of the chart.
	function scale(b, lanes, whole) {
		const v = [];
		lanes.forEach(a => {
			for (let i = b.from; i < b.to; i += b.k) {
				const m = merged(a, i, b.k);
				if (m > 0)
					v.push(m);
			}
		});
		if (!v.length)
			return 0;
		v.sort((p, q) => p - q);
		const top = v[v.length - 1], typical = v[Math.floor(v.length * 0.95)] * 1.5;
		return !whole && v.length >= 20 && top > typical * 1.6 ? typical : top;
	}
	// A step area from y0 of at most h; dir -1 grows up, +1 down. @lift is the series that it is stacked on.
	function steps(c, b, a, y0, dir, per, h, lift) {
		let any = false;
		c.beginPath();
		for (let i = b.from; i < b.to; i += b.k) {
			const v = merged(a, i, b.k), base = lift ? Math.min(h, merged(lift, i, b.k) * per) : 0;
			if (v <= 0)
				continue;
			const xa = startX(b, i), top = Math.min(h, base + Math.max(1, v * per));
			c.rect(xa, dir < 0 ? y0 - top : y0 + base, Math.max(1, endX(b, i) - xa), top - base);
			any = true;
		}
		return any;
	}
	// The outline of a series that starts at y0.
	function outline(c, b, a, y0, dir, per, h, name) {
		let open = false;
		c.beginPath();
		for (let i = b.from; i < b.to; i += b.k) {
			const v = merged(a, i, b.k), y = v > 0 ? y0 + dir * Math.min(h, Math.max(1, v * per)) : y0;
			if (v > 0 && !open)
				c.moveTo(startX(b, i), y0);
			if (v > 0 || open)
				c.lineTo(startX(b, i), y);
			if (v > 0)
				c.lineTo(endX(b, i), y);
			open = v > 0;
		}
		c.strokeStyle = colour(name);
		c.lineWidth = 0.9;
		c.stroke();
	}
	// Marks each clipped bar with a notch.
	function notches(c, b, a, y, per, h, dir) {
		let any = false;
		c.beginPath();
		for (let i = b.from; i < b.to; i += b.k) {
			if (merged(a, i, b.k) * per <= h + 0.5)
				continue;
			c.moveTo(startX(b, i) - 1, y + dir * 5);
			c.lineTo(endX(b, i) + 1, y + dir * 3);
			any = true;
		}
		c.strokeStyle = colour('card');
		c.lineWidth = 1.6;
		c.stroke();
		return any;
	}

	// The bin in which a fault starts begins before it, but nothing was dropped then.
	function clipToFaults(c, row, b) {
		c.beginPath();
		row.lanes.faults.forEach(f => f.windows.forEach(w => {
			if (w.applied && inView(w.from_us, w.to_us + b.bin))
				c.rect(clampX(w.from_us), 0, Math.max(1, clampX(w.to_us + b.bin) - clampX(w.from_us)), row.h);
		}));
		c.clip();
	}
	// Stacked bars above and below the zero line. A series with `over` is an overlay instead of a part of the stack.
	function drawBars(c, row) {
		const g = row.group, down = row.down, upH = g.hasDown ? Math.round(row.plot * (g.split || 0.62)) : row.plot, downH = row.plot - upH;
		const b = completeBars(bins(row.bin_us, row.bins, g.least)), y0 = upH;
		const top = scale(b, g.rows.filter(r => r.up).map(r => r.up), !g.clip), low = g.hasDown ? scale(b, g.rows.filter(r => r.down).map(r => r.down), !g.clip) : 0;
		const per = top ? upH / top : 0, perDown = low ? downH / low : 0, lift = { up: null, down: null };
		// The rate of a probe says only how often it was sent.
		row.scaleText = g.id === 'probes' ? null : [top ? (low ? '\u2191' : '') + row.amount(top) : '', low ? '\u2193' + row.amount(low) : top && !g.hasDown ? '0' : ''];
		rule(c, 0);
		(row.outages || []).forEach(o => box(c, o[0], o[1], 0, upH, { fill: 'outage' }));
		row.series.forEach(s => {
			const up = s.direction !== 'down', key = up ? 'up' : 'down';
			if (s.direction === 'none')
				return;
			c.save();
			if (s.style === 'dropped')
				clipToFaults(c, row, b);
			if (steps(c, b, s.values, y0, up ? -1 : 1, up ? per : perDown, up ? upH : downH, s.over ? null : lift[key])) {
				const k = R.style(s.style);
				paint(c, { fill: k.fill, hatch: k.hatch });
				if (k.line && !lift[key])
					outline(c, b, s.values, y0, up ? -1 : 1, up ? per : perDown, up ? upH : downH, k.line);
			}
			c.restore();
			if (!s.over)
				lift[key] = lift[key] ? lift[key].map((v, i) => v + s.values[i]) : s.values;
		});
		let clipped = row.up ? notches(c, b, row.up, 0, per, upH, 1) : false;
		clipped = (down && notches(c, b, down, row.plot, perDown, downH, -1)) || clipped;
		row.clipped = clipped;
		rule(c, y0 - 0.5, 'muted');
		(row.outages || []).forEach(o => {
			const d = R.dur(o[2] / 1e6);
			hline(c, o[0], o[1], 1.5, 'bad', 3);
			inside(c, o[0], o[1], upH / 2 + 6, ['no success for ' + d, d], { fill: 'bad' });
		});
		drawPoints(c, row);
	}
	// A rug plot under the chart, with one line of ticks for each kind of event.
	function drawPoints(c, row) {
		let y = row.plot + 2;
		(row.points || []).forEach(p => {
			if (!p.at.length)
				return;
			const name = R.style(p.style).fill;
			c.beginPath();
			c.fillStyle = colour(name);
			p.at.forEach(q => {
				if (!inView(q[0], q[0] + 1))
					return;
				const px = x(q[0]);
				if (p.style === 'stale') {
					c.moveTo(px - 3, y + 3);
					c.lineTo(px, y);
					c.lineTo(px + 3, y + 3);
					c.lineTo(px, y + 6);
				} else {
					c.rect(px - 0.6, y, 1.2, 6);
				}
			});
			c.fill();
			y += 8;
		});
	}

	// Durations on a logarithmic scale, in microseconds: a band from p50 to p99, dots for the maximum, and lines.
	function drawLog(c, row) {
		const g = row.group, H = row.plot, b = bins(row.bin_us, row.bins, g.least), [e0, e1] = g.decades;
		const yOf = v => H - (Math.log10(Math.max(1, v)) - e0) / (e1 - e0) * H;
		for (let e = e0; e <= e1; e++)
			rule(c, Math.min(H - 1, yOf(10 ** e)));
		const p50 = row.series.find(s => s.style === 'p50');
		row.series.forEach(s => {
			const name = R.style(s.style).fill, pts = [];
			let connected = false;
			c.fillStyle = colour(name);
			for (let i = b.from; i < b.to; i += b.k) {
				const [v, m] = pick(s.values, i, b, s.style);
				if (v === null) {
					connected = false;
					continue;
				}
				const xa = startX(b, i), xb = endX(b, i);
				if (s.style === 'p99') {
					const low = p50 ? pick(p50.values, i, b, 'p50')[0] : null;
					c.fillRect(xa, yOf(m), xb - xa, Math.max(1, yOf(low === null ? m : low) - yOf(m)));
				} else if (s.style === 'max') {
					c.beginPath();
					c.arc((xa + xb) / 2, Math.max(1.6, yOf(m)), 1.5, 0, 7);
					c.fill();
				} else {
					pts.push({ move: !connected, x: xa, y: yOf(v) }, { x: xb, y: yOf(v) });
					connected = true;
				}
			}
			if (pts.length)
				line(c, pts, name, 1.8, s.style === 'two' ? [5, 2] : s.style === 'three' ? [2, 2] : null);
		});
	}
	// Aggregates merged bins: the mean for a line, and the maximum for p99 and max, so that no peak is hidden.
	function pick(a, i, b, style) {
		let n = 0, s = 0, m = 0;
		for (let j = i; j < Math.min(b.n, i + b.k); j++) {
			if (R.has(a[j])) {
				n++;
				s += a[j];
				m = Math.max(m, a[j]);
			}
		}
		return n ? [style === 'p99' || style === 'max' ? m : s / n, m] : [null, 0];
	}

	// A gauge, which keeps its value until the next sample, and its limit.
	function drawGauge(c, row) {
		const H = row.plot, s = row.series[0], b = bins(row.bin_us, row.bins), top = Math.max(row.limit || 0, s.peak, 1);
		const per = H * 0.94 / top;
		rule(c, 0);
		row.scaleText = [R.count(top), ''];
		c.beginPath();
		for (let i = b.from; i < b.to; i += b.k) {
			const m = pick(s.values, i, b, 'max')[1], xa = startX(b, i);
			if (m > 0)
				c.rect(xa, H - Math.max(1, m * per), Math.max(1, endX(b, i) - xa), Math.max(1, m * per));
		}
		paint(c, { fill: 'lead' });
		if (row.limit)
			line(c, [{ move: 1, x: 0, y: H - row.limit * per }, { x: A.W, y: H - row.limit * per }], 'bad', 1, [4, 3]);
		rule(c, H - 1, 'muted');
		drawPoints(c, row);
	}

	R.kinds = { bars: drawBars, log: drawLog, gauge: drawGauge };
	Object.assign(R, { x, clampX, inView, box, line, hline, inside, text, textWidth, colour, rule, paintStyle: paint });
})();
