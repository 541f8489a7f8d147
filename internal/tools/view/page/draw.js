// Helpers for text and SVG. Text is always set as text, never as markup.
"use strict";

const $ = (id) => document.getElementById(id);
const PHONE = matchMedia("(max-width: 900px)");
const [LOW_WINDOW, TALL_WINDOW] = [700, 850]; // heights in pixels
const FEW_SERVERS = 3; // their lanes and the plot of latency fit into a window that is not tall
const BY_NUMBER = new Intl.Collator("en", { numeric: true }).compare; // c2 before c10

const SVG = "http://www.w3.org/2000/svg";

// svg makes an SVG element with attributes and children.
function svg(name, attributes = {}, ...children) {
  return fill(document.createElementNS(SVG, name), attributes, children);
}

// html makes an HTML element.
function html(name, attributes = {}, ...children) {
  return fill(document.createElement(name), attributes, children);
}

function fill(element, attributes, children) {
  for (const [key, value] of Object.entries(attributes)) {
    if (key.startsWith("on")) element.addEventListener(key.slice(2), value);
    else if (value === true) element.setAttribute(key, "");
    else if (value !== false && value !== null && value !== undefined) element.setAttribute(key, value);
  }
  element.append(...children.filter((child) => child !== null && child !== undefined));
  return element;
}

// outdated says whether a place needs other content: it depends on other values than the last time.
function outdated(place, ...values) {
  const old = place.values;
  place.values = values;
  return !old || old.length !== values.length || values.some((value, i) => value !== old[i]);
}

// onPick calls pick with what was below the pointer when it went down: a message can be elsewhere when
// it goes up. A finger that scrolls the page picks nothing.
function onPick(element, find, pick) {
  let pressed = null;
  element.addEventListener("pointerdown", (e) => { pressed = find(e); });
  element.addEventListener("click", (e) => {
    const what = pressed || find(e);
    pressed = null;
    if (what) pick(what);
  });
}

let byKeyboard = false; // the last thing that the user did
addEventListener("keydown", () => { byKeyboard = true; }, true);
addEventListener("pointerdown", () => { byKeyboard = false; }, true);

// refill replaces the content of a place. For users of the keyboard, the control that had the focus
// keeps it: the new one with the same words gets it, or else the one in the same position.
function refill(place, ...children) {
  const controls = () => [...place.querySelectorAll("button:not(.close), input, select")];
  const words = (control) => control.getAttribute("aria-label") || control.textContent;
  const old = document.activeElement;
  if (place.contains(old)) place.focused = { words: words(old), position: controls().indexOf(old), caret: old.type === "text" ? old.selectionStart : null };
  else if (old !== document.body || !byKeyboard) place.focused = null;
  place.replaceChildren(...children);
  const [focused, all] = [place.focused, controls()];
  if (!byKeyboard || !focused || all.length === 0) return; // a later content can have the control again
  const again = all.find((control) => words(control) === focused.words) || all[Math.min(focused.position, all.length - 1)];
  again.focus({ preventScroll: true });
  if (focused.caret !== null && again.type === "text") again.setSelectionRange(focused.caret, focused.caret);
}

// onEnter returns the attributes of a part of a picture that the keyboard can pick. pick moves the focus to
// the first field or button. Without preventDefault, the browser gives the same Enter to that one, too.
function onEnter(pick, what) {
  const enter = (e) => {
    if (e.key !== "Enter") return;
    e.preventDefault();
    pick(what, true);
  };
  return { tabindex: "0", role: "button", "data-name": what.server || what.client, onkeydown: enter };
}

// seconds returns a time. Its unit never begins a new line.
function seconds(time, digits = 6) {
  return decimal(time, digits) + "\u00a0s";
}

// decimal returns the seconds of a time. It cuts off further digits, as the command line does.
function decimal(time, digits) {
  return (Math.floor(time / 10 ** (9 - digits)) / 10 ** digits).toFixed(digits);
}

// clipped returns the beginning of a long text.
function clipped(text, most) {
  return text.length > most ? text.slice(0, Math.max(0, most - 1)) + "\u2026" : text;
}

// axisTicks returns round times between two times, at least some pixels apart, with their labels.
function axisTicks(from, to, scale, apart) {
  const power = 10 ** Math.floor(Math.log10(apart / scale));
  const tick = power * [1, 2, 5, 10].find((n) => n * power * scale >= apart);
  const ticks = [];
  for (let at = Math.max(0, Math.ceil(from / tick) * tick); at <= to; at += tick) {
    ticks.push({ at, label: seconds(at, Math.min(9, Math.max(0, 9 - Math.floor(Math.log10(tick) + 1e-9)))) });
  }
  return ticks;
}

// legend returns the entries of a legend. Each one is a class or an element for its sample, and its meaning.
function legend(...entries) {
  return entries.filter(Boolean).map(([sample, text]) => html("span", {}, typeof sample === "string" ? html("i", { class: "sample " + sample }) : sample, text));
}

// TYPES are the types of Raft's messages: a letter for the picture, and words. Any other type has its name,
// and the first letter of it that no such type has yet.
const TYPES = new Map(Object.entries({
  "app": ["A", "append"], "app-resp": ["a", "response to an append"],
  "heartbeat": ["H", "heartbeat"], "heartbeat-resp": ["h", "response to a heartbeat"],
  "vote": ["V", "request for a vote"], "vote-resp": ["v", "response to a request for a vote"],
  "pre-vote": ["P", "request for a pre-vote"], "pre-vote-resp": ["p", "response to a request for a pre-vote"],
  "snap": ["S", "piece of a snapshot"], "snap-resp": ["s", "response to a piece of a snapshot"],
  "timeout-now": ["T", "request to start an election"],
  "read-index": ["R", "question for a read index"], "read-index-resp": ["r", "response to a question for a read index"],
  "request": ["?", "request of a client"], "reply": ["!", "reply to a client"],
  "forward": ["F", "forwarded request"], "beacon": ["B", "announcement of the leader"],
}));

const otherTypes = new Map();

function typeOf({ type }) {
  if (!TYPES.has(type) && !otherTypes.has(type)) {
    const taken = [...otherTypes.values()].map(([letter]) => letter);
    const letters = [...(type.toUpperCase().match(/[A-Z]/g) || []), ..."MNOQUWXYZ"];
    otherTypes.set(type, [letters.find((letter) => !taken.includes(letter)) || letters[0], type || "message"]);
  }
  return TYPES.get(type) || otherTypes.get(type);
}

function words(message) {
  return typeOf(message)[1] + " from " + message.from + " to " + message.to;
}

function isAnswer(message) {
  return /[a-z!]/.test(typeOf(message)[0]);
}

function isLost(message) {
  return message.fate !== "arrives" && message.fate !== "open";
}

// termClass is the colour of a term. The term is always written beside it.
function termClass(term) {
  return "term" + (Math.abs(term || 0) % 8);
}

// Paths gathers lines, and makes one element of all that look the same.
class Paths {
  constructor() {
    this.lines = new Map(); // by class
  }

  add(look, line) {
    if (!this.lines.has(look)) this.lines.set(look, []);
    this.lines.get(look).push(line);
  }

  elements() {
    return [...this.lines].map(([look, lines]) => svg("path", { class: look, d: lines.join("") }));
  }
}

// Signs gathers single letters, and makes one element of all that look the same.
class Signs {
  constructor() {
    this.signs = new Map(); // by class
  }

  add(look, sign, x, y) {
    if (!this.signs.has(look)) this.signs.set(look, [[], [], []]);
    const [signs, xs, ys] = this.signs.get(look);
    signs.push(sign);
    xs.push(round(x));
    ys.push(round(y));
  }

  // elements returns elements of a kind: "text", or "tspan" for parts of one.
  elements(kind) {
    return [...this.signs].map(([look, [signs, xs, ys]]) => svg(kind, { class: look, x: xs.join(" "), y: ys.join(" ") }, signs.join("")));
  }
}

// Labels places the texts of a picture so that they do not overlap. Those with a lower rank choose first. A text
// takes the first of its places that is free, and is left out if there is no such place.
class Labels {
  constructor(picture) {
    this.picture = picture;
    this.wanted = [];
    this.sizes = picture.sizes ||= new Map(); // by class: its font and its anchor
  }

  // add asks for a text. draw gets its place, and margin is the room that it needs around its letters.
  add(rank, look, text, places, draw, margin = 0) {
    this.wanted.push({ rank, look, text, places, draw, margin });
  }

  place() {
    const taken = [];
    for (const { look, text, places, draw, margin } of this.wanted.sort((a, b) => a.rank - b.rank)) {
      const { font, middle } = this.styleOf(look);
      RULER.font = font;
      const { width, actualBoundingBoxAscent: up, actualBoundingBoxDescent: down } = RULER.measureText(text);
      const boxAt = ([x, y]) => ({ left: x - (middle ? width / 2 : 0) - margin - 1, right: x + (middle ? width / 2 : width) + margin + 1, top: y - up - margin - 1, bottom: y + down + margin + 1 });
      const isFree = (box) => !taken.some((other) => other.left < box.right && box.left < other.right && other.top < box.bottom && box.top < other.bottom);
      const free = places.find((place) => isFree(boxAt(place)));
      if (!free) continue;
      taken.push(boxAt(free));
      draw(...free);
    }
  }

  styleOf(look) {
    if (!this.sizes.has(look)) {
      const sample = this.picture.appendChild(svg("text", { class: look }));
      const { fontWeight, fontSize, fontFamily, textAnchor } = getComputedStyle(sample);
      this.sizes.set(look, { font: `${fontWeight} ${fontSize} ${fontFamily}`, middle: textAnchor === "middle" });
      sample.remove();
    }
    return this.sizes.get(look);
  }
}

const RULER = document.createElement("canvas").getContext("2d");

// RANK is the order in which texts get their places.
const RANK = { violation: 0, badge: 1, life: 2, contradicts: 3, sign: 4, other: 5, letter: 6 };

function round(place) {
  return Math.round(place * 10) / 10;
}

// distance returns how far a point is from the line between two others.
function distance([x, y], [ax, ay], [bx, by]) {
  const [dx, dy] = [bx - ax, by - ay];
  const part = Math.min(1, Math.max(0, ((x - ax) * dx + (y - ay) * dy) / (dx * dx + dy * dy || 1)));
  return Math.hypot(x - ax - part * dx, y - ay - part * dy);
}
