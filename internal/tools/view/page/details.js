// The details of what was picked: the state of a server, the operation of a client, or a message.
"use strict";

const FATES = new Map([
  ["fault", "is lost"], ["open", "is still under way at the end"], ["replaced", "is replaced by a newer message"],
  ["checksum", "is refused: its checksum is wrong"], ["queue", "is dropped: the queue is full"], ["cut", "is lost: the link is cut"],
]);

// detailsOf returns a heading, and the elements below it.
function detailsOf(picked, run, time) {
  if (picked.message) return aboutMessage(picked.message, run);
  return picked.client ? aboutClient(picked, run, time) : aboutServer(picked.server, run, time);
}

// aboutMessage also says what the receiver does with a message. For a reply, that has the response.
function aboutMessage(m, run) {
  const fate = m.fate === "arrives" ? "arrives at " + seconds(m.arrives) : FATES.get(m.fate) || "is lost";
  const effects = run.told.filter((e) => m.fate === "arrives" && e.at === m.arrives && e.step === m.step && e.proc === m.to).map((e) => e.text);
  return [words(m), html("p", {}, `It is sent at ${seconds(m.sent)}, and ${fate}.`), html("p", {}, html("code", {}, `${m.key} ${m.content}`)),
    effects.length ? html("p", {}, clipped(`Then ${m.to} ${effects.join("; ")}`, LIST.letters)) : ""];
}

function aboutClient({ client, operation }, run, time) {
  const o = operation || run.operation(client, time);
  if (!o) return [`${client} at ${seconds(time)}`, html("p", {}, "It has not begun an operation yet.")];
  const end = { completed: `It gets the response${o.server ? " from " + o.server : ""} at ${seconds(o.end)}.`,
    failed: `It fails at ${seconds(o.end)}, and has no effect.`,
    abandoned: `It gives up at ${seconds(o.end)}, and does not know the outcome.`, open: "It gets no response." }[o.outcome];
  const failed = run.told.filter((e) => e.kind === "failed" && e.proc === client && asText(e.values.number) === o.number);
  return [`${client}, operation ${o.number}`, html("p", {}, html("code", {}, clipped(inShort(o), LIST.letters))), html("p", {}, `It begins at ${seconds(o.at)}. ${end}`),
    failed.length ? html("ul", {}, ...failed.slice(-5).map((e) => html("li", {}, `${seconds(e.at, 3)}: ${clipped(e.text, 300)}`))) : ""];
}

// aboutServer lists all values of a state. It marks those that have changed at this very time.
function aboutServer(name, run, time) {
  const [s, heading] = [run.state(name, time), `${name} at ${seconds(time)}`];
  if (!s) return [heading, html("p", {}, "The record has no state of it.")];
  const before = s.at === time ? run.state(name, time - 1) : null;
  const [leader] = run.leaders(time);
  const differs = otherMembers(s, leader);
  const values = Object.entries(s.values).filter(([key, value]) => value !== null && key !== "mark").map(([key, value]) => {
    const [text, old] = [valueInWords(key, value), before && valueInWords(key, before.values[key])];
    const isNew = before && old !== text;
    const isOdd = differs && MEMBERS.includes(key) && text !== valueInWords(key, leader.values[key]);
    return html("div", { class: isOdd ? "differs" : isNew ? "new" : null },
      html("dt", {}, key), html("dd", {}, (isNew ? old + " \u2192 " : "") + text));
  });
  return [heading, run.hasLogs || s.text === s.status ? "" : html("p", {}, clipped(s.text, LIST.letters)), html("dl", { class: "state" }, ...values),
    differs ? html("p", { class: "differs" }, aboutMembers(run, s, before, leader)) : "", ...stacksOf(run, s, time)];
}

// stacksOf returns for what a server waits at a standstill, or why it has panicked, with the stacks.
function stacksOf(run, s, time) {
  const found = run.stuck.filter((e) => e.proc === s.proc && (e.kind === "waits" || s.at <= e.at && e.at <= time));
  return found.slice(-10).map((e) => {
    const text = `${seconds(e.at, 3)}: ${clipped(e.text, 300)}`;
    return e.values.stack ? html("details", {}, html("summary", {}, text), html("pre", {}, clipped(asText(e.values.stack), 20000))) : html("p", {}, text);
  });
}

// aboutMembers compares the members of a server with those of others. A server that lags has other members
// than the leader. So it also looks for a server that had the same committed entries.
function aboutMembers(run, s, before, leader) {
  const end = s.values.last;
  const sameLog = (other) => other.values.commit >= end && other.values.applied >= end && !(other.values.snapshot > end) && !asList(other.values.changes).some((index) => index > end);
  const peer = s.values.commit >= end && run.named("server").filter((name) => name !== s.proc).map((name) => run.states.get(name)?.find(sameLog)).find((other) => otherMembers(s, other));
  const kept = before && before.values.snapshot !== s.values.snapshot && !otherMembers(s, before) ? `${s.proc} has a new snapshot, and the same members as before. ` : "";
  return kept + (peer ? `At index ${end}, ${peer.proc} had ${membersOf(peer)}.` : `The leader ${leader.proc} has ${membersOf(leader)}.`);
}

function valueInWords(key, value) {
  const pairs = key === "terms" ? asList(value).flatMap((from, i) => (i % 2 ? [] : `${value[i + 1]} from ${from}`)) : [];
  return clipped(pairs.length ? pairs.join(", ") : asText(value), LIST.letters) || "\u2013";
}
