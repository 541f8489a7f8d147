// "Why it broke": the key events of a violation, and the one that shows its cause best.
"use strict";

// causeOf returns the event that "Show the cause" goes to, or undefined. For a wrong answer, the server gives
// that answer there. Otherwise it is the key event that the violation contradicts, or the last thing that
// happened to the process that broke the rule.
function causeOf(run) {
  const [broken] = run.done.broken;
  const wrong = run.contradicting().find((o) => o.client === broken.proc && o.end === broken.at);
  if (wrong) {
    const e = run.answerTo(wrong) || { number: wrong.events.at(-1), at: wrong.end, proc: wrong.client };
    return { ...e, procs: [e.proc], listed: run.why.key.find((key) => key.number === wrong.events.at(-1)) };
  }
  const before = run.why.key.filter((e) => e.at < broken.at);
  const ofClient = (e) => run.roles.get(e.procs?.[0]) === "client";
  const ofServers = before.filter((e) => !ofClient(e));
  return ofServers.findLast((e) => run.contradicted.has(e.number)) || ofServers.findLast((e) => e.procs?.includes(broken.proc)) ||
    ofServers.at(-1) || before.at(-1) || run.why.key[0];
}

// causeStretch returns the stretch of time that has some times, the violation, and the operations that it names.
function causeStretch(run, ...times) {
  const all = [...times, run.done.broken[0].at, ...run.contradicting().flatMap((o) => (o.outcome === "completed" ? [o.at, o.end] : [o.at]))];
  const [from, to] = [Math.min(...all), Math.max(...all)];
  const long = Math.max(to - from, 10e6);
  return { from: Math.max(0, from - 0.12 * long), span: 1.3 * long, held: true };
}

// drawWhy lists the key events. chosen is the one that the reader has gone to last.
function drawWhy(run, time, chosen, show) {
  $("reason").hidden = !run.done || !run.why;
  if ($("reason").hidden) return;
  const { key, broken, needs } = run.why;
  if (outdated($("why"), run.why)) {
    const [b] = run.done.broken;
    const paragraphs = (texts) => (texts || []).map((text) => html("p", {}, clipped(text, LIST.letters)));
    $("cause").hidden = key.length === 0;
    $("why").replaceChildren(
      html("ol", {}, ...key.map((e, i) => html("li", {}, html("button", { onclick: () => show(e), title: clipped(e.text, 400) },
        html("i", {}, String(i + 1)), html("time", {}, decimal(e.at, 3)), html("span", {}, ...subjectOf(run, e), clipped(e.text, 400)))))),
      ...paragraphs(broken),
      html("details", {}, html("summary", {}, "The checker's words, and what the failure needs"), ...paragraphs([b.detail]),
        html("ul", {}, ...(needs || []).slice(0, 30).map((need) => html("li", {}, need)))));
  }
  key.forEach((e, i) => $("why").firstChild.children[i].classList.toggle("current", chosen?.at === time ? e === (chosen.listed || chosen) : e.at === time));
}

// subjectOf returns the process that acts in a key event. Faults, and some judges, name it themselves.
function subjectOf(run, e) {
  return e.procs?.length && !e.text.startsWith(e.procs[0] + " ") && !run.struck.some((fault) => fault.number === e.number) ? [html("b", {}, e.procs.join(" ")), " "] : [];
}
