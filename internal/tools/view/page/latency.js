// The plot of latency has a point for each operation, at the time of its beginning. It shares the time axis of the overview.
"use strict";

// The names of leaders stand above top. Latencies below least, in nanoseconds, lie on the lowest line.
const LATENCY = { top: 17, bottom: 6, least: 1e5, reach: 8, nameWidth: 46 };

// OUTCOMES has the words and the shape of each outcome. Later ones are drawn over earlier ones.
const OUTCOMES = {
  completed: ["succeeded", "m-1.7 0a1.7 1.7 0 1 0 3.4 0a1.7 1.7 0 1 0 -3.4 0"],
  abandoned: ["with unknown outcome", "m0 -3.5l3.2 6h-6.4z"],
  failed: ["failed", "m-2.5 -2.5l5 5m-5 0l5 -5"],
  open: ["still waiting", "m-2.5 -2.5h5v5h-5z"],
  named: ["in the violation", "m-6 0a6 6 0 1 0 12 0a6 6 0 1 0 -12 0"],
};

class LatencyPlot {
  constructor(pick, jump) {
    this.picture = $("points");
    this.points = []; // { x, y, operation, latency }
    this.title = svg("title");
    this.now = svg("path", { class: "now" });
    this.jump = jump;
    this.picture.addEventListener("click", (e) => {
      const operation = this.below(e)?.operation;
      jump(operation?.at ?? timeInOverview(this.run, e));
      if (operation) pick({ client: operation.client, operation });
    });
    this.picture.addEventListener("pointermove", (e) => {
      const p = this.below(e);
      this.title.textContent = p ? `${p.operation.client}: ${clipped(inShort(p.operation), LIST.letters)}, ${seconds(p.latency)}` : "";
    });
  }

  // below returns the point next to the pointer, or null.
  below(e) {
    const box = this.picture.getBoundingClientRect();
    const away = (p) => (p ? Math.hypot(box.left + p.x - e.clientX, box.top + p.y - e.clientY) : LATENCY.reach);
    return this.points.reduce((nearest, p) => (away(p) < away(nearest) ? p : nearest), null);
  }

  draw(run, time) {
    $("latency").hidden = run.operations.size === 0;
    if ($("latency").hidden) return;
    if (outdated(this.picture, run, run.version, innerWidth, innerHeight, $("latency").open)) this.fill(run);
    this.now.setAttribute("d", `M${this.x(time)} ${LATENCY.top}V${this.height}`);
  }

  x(at) {
    return round(OVERVIEW.left + Math.min(at, this.run.now) * this.scale);
  }

  fill(run) {
    const { width, height } = this.picture.getBoundingClientRect();
    const scale = Math.max(1, width - OVERVIEW.left - OVERVIEW.right) / Math.max(1, run.now);
    Object.assign(this, { run, height, scale, paths: new Paths(), labels: new Labels(this.picture), texts: [] });
    this.points = [...run.operations.values()].flat().map((operation) => ({ operation, latency: Math.min(operation.end, run.now) - operation.at }));
    const faults = faultPeriods(run);
    const shades = faults.map(([from, to]) => svg("rect", { class: "in-fault", x: this.x(from), y: LATENCY.top, width: Math.max(2, this.x(to) - this.x(from)), height }));
    this.placePoints();
    for (const { at, proc } of [...run.elections].reverse()) { // of two close ones, the later one gets its name
      this.paths.add("elected", `M${this.x(at)} 2V${height}`);
      this.label("leader-text", Math.min(this.x(at) + 2, width - LATENCY.nameWidth), 10, "\u2605" + clipped(proc, 5));
    }
    const [outage, served] = [run.longestOutage(), run.firstResponse()];
    if (outage) this.paths.add("outage", `M${this.x(outage.from)} ${LATENCY.top + 3}v-6H${this.x(outage.to)}v6`);
    const outcomes = Object.keys(OUTCOMES).map((look) => this.drawPoints(look));
    this.labels.place();
    this.picture.replaceChildren(this.title, ...shades, ...this.paths.elements(), ...this.texts, this.now);
    $("outcomes").replaceChildren(...legend(...outcomes, faults.length && ["in-fault", "fault"],
      run.elections.length && [html("b", { class: "leader-text" }, "\u2605"), "new leader"],
      outage && ["outage", html("button", { onclick: () => this.jump(outage.from) }, "longest outage: " + seconds(outage.length, 3))],
      served < Infinity && served > (outage?.length ?? 0) && [html("span"), `first response at ${seconds(served, 3)}`])); // the start is no outage
  }

  // placePoints draws a logarithmic axis that fits all latencies, and gives each point its place.
  placePoints() {
    const power = (p) => Math.log10(Math.max(LATENCY.least, p.latency));
    const low = Math.floor(this.points.reduce((least, p) => Math.min(least, power(p)), Infinity));
    const high = this.points.reduce((most, p) => Math.max(most, power(p)), low + 1);
    const y = (n) => round(this.height - LATENCY.bottom - ((n - low) / (high - low)) * (this.height - LATENCY.top - 2 * LATENCY.bottom));
    for (let n = low; n <= high; n++) {
      this.paths.add("grid", `M${OVERVIEW.left} ${y(n)}H${this.x(Infinity)}`);
      this.label("row-name", 0, y(n) + 4, 10 ** n < 1e9 ? `${10 ** n / 1e6} ms` : seconds(10 ** n, 0));
    }
    for (const p of this.points) Object.assign(p, { x: this.x(p.operation.at), y: y(power(p)) });
  }

  // drawPoints draws the points of an outcome, at most one in each pixel. It returns their entry of the legend.
  drawPoints(look) {
    const [text, shape] = OUTCOMES[look];
    const points = this.points.filter((p) => (look === "named" ? this.run.contradicts(p.operation) : p.operation.outcome === look));
    for (const place of new Set(points.map((p) => `M${Math.round(p.x)} ${Math.round(p.y)}`))) this.paths.add("point " + look, place + shape);
    const sample = svg("svg", { viewBox: "-7 -7 14 14" }, svg("path", { class: "point " + look, d: "M0 0" + shape }));
    return points.length && [sample, `${points.length.toLocaleString("en")} ${text}`];
  }

  label(look, x, y, text) {
    this.labels.add(RANK.other, look, text, [[x, y]], () => this.texts.push(svg("text", { class: look, x, y }, text)));
  }
}

// faultPeriods returns [from, to] for each fault, and for each time in which a server is down, is paused or has a cut link.
function faultPeriods(run) {
  const faults = run.faults.filter((f) => (f.values.timed || !f.values.message) && f.values.name !== "bulk"); // bulk writes are only load
  const end = (f) => Math.min(f.at + (asNumber(f.values.for) ?? 0), run.done?.faultsEnd > f.at ? run.done.faultsEnd : Infinity);
  const ofServers = run.named("server").flatMap((name) => [
    ...periods(run.states.get(name), 0, run.now, (s) => s.status !== "up").slice(1), // the first period can be that before its start
    ...periods(run.isolation.get(name), 0, run.now, (c) => c.to.length + c.from.length > 0),
  ]);
  return [...faults.map((f) => [f.at, end(f)]), ...ofServers.filter(([, , isStruck]) => isStruck)];
}
