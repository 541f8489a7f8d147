// The buttons, the keys, and the menu of other runs.
"use strict";

function step(direction) {
  const moments = shown().moments;
  const next = moments[direction > 0 ? lastAt(moments, time) + 1 : lastAt(moments, Math.ceil(time) - 1)];
  jump(next ? next.at : direction < 0 ? 0 : time);
}

function next(list) {
  const one = list.find((other) => other.at > time) || list[0];
  if (one) jump(one.at);
}

function play() {
  if (!playing && shown().done && time >= shown().now) time = 0;
  playing = !playing;
  redraw();
}

function showCause() {
  showExplanation(false);
  showKeyEvent({ ...shown().why.key[shown().why.cause] }); // a new choice, so that the list scrolls to it again
}

const ACTIONS = {
  play, back: () => step(-1), forward: () => step(1),
  election: () => next(shown().elections), fault: () => next(shown().faults),
  broke: () => showBroken(shown()), cause: showCause,
  read: () => showExplanation(!$("reason").classList.contains("whole")),
  more: () => $("other").showModal(), save, link,
};
for (const [id, action] of Object.entries(ACTIONS)) $(id).addEventListener("click", action);
$("slider").addEventListener("input", () => jump(($("slider").value / 1e6) * shown().now));
$("marks").addEventListener("click", (e) => jump(timeInOverview(shown(), e)));
$("span").addEventListener("change", () => { stretch = null; redraw(); });
$("latency").addEventListener("toggle", () => redraw());
$("whatif").addEventListener("toggle", () => {
  draw();
  if ($("whatif").open) $("whatif").scrollIntoView({ block: "nearest" });
});
$("jump").addEventListener("change", () => $("jump").value && jump(Number($("jump").value)));
// The second click of a double click would make a second change, or hit the button that has taken the place of the first.
for (const id of ["picked", "struck", "changes"]) $(id).addEventListener("click", (e) => e.detail > 1 && e.target.matches("button") && swallow(e), true);

function swallow(e) {
  e.preventDefault();
  e.stopPropagation();
}

const KEYS = { " ": "play", ArrowLeft: "back", ArrowRight: "forward", e: "election", f: "fault", b: "broke", c: "cause" };
document.addEventListener("keydown", (e) => {
  if ($("other").open) return;
  if (e.key === "Escape" && picked) leavePicked();
  if (e.ctrlKey || e.metaKey || e.altKey || /^(SELECT|INPUT|TEXTAREA)$/.test(e.target.tagName) && e.target.id !== "slider") return;
  if (e.key === " " && /^(BUTTON|SUMMARY)$/.test(e.target.tagName)) return; // it presses the button
  if ([" ", "Home", "End"].includes(e.key) && e.target.closest("#why, #picked, .list ol")) return; // it scrolls the text
  const action = KEYS[e.key] ?? KEYS[e.key.toLowerCase()];
  if (e.key === "Home" || e.key === "End") jump(e.key === "Home" ? 0 : shown().now);
  else if (!action || $(action).closest("[hidden]")) return;
  else ACTIONS[action]();
  e.preventDefault();
});

// buildJumps lists the moments that a reader may look for. Of a long group, it has those up to the violation.
function buildJumps(run) {
  const option = (one) => html("option", { value: one.at }, clipped(`${decimal(one.at, 3)} ${one.proc || ""} ${one.text}`, 90));
  const some = (list) => list.slice(Math.max(0, lastAt(list, run.done.broken[0]?.at ?? 0) - 180)).slice(0, 200);
  $("jump").replaceChildren(html("option", { value: "" }, PHONE.matches ? "jump" : "jump to \u2026"), ...(run.done ? run.places() : []).filter(([, list]) => list.length > 0)
    .map(([name, list]) => html("optgroup", { label: name }, ...some(list).map(option))));
}

function save() {
  const url = URL.createObjectURL(new Blob([shown().done.file], { type: "text/plain" }));
  const given = !changed && original.request === start.request && start.file; // the commands in that file have its name
  html("a", { href: url, download: given || shown().done.title.replace(/[^A-Za-z0-9]+/g, "-") + (changed ? "-changed" : "") + ".seed" }).click();
  URL.revokeObjectURL(url);
}

async function link() {
  const address = addressOfView();
  const copied = navigator.clipboard && await navigator.clipboard.writeText(address).then(() => true, () => false);
  $("linked").hidden = false;
  $("linked").replaceChildren(html("a", { href: address }, "This run, at this moment"), copied ? ": the link is copied." : ": copy this link.", " Its reader needs this page too.");
}

function buildMenu(menu) {
  const seed = html("input", { value: "1", size: "8", "aria-label": "seed" });
  const scenario = html("select", { "aria-label": "scenario" }, ...menu.scenarios.map((s) => html("option", { value: s.name, title: s.doc }, s.name)));
  const story = html("select", { "aria-label": "story" }, ...menu.stories.map((s) => html("option", { value: s.name }, s.name + ": " + s.doc.slice(0, 70))));
  const mistake = html("p", { class: "bad", role: "alert" });
  const show = async (request) => {
    mistake.textContent = (await simulator.call({ ...request, check: true })).error ?? "";
    if (mistake.textContent) return;
    $("other").close();
    open(request);
    scrollTo(0, 0);
  };
  $("menu").replaceChildren(html("h2", {}, "Run something else"),
    html("p", {}, "A calm cluster of ", ...[3, 5, 7].map((n) => html("button", { onclick: () => show({ servers: n }) }, n + " servers"))),
    html("p", { hidden: menu.stories.length === 0 }, "A story: ", story, " ",
      html("button", { id: "tell", onclick: () => show({ scenario: story.value, seed: "1" }) }, "Show")),
    html("p", {}, "A scenario: ", scenario, " seed ", seed, " ", html("button", { onclick: () => show({ scenario: scenario.value, seed: seed.value.trim() }) }, "Run")), mistake);
}
