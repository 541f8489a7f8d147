// The overview above the slider shows the whole run on a time axis: leaders, faults, and the cause.
"use strict";

// The slider has the same margins.
const OVERVIEW = { left: 60, right: 14, height: 64 };

function drawOverview(run) {
  const width = $("marks").getBoundingClientRect().width;
  const end = Math.max(1, run.now);
  const scale = Math.max(1, width - OVERVIEW.left - OVERVIEW.right) / end;
  const x = (at) => round(OVERVIEW.left + at * scale);
  const [paths, texts, labels] = [new Paths(), [], new Labels($("marks"))];
  const text = (look, left, y, words) => labels.add(RANK.other, look, words, [[left, y]], () => texts.push(svg("text", { class: look, x: left, y }, words)));
  const block = (look, from, to, top, high) => paths.add(look, `M${x(from)} ${top}H${Math.max(x(from) + 2, x(Math.min(to, end)))}v${high}H${x(from)}z`);
  for (const { at, label } of axisTicks(0, end, scale, 70)) {
    paths.add("grid", `M${x(at)} 2V52`);
    text("clock-text", x(at), 62, label);
  }
  if (run.done?.dropped) {
    if (run.done.wholeFrom > 0) block("dropped", 0, run.done.wholeFrom, 0, 52);
    if (run.done.wholeUntil < end) block("dropped", run.done.wholeUntil, end, 0, 52);
  }
  if (run.elections.length > 0) text("row-name", 0, 29, "leader");
  for (const name of run.named("server")) {
    for (const [from, to, look] of periods(run.states.get(name), 0, end, (s) => s.leads && termClass(s.term))) {
      if (look) block("term " + look, from, to, 19, 13);
      if (look && (to - from) * scale > 22) text("on-colour", x(from) + 3, 29, clipped(name, 4));
    }
  }
  // Red marks the times in which several servers believe that they lead.
  const changes = [...run.states.values()].flatMap((states) => states.filter((s, i) => s.leads !== !!states[i - 1]?.leads).map((s) => s.at)).sort((a, b) => a - b);
  changes.forEach((at, i) => run.leaders(at).length > 1 && block("several", at, changes[i + 1] ?? end, 31, 3));
  text("row-name", 0, 46, "faults");
  const drawn = new Set();
  for (const fault of [...run.faults, ...[...run.ends.values()].flat().filter((e) => e.values.how === "crash" || e.values.how === "power")]) {
    const lasts = asNumber(fault.values.for) ?? 0;
    if (lasts * scale > 3) block("lasts", fault.at, fault.at + lasts, 40, 5);
    if (!drawn.has(Math.round(x(fault.at)))) block("strikes", fault.at, fault.at, 36, 13);
    drawn.add(Math.round(x(fault.at)));
  }
  if (run.done?.broken.length) text("row-name", 0, 13, "cause");
  for (const o of run.contradicting) block("operation contradicts", o.at, o.end, 5, 8);
  for (const b of run.done?.broken.slice(0, 1) || []) paths.add("breaks", `M${x(b.at)} 0V52`);
  const badges = badgeGroups((run.why?.key || []).map((e) => x(e.at))).map(({ middle, half, text }) => svg("g", { class: "badge" },
    svg("rect", { x: middle - half, y: 1.5, width: 2 * half, height: 15, rx: 7.5 }), svg("text", { x: middle, y: 13 }, text)));
  labels.place();
  $("marks").replaceChildren(...paths.elements(), ...texts, ...badges);
}

// badgeGroups returns the badges for the places of the key events. Numbers that would cover each other share one.
function badgeGroups(places) {
  const group = (first, last) => {
    const text = first === last ? String(first + 1) : `${first + 1}\u2013${last + 1}`;
    return { first, text, middle: (places[first] + places[last]) / 2, half: 4 + 3.5 * text.length };
  };
  const groups = [];
  places.forEach((_, i) => {
    let next = group(i, i);
    while (groups.length && groups.at(-1).middle + groups.at(-1).half > next.middle - next.half) next = group(groups.pop().first, i);
    groups.push(next);
  });
  return groups;
}

// timeInOverview returns the time below the pointer.
function timeInOverview(run, e) {
  const box = $("marks").getBoundingClientRect();
  return Math.round(((e.clientX - box.left - OVERVIEW.left) / (box.width - OVERVIEW.left - OVERVIEW.right)) * run.now);
}
