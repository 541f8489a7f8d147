// The page: it asks the simulator for runs, and shows one of them, or two side by side. Without a simulator,
// it plays one record.
"use strict";

const start = JSON.parse($("start").textContent);
const plays = $("record").textContent !== "";

const INTRODUCTION = `This is a real Raft cluster in virtual time. Press Play, and watch clients write.
Then click the leader and crash it, or click a client and type its next operation.`;

let original = Object.assign(new Run(start.request), { fails: start.broken }); // the run of the case
let changed = null; // the run of the changed case, or null
let changes = []; // { id, line, text }: see Change of the simulator
let before = [[], null]; // changes and changed before the last change, in case it is a mistake
let time = 0;
let stretch = null; // of time in the diagrams: { from, span, held }
let picked = null; // { server }, { client, operation } or { message }
let keyEvent = null; // of the cause: the one that the reader has gone to last
let playing = false;
let moved = false; // the reader has chosen a time since the shown run began
let linked = null; // what the address asks for, until the shown run is complete
let problem = ""; // replaces the verdict: why there is no run
let doubt = ""; // why the page does not show what the reader or the address has asked for
let panes = [];
let scheduled = false;
let simulator = null;
let stories = [];

const whatIf = new WhatIf(addChange);
const [eventList, lineList] = [new List($("happens"), jump), new List($("printed"), jump)];
const latencyPlot = new LatencyPlot(pick, jump);
const sizes = new ResizeObserver(() => redraw());

// shown is the run whose events are listed.
const shown = () => changed || original;

function complain(text) {
  problem = text;
  $("loading").firstChild.hidden = true;
  redraw();
}

// open makes the run of a request, and shows it alone.
function open(request) {
  original = new Run(request);
  original.fails = request === start.request && start.broken;
  [changed, changes, picked, keyEvent, time, stretch] = [null, [], null, null, 0, null];
  [playing, moved, linked, problem, doubt] = [false, false, null, "", ""];
  const story = stories.find((s) => s.name === request.scenario)?.text;
  $("newcomers").hidden = !story && !(start.playground && request === start.request);
  $("newcomers").replaceChildren(...(story || INTRODUCTION).trim().split(/\n\n+/).map((text) => html("p", {}, text)));
  buildPanes();
  follow(original, "run", { ...request, fails: !!original.fails });
}

// follow asks for a run, and fills it with the answers, until the page discards that run.
function follow(run, topic, request) {
  run.id = simulator.ask(topic, request, (message) => {
    if (run !== original && run !== changed) return;
    if (message.error) refuse(run, message.error);
    if (message.again) run.clear();
    if (message.part) run.add(message.part);
    if (message.why) run.explain(message.why);
    if (message.done) run.finish(message.done);
    if (message.done && run === shown()) conclude(run);
    redraw();
  });
}

// refuse says why a case cannot run. After a change, the page goes back to the run before it.
function refuse(run, error) {
  if (run !== changed) {
    complain(error);
    return;
  }
  doubt = "The changed case cannot run: " + error;
  whatIf.mistake = error; // in what was typed: there it can be corrected
  [changes, changed] = before;
  buildPanes();
  if (linked && shown().done) conclude(shown());
}

// conclude chooses the time and the selection when the shown run is complete. It keeps a time that the reader has chosen.
function conclude(run) {
  const news = before[1] ? run.done.new : run.done.differs; // what the last of several changes has changed
  const isCrowded = run.named("server").length > FEW_SERVERS && innerHeight < TALL_WINDOW && !PHONE.matches;
  if (run === original && isCrowded) $("latency").open = false;
  if (!moved && !playing) {
    if (run === original || linked) showFirst(run);
    else if (news >= 0) jump(news);
    if (linked?.time >= 0) jump(linked.time);
  }
  picked = run.find(picked ? namesOf(picked) : linked?.names ?? {});
  if (linked?.digest && linked.digest !== run.done.digest) {
    doubt ||= `This is not the run of the link, which has the digest ${linked.digest}. The page was written anew, or a part of the link is missing.`;
  }
  linked = null;
}

// showFirst goes to the time that the page shows first: where the answers stopped, where the run broke, or its first election.
// A calm cluster opens when it serves its clients.
function showFirst(run) {
  const served = run.request.servers && run.commits.find((c) => c.at > run.firstResponse());
  if (run.why?.stopped) jump(run.why.stopped);
  else if (run.done.broken.length > 0) showBroken(run);
  else jump((served || run.elections[0])?.at ?? run.done.wholeFrom);
}

function showBroken(run) {
  jump(run.done.broken[0].at);
  stretch = run.contradicting.length > 0 && !$("span").value ? causeStretch(run) : null;
}

// showKeyEvent goes to an event of the cause, with the state of its server and the violation in the picture.
function showKeyEvent(e) {
  const run = shown();
  keyEvent = e;
  jump(e.at);
  stretch = $("span").value ? null : causeStretch(run, e.at);
  const name = e.procs?.length === 1 ? e.procs[0] : "";
  const operation = run.operations.get(name)?.find((o) => o.events.includes(e.number));
  picked = operation ? { client: name, operation } : run.state(name, e.at) ? { server: name } : picked;
  if (PHONE.matches) $("panes").scrollIntoView();
}

// addChange takes an id above all others. So a deletion, which follows its fault, never means a later fault.
function addChange(line, text) {
  runChanges([...changes, { id: Math.max(-1, ...changes.map((c) => c.id)) + 1, line, text }]);
}

function runChanges(wanted) {
  if (!changed || changed.done) before = [changes, changed];
  [changes, keyEvent, whatIf.mistake] = [wanted, null, ""];
  [playing, moved, linked, problem, doubt] = [false, false, null, "", ""];
  changed = changes.length ? new Run(original.request) : null;
  buildPanes();
  if (!changed) {
    picked = original.find(namesOf(picked));
    goTo(time);
    return;
  }
  changed.roles = new Map(original.roles);
  $("newcomers").hidden = true;
  const fails = !!original.fails || original.done?.broken.length > 0;
  follow(changed, "change", { ...original.request, changes, first: original.id, last: before[1]?.id, fails });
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
  $("picked").parentElement.scrollTop = 0;
  if (byKeyboard) ($("picked").querySelector(".offer :is(button, input, select)") ?? $("picked").querySelector(".close")).focus();
}

// leavePicked lets go of what was picked. If the keyboard was in its details, it returns to that server, client or message.
function leavePicked() {
  const name = picked?.server || picked?.client || picked?.message.key;
  const hadFocus = $("picked").contains(document.activeElement);
  picked = null;
  draw();
  const origin = [...document.querySelectorAll("[data-name]")].find((element) => element.dataset.name === name && element.checkVisibility());
  if (hadFocus) (origin ?? $("whatif").firstElementChild).focus({ preventScroll: true });
}

function goTo(when) {
  time = Math.min(Math.max(0, when), Math.max(shown().now, 1));
  moved = true;
  redraw();
}

// jump pauses at a time.
function jump(when) {
  playing = false;
  goTo(when);
}

function redraw() {
  drawHeader(); // at once, because its buttons must fit the shown run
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
  drawHeader();
  writeAddress();
  $("linked").hidden ||= $("linked").firstChild.href !== addressOfView();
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
    if (!plays) whatIf.disturbances(run, time);
    whatIf.messages(run, time, picked, pick);
  }
  $("changes").hidden = changes.length === 0;
  if (outdated($("changes"), changes, run.done)) drawChanges();
  drawWhy(run, time, keyEvent, showKeyEvent);
  if (outdated($("jump"), run.done, PHONE.matches)) buildJumps(run);
  if (Number($("jump").value) !== time) $("jump").selectedIndex = 0; // until then, the keys go on from the chosen entry
}

// openAddress shows what the address asks for, or else the run of the page itself.
async function openAddress() {
  const view = await viewInAddress().catch(() => null);
  const mistake = !view ? "a part of it is missing" : view.request !== start.request && (await simulator.call({ ...view.request, check: true })).error;
  open(mistake ? start.request : view.request);
  if (mistake) {
    doubt = `The link is corrupted: ${mistake}. Copy the whole link. Here is the run of the page itself.`;
    return;
  }
  $("span").selectedIndex = Math.max(0, [...$("span").options].findIndex((option) => option.value === view.zoom));
  if (view.changes.length > 0 && !plays) runChanges(view.changes);
  linked = view;
}

async function begin() {
  simulator = plays ? new Player() : new Simulator(complain);
  redraw();
  if (!plays) {
    const { menu } = await simulator.call({ menu: true });
    stories = menu.stories;
    buildMenu(menu);
  }
  addEventListener("hashchange", openAddress);
  openAddress();
}

if (start.broken) document.title += " " + start.broken.signature;
$("latency").open = PHONE.matches || innerHeight >= (start.broken ? TALL_WINDOW : LOW_WINDOW); // the diagram needs the room first
if (plays) {
  $("whatif").firstElementChild.textContent = "Messages";
  for (const element of $("whatif").querySelectorAll(".changing")) element.hidden = true;
  $("more").textContent = "Keys";
  $("missing").hidden = !start.missing;
  $("missing").textContent = `No "what if?": ${start.missing}.`;
}
if (typeof DecompressionStream === "undefined") complain("This page needs a newer browser: one from 2023 or later.");
else begin();
