// The header says how the shown run has ended. It is drawn only from that run, so a discarded run leaves nothing in it.
"use strict";

function drawHeader() {
  const run = shown();
  if (!outdated($("headline"), run, run.done, run.now, original.done, problem, doubt)) return;
  const d = run.done;
  const broken = d ? d.broken[0] : run.fails;
  const title = start.playground && run.request.servers ? `Raft, ${run.request.servers} servers` : original.done?.title ?? (run.request === start.request ? start.title : "");
  const isKept = run === changed && d?.verdict === "pass";
  setText($("harm"), clipped(broken?.harm ?? "", LIST.letters));
  setText($("title"), title + (run === changed ? ", changed" : ""));
  setText($("rule"), broken ? "\u2716 " + broken.signature : isKept ? "\u2714 No rule is broken" : "");
  if (broken?.promise) $("rule").title += "\n" + broken.promise;
  $("rule").className = isKept ? "kept" : "";
  setText($("verdict"), problem || (d ? verdictOf(run) : progressOf(run)));
  $("verdict").className = problem ? "bad" : "";
  setText($("notice"), noticesOf(run).filter(Boolean).join(" "));
  $("figures").textContent = d ? `digest ${d.digest}, ${d.steps} steps, ${seconds(d.end)} of virtual time` : "";
  document.body.dataset.digest = d?.digest ?? "";
  $("save").disabled = $("link").disabled = !d;
  $("broke").hidden = !d || !broken;
  $("election").hidden = !!d && run.elections.length === 0;
}

// setText gives an element a text, which the pointer shows in full. It hides an empty element.
function setText(element, text) {
  element.textContent = element.title = text;
  element.hidden = !text;
}

function progressOf(run) {
  if (plays) return "The page reads the record.";
  return `${run === changed ? "The changed case runs. " : ""}The simulator has come to ${seconds(run.now, 1)} of the run.`;
}

// noticesOf says why a run may not be what the reader expects. Some of its texts are empty.
function noticesOf(run) {
  const [d, own] = [run.done, run.request === start.request && original.done];
  return [
    doubt, own && start.difference,
    own && start.digest && start.digest !== own.digest &&
      `This page has another digest (${own.digest}) than the command line (${start.digest}): the program was built from other source code, or is not deterministic.`,
    d?.dropped && `The run is too long for its record, which leaves out ${d.dropped} events. It has all events from ${seconds(d.wholeFrom, 3)} to ${seconds(d.wholeUntil, 3)}.`,
  ];
}

function verdictOf(run) {
  const d = run.done;
  const [[b], [before]] = [d.broken, original.done?.broken ?? []];
  const sentence = (line) => line[0].toUpperCase() + line.slice(1) + ".";
  return [
    run === changed && (d.differs < 0 ? "The changes change nothing." : `The runs differ from ${seconds(d.differs)} on.`),
    b && before && !d.broken.some((one) => one.signature === before.signature) && `This run does not break ${before.signature}, but another rule.`,
    run.why?.stopped && stopOf(run.why),
    b ? violationOf(run, b) : d.verdict === "pass" ? ["No rule is broken.", ...(d.notJudged ?? []).map(sentence)].join(" ") : "Undecided: " + d.undecided,
  ].filter(Boolean).join(" ");
}

// stopOf says when the responses stopped, and for which operations if others still got theirs.
function stopOf({ stopped, unanswered }) {
  return unanswered ? `After ${seconds(stopped)}, no ${unanswered} got a response.` : `The responses stopped at ${seconds(stopped)}.`;
}

// violationOf says who has broken a rule, and how. If the headline says the same, it adds the rule.
function violationOf(run, { signature, harm, detail, promise, cause, proc, at }) {
  const wrong = run.wrong;
  const others = run.contradicting.filter((o) => o !== wrong).sort((a, b) => a.at - b.at).map((o) => `${nameOf(o)} ${briefly(o)}`).join("; ");
  const words = clipped(promise && harm.endsWith(detail) ? `${detail}. The rule: ${promise}` : detail, LIST.letters);
  const hasNoOrder = signature === "LIN/not-linearizable" && others !== "";
  if (!wrong) {
    const who = `${proc || "The run"} ${run.roles.get(proc) === "client" ? "shows a broken rule" : "broke a rule"} at ${seconds(at)}`;
    const servers = [...new Set(run.contradicting.map((o) => o.server).filter(Boolean))].sort(BY_NUMBER);
    const suspects = signature.startsWith("LIN/") && run.roles.get(proc) === "client" && servers.length ? `The checker names responses of ${servers.join(" and ")}. ` : "";
    return `${suspects}${cause ? cause + " " : ""}${who}${hasNoOrder ? ": no order of the operations explains " + others : words ? ": " + words : "."}`;
  }
  const who = wrong.server ? `${wrong.server} gave ${wrong.client}` : `${wrong.client} got`;
  return [`${who} a wrong response at ${seconds(at)}: ${briefly(wrong)}.`, hasNoOrder && `It contradicts ${others}.`, cause, !hasNoOrder && words].filter(Boolean).join(" ");
}

// headingOf returns the first line above one of two runs.
function headingOf(run) {
  const outcome = !run.done ? "" : run.done.broken.length ? ": the run breaks " + run.done.broken[0].signature : run.done.verdict === "pass" ? ": the run passes" : ": the run is undecided";
  return `${run === changed ? "Changed" : "As it was"}${outcome}.\n`;
}
