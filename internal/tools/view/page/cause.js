// "Why it broke": the key events of a violation, and the text of the command explain.
"use strict";

// causeStretch returns the stretch of time that has some times, the violation, and the operations that it names.
function causeStretch(run, ...times) {
  const all = [...times, run.done.broken[0].at, ...run.contradicting.flatMap((o) => (o.outcome === "completed" ? [o.at, o.end] : [o.at]))];
  const [from, to] = [Math.min(...all), Math.max(...all)];
  const long = Math.max(to - from, 10e6);
  return { from: Math.max(0, from - 0.12 * long), span: 1.3 * long, held: true };
}

// drawWhy lists the key events. chosen is the one that the reader has gone to last.
function drawWhy(run, time, chosen, show) {
  $("reason").hidden = !run.done || !run.why;
  if ($("reason").hidden) return;
  const { key, broken, sections } = run.why;
  if (outdated($("why"), run.why)) {
    const paragraphs = (texts) => (texts || []).map((text) => html("p", {}, clipped(text, LIST.letters)));
    $("cause").hidden = $("read").hidden = key.length === 0;
    $("why").replaceChildren(
      html("ol", {}, ...key.map((e, i) => html("li", {}, html("button", { onclick: () => show(e), title: clipped(e.text, 400) },
        html("i", {}, String(i + 1)), html("time", {}, decimal(e.at, 3)), html("span", {}, ...subjectOf(run, e), clipped(wordsOf(run, e), 400)))))),
      ...paragraphs(broken),
      ...(sections || []).map((section) => sectionOf(run, section)));
  }
  key.forEach((e, i) => $("why").firstChild.children[i].classList.toggle("current", chosen?.at === time ? e.number === chosen.number : e.at === time));
  if (outdated($("cause"), chosen, run.why) && !PHONE.matches) $("why").querySelector(".current")?.scrollIntoView({ block: "nearest" });
}

// sectionOf returns a section of the explanation. Its text is hidden until the reader opens the explanation.
function sectionOf(run, { head, text }) {
  const open = () => {
    showExplanation(true);
    section.scrollIntoView({ block: "start" });
  };
  const section = html("section", {}, html("h3", {}, html("button", { onclick: open }, head)), html("pre", {}, ...withTimes(run, text)));
  return section;
}

// withTimes returns the parts of a text, with a button for each time of the run.
function withTimes(run, text) {
  return text.split(/((?<![\w.:=])\d+\.\d{6}\b)/).map((part, i) => {
    const at = Math.round(Number(part) * 1e9);
    if (i % 2 === 0 || at > run.now) return part;
    // The text cuts off nanoseconds.
    const exact = () => Math.max(at, ...[run.moments, run.lines].map((rows) => newest(rows, at + 999)?.at ?? 0));
    return html("button", { onclick: () => jump(exact()) }, part);
  });
}

// showExplanation changes between the key events and the whole text, which needs a wider panel.
function showExplanation(whole) {
  $("reason").classList.toggle("whole", whole);
  $("read").textContent = whole ? "Key events" : "Explain";
  $("why").scrollTop = 0;
  if (whole) $("why").focus({ preventScroll: true }); // so that the keys scroll it
}

// wordsOf returns the text of a key event. That of the wrong response begins with its server.
function wordsOf(run, e) {
  const o = run.wrong;
  return o?.server && o.events.at(-1) === e.number ? `gets the wrong response from ${o.server}: ${nameOf(o)} ${inShort(o)}` : e.text;
}

// subjectOf returns the process that acts in a key event. Faults, and some judges, name it themselves.
function subjectOf(run, e) {
  return e.procs?.length && !e.text.startsWith(e.procs[0] + " ") && !run.struck.some((fault) => fault.number === e.number) ? [html("b", {}, e.procs.join(" ")), " "] : [];
}
