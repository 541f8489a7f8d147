// The page: it asks the simulator for runs, and shows one of them, or two side by side. Without a simulator,
// it plays one record.
"use strict";

const start = JSON.parse($("start").textContent);
const plays = $("record").textContent !== "";

let original = new Run({}); // the run of the case
let changed = null; // the run of the changed case, or null
let changes = []; // { line, text }
let before = [[], null]; // changes and changed before the last change, in case it is a mistake
let time = 0;
let stretch = null; // of time in the diagrams: { from, span, held }
let picked = null; // { server }, { client, operation } or { message }
let keyEvent = null; // of the cause: the one that the reader has gone to last
let playing = false;
let panes = [];
let scheduled = false;
let simulator = null;

const whatIf = new WhatIf(addChange);
const [eventList, lineList] = [new List($("happens"), jump), new List($("printed"), jump)];
const latencyPlot = new LatencyPlot(pick, jump);
const sizes = new ResizeObserver(() => redraw());

// shown is the run whose events are listed.
const shown = () => changed || original;

function say(text, bad) {
  $("verdict").textContent = $("verdict").title = text;
  $("verdict").className = bad ? "bad" : "";
}

// nameRule names the harm and the broken rule beside the title. kept says that a changed run breaks none.
function nameRule(broken, kept = false) {
  $("harm").hidden = !broken;
  $("harm").textContent = $("harm").title = clipped(broken?.harm ?? "", LIST.letters);
  $("rule").hidden = !broken && !kept;
  $("rule").className = kept ? "kept" : "";
  $("rule").textContent = $("rule").title = broken ? "\u2716 " + broken.signature : kept ? "\u2714 No rule is broken" : "";
  if (broken?.promise) $("rule").title += "\n" + broken.promise;
}

// headingOf returns the first line above one of two runs.
function headingOf(run) {
  const outcome = !run.done ? "" : run.done.broken.length ? ": the run breaks a rule" : run.done.verdict === "pass" ? ": the run passes" : ": the run is undecided";
  return `${run === changed ? "Changed" : "As it was"}${outcome}.\n`;
}

// open makes the run of a request, and shows it alone.
function open(request, introduction) {
  original = new Run(request);
  original.fails = request === start.request && start.broken;
  [changed, changes, picked, time, stretch, playing] = [null, [], null, 0, null, false];
  $("newcomers").hidden = !introduction;
  if (typeof introduction === "string") $("newcomers").replaceChildren(...introduction.trim().split(/\n\n+/).map((text) => html("p", {}, text)));
  nameRule(original.fails);
  say(plays ? "The page reads the record." : "The simulator begins the run.");
  buildPanes();
  follow(original, "run", { ...request, fails: !!original.fails });
}

// follow asks for a run, and fills it with the answers.
function follow(run, topic, request) {
  simulator.ask(topic, request, (message) => {
    if (message.error) refuse(run, message.error);
    if (message.again) run.clear();
    if (message.part) {
      run.add(message.part);
      if (!plays) say(`The simulator has come to ${seconds(run.now, 1)} of the run.`);
    }
    if (message.why) run.explain(message.why);
    if (message.done) {
      run.finish(message.done);
      conclude(run);
      if (run === original) showFirst(run);
    }
    redraw();
  });
}

function refuse(run, error) {
  say(error, true);
  $("loading").firstChild.hidden = true;
  if (run !== changed) return;
  whatIf.mistake = error; // in what was typed: there it can be mended
  [changes, changed] = before;
  buildPanes();
}

// showFirst goes to the time that the page shows first: where the answers stopped, where the run broke, or its first election.
function showFirst(run) {
  if (run.why?.stopped) jump(run.why.stopped);
  else if (run.done.broken.length > 0) showBroken(run);
  else if (run.request.servers && run.commits.length > 2) goTo(run.commits[2].at);
  else goTo(run.elections[0]?.at ?? run.done.wholeFrom);
}

function showBroken(run) {
  jump(run.done.broken[0].at);
  if (run.contradicting().length > 0) stretch = causeStretch(run);
}

// showKeyEvent goes to an event of the cause, with the state of its server and the violation in the picture.
function showKeyEvent(e) {
  const run = shown();
  keyEvent = e;
  jump(e.at);
  $("span").value = "";
  stretch = causeStretch(run, e.at);
  const name = e.procs?.length === 1 ? e.procs[0] : "";
  const operation = run.operations.get(name)?.find((o) => o.events.includes(e.number));
  picked = operation ? { client: name, operation } : run.state(name, e.at) ? { server: name } : picked;
  if (PHONE.matches) $("panes").scrollIntoView();
}

function conclude(run) {
  const d = run.done;
  const [b] = d.broken;
  $("title").textContent = (start.playground && original.request.servers ? "Raft, " + original.request.servers + " servers" : d.title) + (run === changed ? ", changed" : "");
  $("figures").textContent = `digest ${d.digest}, ${d.steps} steps, ${seconds(d.end)} of virtual time`;
  document.body.dataset.digest = d.digest;
  $("save").disabled = $("link").disabled = false;
  $("linked").hidden = true;
  $("broke").hidden = !b;
  $("election").hidden = run.elections.length === 0;
  $("notice").hidden = !d.dropped;
  $("notice").textContent = `The run is too long for its record, which leaves out ${d.dropped} events. It has all events from ${seconds(d.wholeFrom, 3)} to ${seconds(d.wholeUntil, 3)}.`;
  nameRule(b, run === changed && d.verdict === "pass");
  const sentence = (line) => line[0].toUpperCase() + line.slice(1) + ".";
  const violation = b && clipped(violationInWords(run, b), LIST.letters);
  let text = b ? `${b.proc || "The run"} ${run.roles.get(b.proc) === "client" ? "shows a broken rule" : "broke a rule"} at ${seconds(b.at)}${violation ? ": " + violation : "."}`
    : d.verdict === "pass" ? ["No rule is broken.", ...(d.notJudged ?? []).map(sentence)].join(" ") : "Undecided: " + d.undecided;
  if (run.why?.stopped) text = `The responses stopped at ${seconds(run.why.stopped)}. ${text}`;
  if (b?.cause) text = `${b.cause} ${text}`;
  if (run === changed) {
    text = (d.differs < 0 ? "The changes change nothing. " : `The runs differ from ${seconds(d.differs)} on. `) + text;
    const news = before[1] ? d.new : d.differs; // what the last of several changes has changed
    if (news >= 0) jump(news - 1);
  }
  say(text);
  if (run === original && start.digest && run.request === start.request && start.digest !== d.digest) {
    say(`This page has another digest (${d.digest}) than the command line (${start.digest}): the program was built from other source code, or is not deterministic.`, true);
  }
}

// violationInWords says what has happened. If the headline says the same, it adds the rule.
function violationInWords(run, { signature, harm, detail, promise }) {
  const named = run.contradicting().sort((a, b) => a.at - b.at).map((o) => `${o.client} ${clipped(inShort(o), 60)}`);
  if (signature === "LIN/not-linearizable" && named.length > 0) return "no order of the operations explains " + named.join("; ");
  return promise && harm.endsWith(detail) ? `${detail}. The rule: ${promise}` : detail;
}

function addChange(line, text) {
  runChanges([...changes.filter((c) => c.line.includes("#?") || c.line.split(" = ")[0] !== line.split(" = ")[0]), { line, text }]);
}

function runChanges(wanted) {
  if (!changed || changed.done) before = [changes, changed];
  [changes, playing, whatIf.mistake] = [wanted, false, ""];
  changed = changes.length ? new Run(original.request) : null;
  if (changed) changed.roles = new Map(original.roles);
  buildPanes();
  if (!changed) {
    conclude(original);
    return;
  }
  $("newcomers").hidden = true;
  say("The changed case runs.");
  follow(changed, "change", { ...original.request, changes: changes.map((c) => c.line), compare: true, fails: original.done?.broken.length > 0 });
}

// buildPanes makes the pictures of each run: its servers, and its diagram below them.
function buildPanes() {
  panes = (changed ? [original, changed] : [original]).map((run) => ({ run, servers: new Servers(pick), diagram: new Diagram(pick, jump, run === shown()) }));
  $("panes").className = changed ? "two" : "";
  $("panes").replaceChildren(...panes.flatMap((p) => [p.servers.element, p.diagram.element]));
  sizes.disconnect();
  for (const element of [$("events"), $("lines"), ...panes.flatMap((p) => [p.servers.logs, p.diagram.room])]) sizes.observe(element);
  redraw();
}

// pick shows the details of a server, a client or a message. The keyboard goes to the first change of it.
function pick(what, byKeyboard) {
  [picked, playing, whatIf.mistake] = [what, false, ""];
  draw();
  if (byKeyboard) $("picked").querySelector(".offer :is(button, input, select)")?.focus();
}

// leavePicked lets go of what was picked. The keyboard returns to its server or client.
function leavePicked() {
  const name = picked?.server || picked?.client;
  picked = null;
  draw();
  [...$("panes").querySelectorAll("[data-name]")].find((element) => element.dataset.name === name)?.focus({ preventScroll: true });
}

function goTo(when) {
  time = Math.min(Math.max(0, when), Math.max(shown().now, 1));
  redraw();
}

// jump pauses at a time.
function jump(when) {
  playing = false;
  goTo(when);
}

function redraw() {
  if (scheduled) return;
  scheduled = true;
  requestAnimationFrame((now) => {
    scheduled = false;
    advance(now);
    draw();
    if (playing) redraw();
  });
}

let frame = 0; // time of the last frame, while playing
let listed = 0; // when the lists were last drawn

function advance(now) {
  if (!playing) {
    frame = 0;
    return;
  }
  const run = shown();
  const step = frame ? Math.min(now - frame, 100) : 0;
  frame = now;
  time += step * 1e6 * Number($("speed").value);
  // Nothing to see: go on to the next event.
  if (run.underWay(time).length === 0) {
    const next = run.moments[lastAt(run.moments, time) + 1];
    if (next && next.at > time + 20e6) time = next.at - 10e6;
  }
  if (time >= run.now) [time, playing] = [run.now, !run.done];
}

// moveStretch keeps the time in the diagrams. They stand still while it is well inside.
function moveStretch(width) {
  const part = stretch ? (time - stretch.from) / stretch.span : -1;
  if (playing ? part >= 0 && part <= 0.62 && !stretch.held : part > 0.05 && part < 0.95 && (stretch.held || stretch.width === width)) return;
  const lead = changed && !playing ? 0.3 : 0.62;
  const span = Number($("span").value) * 1e6 || (playing && stretch && !stretch.held ? stretch.span : 0);
  stretch = { ...(span ? { from: Math.max(0, time - lead * span), span } : fittingStretch(original, time, width, lead)), width: original.done && width };
}

function draw() {
  const run = shown();
  // A failure is not shown before its run is complete: the beginning looks calm.
  const waits = !original.done && (original.fails || original.now === 0);
  document.body.classList.toggle("waits", !!waits);
  [$("loading").hidden, $("panes").hidden] = [!waits, !!waits];
  if (waits) return;
  $("printed").hidden = run.lines.length === 0;
  latencyPlot.draw(run, time);
  const listsToo = !playing || frame - listed >= 150; // a list that changes with each frame cannot be read
  if (listsToo) drawSide(run);
  for (const part of [eventList, lineList, ...panes.flatMap((p) => [p.servers, p.diagram])]) part.measure();
  if (outdated($("marks"), run, run.version, innerWidth)) drawOverview(run);
  moveStretch(panes[0].diagram.width);
  for (const pane of panes) {
    pane.servers.draw(pane.run, time, picked, changed ? headingOf(pane.run) : "");
    pane.diagram.draw(pane.run, time, stretch, picked, playing);
  }
  $("play").textContent = playing ? "Pause" : "Play";
  $("clock").textContent = seconds(time);
  $("slider").value = Math.round((time / Math.max(1, run.now)) * 1e6);
  $("slider").setAttribute("aria-valuetext", seconds(time));
  if (!listsToo) return;
  listed = frame;
  eventList.draw(run, run.moments, time);
  lineList.draw(run, run.lines, time);
  eventList.follow();
  lineList.follow();
}

// drawSide draws the panels beside the pictures, apart from the list of events.
function drawSide(run) {
  $("picked").hidden = !picked;
  if (outdated($("picked"), picked, run, run.version, time, whatIf.mistake, whatIf.length, playing) && picked) {
    const [heading, ...details] = detailsOf(picked, run, time);
    const close = html("button", { class: "close", "aria-label": "close", title: "Escape", onclick: leavePicked }, "\u00d7");
    refill($("picked"), html("div", { class: "bar" }, html("h2", {}, heading), close), ...details, plays || playing ? "" : whatIf.offer(picked, run, time));
  }
  if ($("whatif").open && !playing) {
    whatIf.disturbances(run, time);
    whatIf.underWay(run, time, picked, pick);
  }
  $("changes").hidden = changes.length === 0;
  if (outdated($("changes"), changes)) {
    refill($("changes"), html("h2", {}, "Changes"), ...changes.map((c) => html("p", { class: "bar" }, html("span", {}, c.text),
      html("button", { onclick: () => runChanges(changes.filter((other) => other !== c)), "aria-label": "take back: " + c.text }, "Take back"))));
  }
  drawWhy(run, time, keyEvent, showKeyEvent);
  if (outdated($("jump"), run.done)) buildJumps(run);
}

async function openAddress() {
  const linked = await caseInAddress().catch(() => null);
  if (linked === null) open(start.request, "The link is corrupted: a part of it is missing. Copy the whole link. Here is the run of the page itself.");
  else open(linked ? { file: linked, name: "the link" } : start.request, start.playground && !linked);
  simulator.ask("menu", { menu: true }, (message) => { if (message.menu) buildMenu(message.menu); });
}

if (start.broken) document.title += " " + start.broken.signature;
if (typeof DecompressionStream === "undefined") {
  say("This page needs a newer browser: one from 2023 or later.", true);
} else if (plays) {
  simulator = new Player();
  $("whatif").hidden = $("link").hidden = true;
  $("more").textContent = "Keys";
  $("missing").hidden = !start.missing;
  $("missing").textContent = `No "what if?": ${start.missing}.`;
  open(start.request, false);
} else {
  simulator = new Simulator((problem) => say(problem, true));
  addEventListener("hashchange", openAddress);
  openAddress();
}
