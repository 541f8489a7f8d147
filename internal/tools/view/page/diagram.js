// The diagram has a lane for each process, and time goes to the right. Messages are arrows between the
// lanes. The operations of a client are bars in its lane.
"use strict";

const DIAGRAM = { left: 44, top: 30, rows: 4, thin: 12, narrow: 14, roomy: 24, letter: 6.1, boldLetter: 7.6, caption: 15, clear: 10 };

// fittingStretch returns a stretch of time around a time that is not empty, and whose messages can be told
// apart. lead is the part of it that lies before that time.
function fittingStretch(run, time, width, lead) {
  const around = run.between(time - lead * 1e9, time + (1 - lead) * 1e9);
  const near = (span) => around.filter((m) => m.end >= time - lead * span && m.sent <= time + (1 - lead) * span);
  const flights = around.filter((m) => m.fate === "arrives").map((m) => m.end - m.sent).sort((a, b) => a - b);
  const least = ((flights[flights.length >> 1] || 5e6) * width) / 90;
  const crowded = (span) => near(span).filter((m) => run.matters(m) && run.roles.get(m.from) === "server").length > width / 16;
  const span = [5e6, 10e6, 20e6, 50e6, 100e6, 200e6, 500e6, 1e9].find((span) => (span >= least || crowded(2 * span)) && near(span).length >= 6) || 2e9;
  // Leave out the empty time at both ends.
  const from = Math.max(time - lead * span, near(span).reduce((first, m) => Math.min(first, m.sent), time) - 0.1 * span, 0);
  const to = Math.min(time + (1 - lead) * span, near(span).reduce((last, m) => Math.max(last, m.end), time) + 0.1 * span);
  return { from, span: Math.max(to - from, span / 2) };
}

class Diagram {
  constructor(pick, jump, numbered) {
    this.pick = pick;
    this.numbered = numbered; // the page lists the key events of its run
    this.hits = []; // what the pointer can find: { picks, text, from, to }
    this.content = svg("g");
    this.title = svg("title"); // of the thing below the pointer
    this.heading = svg("g");
    this.now = svg("path", { class: "now" });
    this.picture = svg("svg", { class: "diagram", role: "group", "aria-label": "diagram: the list of events has the same in words" }, this.title, this.content, this.heading);
    this.room = html("div", { class: "room" }, this.picture);
    this.legend = html("p", { class: "legend" });
    this.element = html("section", { class: "panel lanes" }, this.room, this.legend);
    // A finger is less exact than a mouse.
    const below = (e) => this.below(e, e.pointerType === "touch" ? 14 : 6);
    const find = (e) => e.target.closest(".lane-name")?.picks || below(e)?.picks || { at: below(e)?.at ?? this.from + (this.place(e).x - DIAGRAM.left) / this.scale };
    onPick(this.picture, find, (what) => (what.at === undefined ? pick(what) : jump(what.at)));
    this.picture.addEventListener("pointermove", (e) => {
      this.title.textContent = clipped(below(e)?.text ?? "", 400);
      this.picture.style.cursor = below(e) ? "pointer" : "";
    });
  }

  // measure notes the room that the picture has.
  measure() {
    [this.width, this.height] = [this.room.clientWidth, PHONE.matches ? 380 : this.room.clientHeight];
  }

  // place returns where the pointer is, in the units of the picture.
  place(e) {
    return new DOMPoint(e.clientX, e.clientY).matrixTransform(this.picture.getScreenCTM().inverse());
  }

  // below returns the hit that is next to the pointer, and not farther away than this, or null.
  below(e, least) {
    const { x, y } = this.place(e);
    let found = null;
    for (const hit of this.hits) {
      const away = distance([x - this.moved, y], hit.from, hit.to);
      if (away < least) [found, least] = [hit, away];
    }
    return found;
  }

  // draw shows a stretch of time. While the run plays, it draws more than is visible, and moves that from
  // picture to picture.
  draw(run, time, { from, span }, picked, playing) {
    [this.from, this.scale] = [from, Math.max(1, this.width - DIAGRAM.left) / span];
    if (outdated(this.heading, run.version, this.height, picked)) this.layOut(run, picked);
    if (outdated(this.content, this.lanes, span, this.width, playing) || from < this.drawn.from || from + span > this.drawn.to) {
      this.drawn = { from, to: from + (playing ? 2 : 1) * span, most: (playing ? 2 : 1) * this.width / 8 };
      this.fill(run, picked);
    }
    this.moved = DIAGRAM.left + (this.drawn.from - from) * this.scale;
    this.content.setAttribute("transform", `translate(${this.moved} 0)`);
    this.now.setAttribute("d", `M${this.x(time)} 16V${this.bottom}`);
    const current = this.lanes.get(picked?.client ?? run.wrong?.client);
    if (outdated(this.room, current?.top, this.height) && current) this.room.scrollTop = current.top + current.rows * current.bar - this.height;
  }

  // layOut gives each process its lane: { y, top, rows, bar }. If the room is too small, only the clients
  // that matter keep bars with words. Servers share the room that the others leave. Each operation that the violation
  // names has a line for its words above the lane of its client. These clients come first, so they need no scrolling.
  layOut(run, picked) {
    const named = run.contradicting;
    const first = new Set([run.wrong, ...named].filter(Boolean).map((o) => o.client));
    const [servers, others] = [run.named("server"), [...new Set([...first, ...run.named("other"), ...run.named("client")])]];
    const rows = others.map((name) => Math.min(DIAGRAM.rows, 1 + (run.operations.get(name) || []).reduce((most, o) => Math.max(most, o.row), 0)));
    const sum = (list) => list.reduce((all, n) => all + n, 0);
    const free = this.height - DIAGRAM.top - 4 - DIAGRAM.caption * named.length;
    const bar = Math.min(24, Math.floor((free - 28 * servers.length) / Math.max(1, sum(rows))));
    const wide = new Set([picked?.client, ...named.map((o) => o.client)]);
    const bars = others.map((name, i) => (bar >= 14 || wide.has(name) ? Math.max(bar, 16) : DIAGRAM.thin / rows[i]));
    const share = (lanes) => Math.floor((free - sum(bars.slice(0, lanes).map((one, i) => one * rows[i]))) / Math.max(1, servers.length));
    const high = Math.min(130, Math.max(share(others.length), Math.min(DIAGRAM.roomy, share(first.size)), DIAGRAM.narrow));
    this.peers = run.messages.some((m) => servers.includes(m.from) && servers.includes(m.to)); // if not, the messages of clients matter
    this.lanes = new Map();
    let top = DIAGRAM.top;
    for (const name of servers) this.lanes.set(name, { y: (top += high) - high / 2, server: true, high });
    others.forEach((name, i) => {
      top += DIAGRAM.caption * named.filter((o) => o.client === name).length;
      this.lanes.set(name, { y: top + Math.max(bars[i], DIAGRAM.thin) / 2, top, rows: rows[i], bar: bars[i] });
      top += rows[i] * bars[i];
    });
    this.bottom = top + 2;
    this.picture.setAttribute("height", this.bottom);
    const focused = this.heading.contains(document.activeElement) && document.activeElement.dataset.name;
    this.heading.replaceChildren(svg("rect", { width: DIAGRAM.left - 2, height: this.bottom, class: "heading" }), ...[...this.lanes].map(([name, lane]) => {
      const picks = run.roles.get(name) === "client" ? { client: name } : { server: name };
      const look = `lane-name ${lane.server ? "" : "small"} ${picks.client ? "client" : ""} ${(picked?.client || picked?.server) === name ? "picked" : ""}`;
      return Object.assign(svg("text", { x: 4, y: lane.y + 4, class: look, ...(lane.server ? {} : onEnter(this.pick, picks)) }, clipped(name, 5)), { picks });
    }));
    [...this.heading.children].find((element) => element.dataset.name === focused)?.focus();
  }

  // x returns the place of a time. Browsers draw lines badly that end very far away.
  x(at) {
    return round(Math.min(1e5, Math.max(-1e5, (at - this.drawn.from) * this.scale)));
  }

  // fill draws all lines that look the same as one path. An element for each message would take much
  // more time and memory.
  fill(run, picked) {
    const { from, to } = this.drawn;
    Object.assign(this, { paths: new Paths(), signs: new Signs(), labels: new Labels(this.picture), texts: [], hits: [], used: new Map() });
    for (const { at, label } of axisTicks(from, to, this.scale, 90)) {
      this.paths.add("grid", `M${this.x(at)} 16V${this.bottom}`);
      if (this.x(at) > 24) this.label("clock-text", this.x(at), 11, label);
    }
    for (const [name, lane] of this.lanes) this.lane(run, name, lane);
    const remark = this.messages(run, picked);
    const contradicting = run.contradicting.filter((o) => o.at <= to && o.end >= from);
    for (const [name, lane] of this.lanes) {
      if (!lane.server) this.operations(run, name, lane, picked, contradicting.some((o) => o.client === name));
    }
    const moments = run.moments.slice(lastAt(run.moments, from - 1) + 1, lastAt(run.moments, to) + 1);
    for (const moment of moments) if (moment.look !== "event" || moment.milestone || moments.length < this.drawn.most) this.moment(moment);
    if (run.done?.differs >= from && run.done.differs <= to) {
      this.paths.add("difference", `M${this.x(run.done.differs)} 16V${this.bottom}`);
      this.label("difference-text", this.x(run.done.differs) + 10, 29, "the runs differ from here");
    }
    this.causes(run);
    this.labels.place();
    this.content.replaceChildren(...this.paths.elements(), this.now, ...this.signs.elements("text"), ...this.texts);
    const others = run.named("other");
    const entries = [...this.used].sort(([a], [b]) => a.length - b.length || BY_NUMBER(a, b));
    if (outdated(this.legend, entries.join(), remark, others.join())) {
      this.legend.replaceChildren(...legend(...entries.map(([sample, text]) => [sample.length === 1 ? html("b", {}, sample) : sample, text]),
        others.length && [html("b", {}, others.join(" ")), "neither server nor client"]), html("span", {}, remark));
    }
  }

  label(look, x, y, text) {
    this.labelAt(RANK.other, look, [[x, y]], text);
  }

  labelAt(rank, look, places, text) {
    this.labels.add(rank, look, text, places, (x, y) => this.texts.push(svg("text", { class: look, x, y }, text)));
  }

  sign(rank, look, sign, places) {
    this.labels.add(rank, look, sign, places, (x, y) => this.signs.add(look, sign, x, y));
  }

  // lane draws the life of a process: when it leads, is down, stands still, and has a cut link.
  lane(run, name, { y, server, high }) {
    const [from, to] = [this.drawn.from, Math.min(this.drawn.to, run.now)];
    const line = (a, b) => `M${this.x(Math.max(a, from))} ${y}H${this.x(Math.min(b, to))}`;
    for (const [a, b, cut] of server ? periods(run.isolation.get(name), from, to, (c) => c.to.length + c.from.length > 0) : []) {
      if (cut) this.paths.add("apart", line(a, b));
      if (cut) this.used.set("apart", "has a cut link");
    }
    this.paths.add(server ? "lane" : "grid", line(from, to));
    for (const [a, b, look, state] of periods(run.states.get(name), from, to, (s) => lookOf(s) + (s.leads ? " " + termClass(s.term) : ""))) {
      if (look === "is-up") continue;
      if (state.status !== "spare") this.paths.add("life " + look, line(a, b));
      if (state.status !== "spare" && !look.includes("is-leader")) this.used.set(look.split(" ")[0], state.status === "paused" ? "paused" : "down");
      // A server can end again as soon as it starts.
      const begins = [Math.max(a, from), ...(run.ends.get(name) || []).map((e) => e.at).filter((at) => at > Math.max(a, from) && at < b)];
      begins.forEach((at, i) => {
        const text = state.leads && state.status === "up" ? "leads" + inTerm(state) : conditionOf(run, state, at);
        if (this.x(begins[i + 1] ?? b) - this.x(at) > text.length * DIAGRAM.letter + 24) this.labelAt(RANK.life, "life-text", [14, 32, 50].map((gap) => [this.x(at) + gap, high < DIAGRAM.roomy ? y + 3 : y - 9]), text);
      });
    }
  }

  // messages draws as many messages as a reader can tell apart, and returns what it leaves out.
  messages(run, picked) {
    const { from, to, most } = this.drawn;
    const ofServers = (m) => !this.peers || this.lanes.get(m.from).server && this.lanes.get(m.to).server;
    const focus = picked?.server || run.wrong?.server || run.done?.broken[0]?.proc;
    // Slow messages that neither begin nor end here would cover everything.
    const all = run.between(from, to).filter((m) => this.lanes.has(m.from) && this.lanes.has(m.to) && (m.sent >= from || m.end <= to));
    const [shown, remark] = [
      [() => true, "", 0.6], [ofServers, this.peers ? "Not drawn: messages of clients." : "", 0.8],
      [(m) => ofServers(m) && run.matters(m), `Not drawn: messages ${this.peers ? "of clients, and those " : ""}without effect.`, 0.6],
      [(m) => ofServers(m) && run.matters(m) && (m.to === focus || m.from === focus), `Drawn: only messages of ${focus} with an effect.`, 1],
      [(m) => ofServers(m) && isLost(m), `Not drawn: messages ${this.peers ? "of clients, and those " : ""}that arrive.`, 1],
    ].map(([keep, text, share]) => [all.filter(keep), text, share]).find(([list, , share]) => list.length <= most * share && (list.length > 0 || all.length === 0)) ||
      [[], "Too many messages to draw."];
    if (picked?.message && all.includes(picked.message)) shown.push(picked.message);
    const withLetters = shown.length < most * 0.45 && shown.some((m) => TYPES.has(m.type) || m.type !== shown[0].type);
    for (const m of new Set(shown)) this.message(m, picked?.message === m ? "picked" : !ofServers(m) ? "faint" : run.past.has(m.step) && run.matters(m) ? "past" : "", withLetters);
    return remark;
  }

  message(m, mark, withLetter) {
    const [ax, ay, bx, by] = [this.x(m.sent), this.lanes.get(m.from).y, this.x(m.end), this.lanes.get(m.to).y];
    const part = m.arrives < 0 ? 0.5 : 1;
    const [ex, ey] = [round(ax + (bx - ax) * part), round(ay + (by - ay) * part)];
    const angle = Math.atan2(by - ay, bx - ax);
    const wing = (turn) => `${round(ex - 7 * Math.cos(angle + turn))} ${round(ey - 7 * Math.sin(angle + turn))}`;
    const tip = isLost(m) ? "m-4 -4l8 8m-8 0l8 -8" : `M${wing(0.4)}L${ex} ${ey}L${wing(-0.4)}`;
    this.paths.add(`flight ${isAnswer(m) ? "answer" : ""} ${mark} ${isLost(m) ? "lost" : ""}`, `M${ax} ${ay}L${ex} ${ey}${tip}`);
    if (isLost(m)) this.used.set("lost", "lost");
    else if (mark === "past") this.used.set("past", "led to the violation");
    if (withLetter && mark !== "faint") {
      const [letter, text] = typeOf(m);
      // Many messages begin or end at a leader, so the letter is at the other end.
      const parts = [22, 17, 12, 40, Infinity].map((gap) => Math.min(0.5, gap / (Math.abs(ey - ay) || 1))).map((away) => (isAnswer(m) ? away : 1 - away));
      const isClear = (near) => [...this.lanes.values()].every((lane) => Math.abs(ay + (ey - ay) * near - lane.y) >= DIAGRAM.clear);
      this.sign(RANK.letter, "letter", letter, parts.filter(isClear).map((near) => [ax + (ex - ax) * near, ay + (ey - ay) * near + 3]));
      this.used.set(...(isAnswer(m) ? ["a", "lower case: response"] : [letter, clipped(text, 40)]));
    }
    this.hits.push({ picks: { message: m }, text: `${words(m)}, ${seconds(m.sent)}`, from: [ax, ay], to: [ex, ey] });
  }

  // operations draws a bar for each operation of a client. Its words end where the next bar begins. In a quiet
  // lane, only operations that the violation names have words.
  operations(run, name, lane, picked, quiet) {
    const { from, to } = this.drawn;
    const all = (run.operations.get(name) || []).filter((o) => o.at <= to && o.end >= from);
    const marked = all.filter((o) => run.contradicts(o));
    all.forEach((o, i) => {
      const [left, top] = [this.x(Math.max(o.at, from)), lane.top + (o.row % lane.rows) * lane.bar + 0.5];
      const [wide, high, contradicts] = [Math.max(3, this.x(Math.min(o.end, to, run.now)) - left), lane.bar - (lane.bar > DIAGRAM.thin ? 2 : 0.5), marked.includes(o)];
      const look = contradicts ? "contradicts" : o.outcome === "completed" ? "answered" : "unknown";
      this.paths.add(`operation ${look}` + (picked?.operation === o ? " picked" : ""), `M${left} ${top}h${wide}v${high}h${-wide}z`);
      this.used.set(look, { contradicts: "operation that the violation names", answered: "operation", unknown: "without response" }[look]);
      this.hits.push({ picks: { client: name, operation: o }, text: inShort(o), from: [left, top + high / 2], to: [left + wide, top + high / 2] });
      const answer = contradicts && o.end <= to && run.answerTo(o);
      const server = contradicts && o.end <= to && this.lanes.get(answer?.proc ?? o.server);
      if (server) this.paths.add("answers", `M${left + wide} ${top}L${this.x(answer?.at ?? o.end)} ${server.y}` + (answer ? "m-3 0a3 3 0 1 0 6 0a3 3 0 1 0 -6 0" : ""));
      if (server) this.used.set("answers", "its response");
      if (server && o === run.wrong) {
        this.sign(RANK.violation, "sign violation", "\u2716", [[this.x(answer?.at ?? o.end), server.y + 8]]);
        this.used.set("\u2716", "wrong response");
      }
      const inRow = (other) => other.row % lane.rows === o.row % lane.rows;
      const next = all.slice(i + 1, i + 20).find(inRow);
      const letters = Math.floor((this.x(next ? next.at : to) - left - 6) / DIAGRAM.letter);
      const y = top + high / 2 + 3.7;
      if (contradicts) {
        const words = `${o === run.wrong ? "wrong: " : ""}${nameOf(o)} ${briefly(o)}${o.server ? ", from " + o.server : ""}`;
        const x = Math.max(0, Math.min(left + 6, this.x(to) - words.length * DIAGRAM.boldLetter));
        this.labelAt(RANK.contradicts, "operation-text contradicts", marked.map((_, line) => [x, lane.top - 4 - DIAGRAM.caption * line]), words);
      } else if (letters >= 6 && lane.bar > DIAGRAM.thin && !quiet) this.label("operation-text", left + 3, y, clipped(inShort(o), Math.min(letters, 60)));
    });
  }

  moment(moment) {
    const [x, lane] = [this.x(moment.at), this.lanes.get(moment.proc)];
    if (moment.look === "event" && !lane?.server) return;
    const y = lane ? lane.y : 24;
    if (moment.look === "event") {
      const r = moment.milestone ? 4 : 2;
      this.paths.add("moment", `M${x - r} ${y}a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`);
      this.used.set("moment", "event");
    } else {
      const [sign, text] = { fault: ["\u25bc", "fault"], violation: ["\u2716", "broken rule"], "other-rule": ["\u00d7", "other broken rule"], situation: ["\u25cb", "rare situation"] }[moment.look];
      this.sign(RANK[moment.look] ?? RANK.sign, "sign " + moment.look, sign, [[x, y + (moment.look === "violation" ? 8 : 5)]]);
      this.used.set(sign, text);
    }
    this.hits.push({ at: moment.at, text: `${moment.proc} ${moment.text}`, from: [x, y], to: [x, y] });
  }

  // causes draws the numbers that the key events have in the list "Why it broke". Crowded ones move to the left, so that no cause seems
  // to follow the violation.
  causes(run) {
    [...(this.numbered && run.why?.key || []).entries()].reverse().forEach(([i, e]) => {
      if (e.at < this.drawn.from || e.at > this.drawn.to) return;
      const lane = e.procs?.length === 1 && this.lanes.get(e.procs[0]);
      const places = Array.from({ length: 60 }, (_, n) => [this.x(e.at) - 4 * n, (lane?.server ? lane.y - 16 : 25) + 4]);
      const draw = (x, y) => this.texts.push(svg("g", { class: "badge" }, svg("circle", { cx: x, cy: y - 4, r: 8 }), svg("text", { x, y }, String(i + 1))));
      this.labels.add(RANK.badge, "letter", String(i + 1), places, draw, 4.5);
    });
  }
}

// periods cuts a list into the periods between two times in which its elements look the same. Each one is
// [from, to, look, first element].
function periods(list = [], from, to, lookOf) {
  const found = [];
  for (let i = Math.max(0, lastAt(list, from)); i < list.length && list[i].at <= to; i++) {
    const [look, last] = [lookOf(list[i]), found.at(-1)];
    if (last && last[2] === look) continue;
    if (last) last[1] = list[i].at;
    found.push([list[i].at, to, look, list[i]]);
  }
  return found;
}

// nameOf returns "c2#4". The values that built-in clients write are such names.
function nameOf(operation) {
  return `${operation.client}#${operation.number}`;
}

// inShort returns an operation and its outcome. The beginning of a long object of JSON would say nothing.
function inShort({ what, outcome, answer }) {
  if (outcome === "completed" && answer.startsWith('{"') && answer.length > 40) return what;
  return outcome === "completed" ? `${what} \u2192 ${answer}` : `${what} \u2192 ?`;
}

// briefly is inShort for a label. Of a long response it keeps the end, where a list has its newest values.
function briefly(o) {
  const [most, what] = [48, clipped(o.what, 48)];
  const isLong = o.outcome === "completed" && o.answer.length > most && inShort(o) !== o.what;
  return inShort({ ...o, what, answer: isLong ? `${o.answer.slice(0, most / 4)}\u2026${o.answer.slice(-most * 0.75)}` : o.answer });
}
