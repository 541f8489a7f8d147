// The panel of servers shows all of them at one time: a card for each, their logs, and the ring.
"use strict";

// A disk that has not ended a sync for so long is called slow.
const SLOW_DISK = 20e6;

const MEMBERS = ["voters", "outgoing", "learners"];
const ENDED = new Map([["crash", "crashed"], ["power", "without power"], ["panic", "failed"], ["halt", "halted"], ["removal", "removed"]]);
const STATUS = new Map([["paused", "is paused"], ["gone", "gone for good"], ["spare", "not a member"]]);
const ROLES = new Map([["leader", "\u2605 leads"], ["candidate", "stands for election"], ["asks", "asks for pre-votes"], ["follower", "follows"]]);

class Servers {
  constructor(pick) {
    this.pick = pick;
    this.caption = html("h2", { class: "caption" });
    this.cards = html("div", { class: "cards" });
    this.logs = svg("svg", { class: "logs", role: "img", "aria-label": "logs: the details of a server have the same in words" });
    this.ring = new Ring(pick);
    this.legend = html("p", { class: "legend" }, ...legend(
      ["entry", "entry, with its term"], ["committed", "committed"], ["unsaved", "not on disk yet"], ["snapshot", "snapshot"], ["change", "changes the members"], ["cut", "cut link"]));
    this.element = html("section", { class: "panel servers" }, this.caption, html("div", { class: "rows" }, this.cards, this.logs, this.ring.element), this.legend);
  }

  draw(run, time, picked, prefix) {
    const names = run.named("server");
    const row = PHONE.matches ? 58 : names.length > 7 || innerHeight < TALL_WINDOW ? 35 : names.length > 5 ? 38 : 44;
    if (outdated(this.element, run.hasLogs, row, names.length)) {
      this.element.classList.toggle("plain", !run.hasLogs);
      this.element.style.setProperty("--row", row + "px");
      this.element.style.setProperty("--rows", names.length);
    }
    this.caption.textContent = prefix + (inWords(run, time) || "Servers");
    if (outdated(this.cards, ...names)) {
      this.cards.replaceChildren(...names.map((name) => html("div", { onclick: () => this.pick({ server: name }), ...onEnter(this.pick, { server: name }) })));
    }
    const [leader] = run.leaders(time);
    names.forEach((name, i) => this.card(this.cards.children[i], run, name, time, leader, picked?.server === name));
    if (!run.hasLogs) return;
    const logs = names.map((name) => logOf(run.state(name, time)));
    if (outdated(this.logs, JSON.stringify(logs), this.width, row)) drawLogs(this.logs, logs, this.width, row);
    if (this.hasRing) this.ring.draw(run, time, picked);
  }

  // measure notes the room that the pictures have.
  measure() {
    this.width = this.logs.getBoundingClientRect().width;
    this.hasRing = this.ring.element.getBoundingClientRect().width > 0;
  }

  card(element, run, name, time, leader, isPicked) {
    const s = run.state(name, time);
    const blame = blameOf(run, name, time);
    const [members, cuts] = [membersOf(s), run.cuts(name, time)];
    const differs = otherMembers(s, leader) && s.status !== "gone" && s.status !== "spare";
    const apart = [...new Set([...cuts.to, ...cuts.from])].filter((other) => run.roles.get(other) === "server");
    const flag = blame ? "\u2716" + (PHONE.matches || conditionOf(run, s, time).length > 12 ? "" : " " + blame) : apart.length ? "cut from " + apart.join(" ") : time - run.syncsSince(name, time) > SLOW_DISK ? "slow disk" : "";
    const [condition, term] = [conditionOf(run, s, time), s?.role && s.term !== undefined || s?.term ? "term " + s.term : ""];
    const second = members || (run.hasLogs || condition === s?.text ? "" : otherValues(s));
    const look = `server ${lookOf(s)}` + (blame ? " broken" : "") + (isPicked ? " picked" : "");
    const kind = asText(run.states.get(name)?.[0].values.kind); // also before its first start
    if (!outdated(element, look, kind, condition, term, flag, second, differs)) return;
    const isNewlyBlamed = blame && !element.classList.contains("broken");
    element.className = look;
    element.title = [name, kind, condition, term, flag, second, differs ? `${leader.proc}, the leader, has other members` : ""].filter(Boolean).join("; ");
    element.replaceChildren(
      html("div", {}, html("b", {}, name), kind && html("span", { class: "kind" }, kind), html("span", { class: "condition" }, condition), html("span", { class: "flag" }, flag), html("span", { class: "term" }, term)),
      html("div", { class: differs ? "members differs" : "members" }, (differs ? "\u2260 " : "") + second));
    if (isNewlyBlamed && !PHONE.matches) element.scrollIntoView({ block: "nearest" });
  }
}

// blameOf says what a server has done to the rule that names the run, or returns "". Other rules may be known, and do not count.
function blameOf(run, name, time) {
  const b = run.done?.broken[0];
  if (!b || time < b.at) return "";
  return run.wrong?.server === name ? "wrong response" : b.proc === name ? "broke a rule" : "";
}

// conditionOf says in a few words what a server does.
function conditionOf(run, s, time) {
  if (!s) return "";
  if (s.status === "down") return ENDED.get(newest(run.ends.get(s.proc), time)?.values.how) || "down";
  return STATUS.get(s.status) || ROLES.get(s.role) || clipped(s.text || s.status, 200);
}

// membersOf returns the members that a server believes in, or "".
function membersOf(s) {
  const [voters, outgoing, learners] = MEMBERS.map((name) => asList(s?.values[name]).join(" "));
  return [voters && (outgoing ? `members ${voters} + old ${outgoing}` : "members " + voters), learners && "learners " + learners].filter(Boolean).join(", ");
}

// otherMembers says whether two states both name their members, and name different ones.
function otherMembers(a, b) {
  return membersOf(a) !== "" && membersOf(b) !== "" && membersOf(a) !== membersOf(b);
}

// otherValues returns the values of a state that its card has no place for.
function otherValues(s) {
  const others = Object.entries(s?.values ?? {}).filter(([name, value]) => !["status", "role", "term", "mark", "kind"].includes(name) && value && asText(value));
  return clipped(others.map(([name, value]) => `${name} ${asText(value)}`).join(", "), 200);
}

// inWords says who leads and what is committed.
function inWords(run, time) {
  if (run.elections.length === 0 && !run.hasLogs) return "";
  const [leader, ...old] = run.leaders(time);
  const leads = (leader ? `${leader.proc} leads${inTerm(leader)}` : "No server leads") + old.map((s) => `, and ${s.proc} believes that it leads${inTerm(s)}`).join("") + ".";
  if (!run.hasLogs) return leads;
  const ever = newest(run.commits, time)?.commit ?? 0;
  const known = run.named("server").some((name) => run.state(name, time)?.values.commit >= ever);
  const [entries, are, were] = ever === 1 ? ["Entry 1", "is", "was"] : [`Entries up to ${ever}`, "are", "were"];
  return `${leads} ` + (ever === 0 ? "No entry is committed." : known ? `${entries} ${are} committed.` : `${entries} ${were} committed, but no server knows it now.`);
}
