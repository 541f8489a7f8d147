// A Run keeps the events of one run, and finds what was true at a time. It selects events by kind and
// values, never by their text. Times are nanoseconds of virtual time. guest/reel.go describes the rows.
"use strict";

// A message that never arrives is shown for this long.
const LOST_SHOWN = 4e6;
// Messages are found by the stretches of time in which they are under way.
const STRETCH = 50e6;
// With more faults of single messages than this, the list of events leaves them out.
const FEW_FAULTS = 200;

// A record may lack any value, or have it with another type.
const asNumber = (value) => (typeof value === "number" ? value : undefined);
const asList = (value) => (Array.isArray(value) ? value : []);
const asText = (value) => (value === undefined || value === null ? "" : Array.isArray(value) ? value.join(" ") : String(value));

class Run {
  constructor(request) {
    this.request = request;
    this.version = 0; // grows when the run learns something
    this.clear();
  }

  clear() {
    this.now = 0; // the run has come so far
    this.roles = new Map(); // by process: server, client or other
    this.states = new Map(); // by process, oldest first
    this.ends = new Map(); // by process: the events that ended it
    this.operations = new Map(); // by client, in the order of their beginnings
    this.pending = new Map(); // operations without an end, by client and number
    this.isolation = new Map(); // by process: { at, to, from }: the processes that it cannot reach, and cannot hear
    this.messages = [];
    this.stretches = new Map();
    this.acted = new Set(); // the steps with an event that is no routine
    this.told = []; // what processes do
    this.struck = []; // all faults
    this.faults = []; // those that the list of events has
    this.stuck = []; // panics, and for what processes wait at a standstill
    this.lines = []; // of program logs
    this.moments = []; // the list of events
    this.ordered = 0; // so many of the told events are in it
    this.situations = new Map(); // the first one of each name
    this.milestones = [];
    this.elections = [];
    this.commits = []; // each time at which more was committed than ever before
    this.hasLogs = false; // of entries
    this.done = this.why = this.outage = null;
    this.contradicting = []; // the operations that the explanation names
    this.wrong = undefined; // the one of them with the wrong response
    this.past = new Set(); // steps in the causal past of the violation
    this.contradicted = new Set(); // numbers of events
  }

  add(part) {
    this.now = part.now;
    this.outage = part.outage;
    for (const row of part.states) this.addState(row);
    for (const row of part.events) this.addEvent(row);
    for (const row of part.messages) this.addMessage(row);
    if (this.told.length >= 2 * this.ordered) this.order(); // not after each portion: it takes long
  }

  addState([number, at, proc, text, changes]) {
    const states = listIn(this.states, proc);
    const before = states.at(-1);
    const values = { ...before?.values, ...changes };
    const s = { number, at, proc, text, values, status: asText(values.status) || "up", role: asText(values.role), term: asNumber(values.term) };
    s.leads = s.role === "leader" && (s.status === "up" || s.status === "paused");
    s.elected = before?.leads && before.term === s.term ? before.elected : at;
    if (s.leads && !(before?.leads && before.term === s.term)) this.elections.push({ at, proc, text: "leads" + inTerm(s) });
    if (asNumber(values.commit) > (this.commits.at(-1)?.commit ?? 0)) this.commits.push({ at, commit: values.commit });
    if (asNumber(values.last) !== undefined) this.hasLogs = true;
    if (!this.roles.has(proc)) this.roles.set(proc, "server");
    states.push(s);
  }

  addEvent([number, at, proc, text, values, kind, step]) {
    const e = { number, at, proc, text, values, kind, step };
    switch (kind) {
      case "log": return this.lines.push(e);
      case "link": return this.addLink(e);
      case "breach": return null; // its violation follows
      case "fault": return asText(values.class || "fault") === "fault" || values.timed ? this.struck.push(e) : null;
      case "situation":
        if (this.situations.has(values.name)) return null;
        this.situations.set(values.name, e);
        e.text = text.replace(/ \([A-C]\d[^)]*\)$/, ""); // readers do not know the numbers of requirements: "(C9.2)"
        break;
      case "waits": case "panicked": this.stuck.push(e); break;
      case "ended": listIn(this.ends, proc).push(e); break;
      case "invoked": case "completed": case "abandoned": this.addOperation(e); break;
    }
    e.text ||= [kind, ...Object.entries(values).filter(([name]) => name !== "mark").map(([name, value]) => `${name} ${asText(value)}`)].join(", ");
    if (values.mark === 1) this.milestones.push(e);
    if (values.mark !== -1 && step > 0) this.acted.add(step);
    return this.told.push(e);
  }

  addLink({ at, proc, values }) {
    for (const [name, side, other] of [[proc, "to", asText(values.to)], [asText(values.to), "from", proc]]) {
      const all = listIn(this.isolation, name);
      const next = { to: [], from: [], ...all.at(-1), at };
      next[side] = [...next[side].filter((one) => one !== other), ...(values.cut ? [other] : [])].sort(BY_NUMBER);
      if (all.at(-1)?.at === at) all.pop();
      all.push(next);
    }
  }

  // addOperation notes the beginning or the end of an operation. Those that a client does at once have
  // different rows.
  addOperation(e) {
    if (!this.pending.has(e.proc)) this.pending.set(e.proc, new Map());
    const [pending, number] = [this.pending.get(e.proc), asText(e.values.number)];
    if (e.kind === "invoked") {
      const taken = new Set([...pending.values()].map((other) => other.row));
      const operation = { at: e.at, end: Infinity, client: e.proc, number, what: asText(e.values.what), outcome: "open", row: 0, events: [e.number] };
      while (taken.has(operation.row)) operation.row++;
      pending.set(number, operation);
      listIn(this.operations, e.proc).push(operation);
      if (!this.roles.has(e.proc)) this.roles.set(e.proc, "client");
    } else if (pending.has(number)) {
      const operation = pending.get(number);
      Object.assign(operation, { end: e.at, step: e.step, outcome: e.values.failed ? "failed" : e.kind, answer: asText(e.values.answer), server: asText(e.values.server) });
      operation.events.push(e.number);
      pending.delete(number);
    }
  }

  addMessage([sent, arrives, from, to, type, key, fate, content, step]) {
    const end = arrives < sent ? sent + LOST_SHOWN : arrives;
    const message = { sent, arrives, end, from, to, type, key, fate, content, step };
    this.messages.push(message);
    const first = Math.floor(sent / STRETCH);
    for (let i = first; i <= Math.min(end / STRETCH, first + 2000); i++) listIn(this.stretches, i).push(message);
  }

  finish(done) {
    this.done = done;
    this.now = done.end;
    const runsTests = (name, role) => role === "server" && this.hasLogs && !this.states.has(name); // whose Rafts are the servers
    for (const { Name, Role } of done.processes || []) this.roles.set(Name, runsTests(Name, Role) ? "other" : Role);
    for (const m of done.processes?.length ? [] : this.messages) if (!this.roles.has(m.from)) this.roles.set(m.from, "server");
    this.order();
  }

  explain(why) {
    this.why = { ...why, key: why.key || [] };
    this.past = new Set(why.steps);
    const all = [...this.operations.values()].flat();
    this.contradicting = all.filter((o) => why.operations?.includes(nameOf(o)));
    this.wrong = this.contradicting.find((o) => nameOf(o) === why.wrong);
    for (const o of this.contradicting) o.server ||= this.answerTo(o)?.proc ?? "";
    const ofOperations = new Set(all.flatMap((o) => o.events));
    this.contradicted = new Set([...asList(why.contradicts).filter((number) => !ofOperations.has(number)), ...this.contradicting.flatMap((o) => o.events)]);
  }

  // order makes the list of events. It has one row for all that a process does in one step. There can be
  // thousands of late messages, and then it has only the other faults.
  order() {
    const few = this.struck.length < FEW_FAULTS;
    this.faults = this.struck.filter((s) => few || s.values.timed);
    const listed = few ? this.struck : this.struck.filter((s) => !s.values.message);
    this.moments = [];
    for (const e of [...this.told, ...listed].sort((a, b) => a.number - b.number)) {
      const isOtherRule = e.kind === "violation" && this.done && e.values.rule !== this.done.broken[0]?.signature;
      const look = isOtherRule ? "other-rule" : e.kind === "fault" || e.kind === "situation" || e.kind === "violation" ? e.kind : "event";
      const [last, marked] = [this.moments.at(-1), this.contradicted.has(e.number)];
      const what = e.kind === "violation" && e.text.startsWith(e.proc + " ") ? e.text.slice(e.proc.length + 1) : e.text; // the row names the process
      const text = isOtherRule ? `breaks another rule, ${asText(e.values.rule)}: ${what}` : what;
      if (e.kind === "violation" && last?.look === look && last.at === e.at && last.proc === e.proc && last.text === text) continue;
      if (look === "event" && last?.look === look && last.at === e.at && last.proc === e.proc && last.step === e.step) {
        last.text += "; " + e.text;
        last.marked ||= marked;
        last.milestone ||= e.values.mark === 1;
      } else {
        this.moments.push({ at: e.at, proc: e.proc, step: e.step, text, look, marked, milestone: e.values.mark === 1 });
      }
    }
    this.ordered = this.told.length;
    this.version++;
  }

  // named returns the processes with a role.
  named(role) {
    return [...this.roles].filter(([, has]) => has === role).map(([name]) => name).sort(BY_NUMBER);
  }

  // places returns what one can jump to, in groups.
  places() {
    return [
      ["Cause", (this.why?.key || []).map((e) => ({ ...e, proc: asText(e.procs) }))],
      ["Broken rules", this.done.broken.map((b) => ({ ...b, text: "breaks " + b.signature }))],
      ["Elections", this.elections], ["Milestones", this.milestones], ["Faults", this.faults], ["Situations", [...this.situations.values()]],
    ];
  }

  // state returns the state of a process at a time, or undefined.
  state(name, time) {
    return newest(this.states.get(name), time);
  }

  // cuts returns the processes that a process cannot reach at a time, and those that it cannot hear.
  cuts(name, time) {
    return newest(this.isolation.get(name), time) || { to: [], from: [] };
  }

  // longestOutage returns null if the run has no outage, or if the record has left out the events at its end.
  longestOutage() {
    const isCutOff = this.done?.dropped && this.outage?.to > this.done.wholeUntil;
    return this.outage?.length > 0 && !isCutOff ? this.outage : null;
  }

  // firstResponse returns when the first operation has succeeded, or Infinity.
  firstResponse() {
    return [...this.operations.values()].flat().reduce((first, o) => (o.outcome === "completed" && o.end > o.at ? Math.min(first, o.end) : first), Infinity);
  }

  contradicts(operation) {
    return this.contradicting.includes(operation);
  }

  // answerTo returns the event in which a server answers a completed operation, or undefined. After a retry, several
  // servers can answer. Then the one counts whose message has arrived.
  answerTo(o) {
    if (o.outcome !== "completed") return undefined;
    const handled = this.told.filter((e) => e.kind === "handled" && e.at <= o.end && asText(e.values.client) === o.client &&
      asText(e.values.number) === o.number && (!o.server || e.proc === o.server));
    const answers = handled.filter((e) => e.values.does === "answers");
    const sender = this.between(o.end, o.end).find((m) => m.to === o.client && m.step === o.step)?.from;
    return answers.findLast((e) => e.proc === sender) || answers.at(-1) || handled.at(-1);
  }

  // find returns the selection with these names, or null: see namesOf. A change of the run can move a message.
  find({ server, client, operation, message, sent }) {
    if (this.roles.has(server)) return { server };
    if (this.roles.has(client)) return { client, operation: this.operations.get(client)?.find((o) => o.number === operation) };
    const [nearest] = this.messages.filter((m) => m.key === message).sort((a, b) => Math.abs(a.sent - sent) - Math.abs(b.sent - sent));
    return nearest ? { message: nearest } : null;
  }

  // operation returns the last operation that a client has begun by a time, or undefined.
  operation(name, time) {
    return newest(this.operations.get(name), time);
  }

  // syncsSince returns since when the disk of a server has been busy, or Infinity if it is idle.
  syncsSince(name, time) {
    const states = this.states.get(name) || [];
    let since = Infinity;
    for (let i = lastAt(states, time); i >= 0 && states[i].values.syncs > 0; i--) since = states[i].at;
    return since;
  }

  // leaders returns the states of the servers that believe that they lead, the newest first.
  leaders(time) {
    return this.named("server").map((name) => this.state(name, time)).filter((s) => s?.leads).sort((a, b) => b.term - a.term || b.elected - a.elected);
  }

  // matters says whether a message is drawn even if there are many: it is lost, or has an effect.
  matters(m) {
    return isLost(m) || this.acted.has(m.step);
  }

  // underWay returns the messages that are under way at a time.
  underWay(time) {
    return (this.stretches.get(Math.floor(time / STRETCH)) || []).filter((m) => m.sent <= time && time < m.end);
  }

  // between returns the messages that are under way at some time between two times.
  between(from, to) {
    const found = new Set();
    const [first, last] = [Math.floor(from / STRETCH), Math.floor(to / STRETCH)];
    const lists = last - first > this.stretches.size ? this.stretches.values() : Array.from({ length: last - first + 1 }, (_, i) => this.stretches.get(first + i) || []);
    for (const list of lists) for (const m of list) if (m.sent <= to && m.end >= from) found.add(m);
    return [...found];
  }
}

function inTerm(state) {
  return state.term ? " term " + state.term : "";
}

// listIn returns the list with a key in a map. It makes a missing one.
function listIn(map, key) {
  if (!map.has(key)) map.set(key, []);
  return map.get(key);
}

// newest returns the last element that is not later than a time, or undefined.
function newest(list = [], time) {
  return list[lastAt(list, time)];
}

// lastAt returns the position of the last element that is not later than a time, or -1.
function lastAt(list, time) {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (list[middle].at <= time) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}
