// What if: the buttons that change a case. Each change is a line of a seed file.
"use strict";

const LENGTHS = [["100ms", "100 ms"], ["300ms", "300 ms"], ["1s", "1 s"], ["3s", "3 s"]];
const LONGEST_DELAY = 60000; // milliseconds

class WhatIf {
  constructor(change) {
    this.change = change; // gets a line, and words for it
    this.length = "1s";
    this.delay = 50;
    this.typed = null; // { client, number, text }: what was typed for an operation
    this.mistake = ""; // what is wrong with the last change
  }

  // offer returns what can be done with what was picked.
  offer(picked, run, time) {
    const content = picked.message ? this.message(picked.message) : picked.client ? this.client(picked.client, run, time) : this.server(picked.server, run, time);
    return html("div", { class: "offer" }, ...content, this.mistake ? html("p", { class: "bad" }, this.mistake) : "");
  }

  message(m) {
    const delay = html("input", { type: "number", min: "1", max: LONGEST_DELAY, required: true, value: this.delay, "aria-label": "milliseconds", oninput: (e) => { this.delay = e.target.value; } });
    const delayIt = () => {
      if (delay.checkValidity()) this.change(`late ${m.key} = ${delay.valueAsNumber}ms`, `${words(m)} takes ${delay.valueAsNumber} ms longer`);
      else this.mistake = `The delay must be a whole number of milliseconds, from 1 to ${LONGEST_DELAY}.`;
      redraw();
    };
    return [
      html("button", { onclick: () => this.change(`lost ${m.key} = yes`, words(m) + " is lost") }, "Lose it"),
      html("button", { onclick: () => this.change(`doubled ${m.key} = 5ms`, words(m) + " arrives twice") }, "Deliver it twice"),
      html("button", { onclick: delayIt }, "Delay it"),
      html("label", {}, "by ", delay, " ms"),
    ];
  }

  server(name, run, time) {
    if (run.roles.get(name) !== "server") return [];
    if (run.done && time >= run.done.faultsEnd) {
      return [html("p", { class: "remark" }, `Faults end at ${seconds(run.done.faultsEnd, 3)}. Go back to disturb ${name}.`)];
    }
    // A disturbance needs a time after the start of the run.
    const at = `at ${Math.max(1, Math.round(time))}ns for ${this.length}`;
    const length = html("select", { "aria-label": "how long", onchange: (e) => { this.length = e.target.value; redraw(); } },
      ...LENGTHS.map(([value, text]) => html("option", { value, selected: value === this.length }, "for " + text)));
    const button = (text, line, happens) => html("button", { onclick: () => this.change(line, `${name} ${happens} at ${seconds(time)}`) }, text);
    return [
      button("Crash", `crash-at ${name} #? = ${at}`, "crashes"), button("Power off", `power-at ${name} #? = ${at}`, "loses power"),
      button("Pause", `pause ${name} #? = ${at}`, "is paused"), button("Cut off", `isolate ${name} #? = ${at} both`, "is cut off"), length,
    ];
  }

  // client offers another operation in place of the next one. It begins at this time, or after the
  // answer that the client waits for.
  client(name, run, time) {
    const next = nextOperation(run, name, time);
    if (!next) return [html("p", { class: "remark" }, "It begins no operation after this time that could be another one.")];
    const known = [...new Set([...run.operations.values()].flat().map((one) => one.what))].sort();
    if (!this.typed || this.typed.client !== name || this.typed.number !== next.number) this.typed = { client: name, number: next.number, text: next.text };
    const typed = this.typed;
    const idle = Math.round((time - freeSince(run, name, time)) / 1e6);
    const send = (e) => {
      e.preventDefault();
      typed.text = e.target.querySelector("input").value;
      const text = typed.text.trim().replace(/\s+/g, " ");
      if (text === "") {
        this.mistake = `Type an operation, like: ${next.text}`;
        redraw();
        return;
      }
      const pause = / after( |$)/.test(text) ? "" : ` after ${Math.max(1, idle)}ms`;
      this.change(`op ${name} t${next.number} = ${text}${pause}`, `${name} asks for ${text}` + (text === next.text ? " at another time" : `, not for ${next.text}`));
    };
    return [
      html("form", { onsubmit: send }, `${name} asks next for `,
        html("input", { value: typed.text, list: "operations", size: "12", "aria-label": "operation", autocapitalize: "none", autocomplete: "off", oninput: (e) => { typed.text = e.target.value; } }),
        " ", html("button", {}, "Ask")),
      html("datalist", { id: "operations" }, ...known.slice(0, 30).map((value) => html("option", { value }))),
      html("p", { class: "remark" }, `For example: ${known.slice(0, 6).join(", ")}.`)];
  }

  // disturbances lists what struck near a time, with buttons that delete it.
  disturbances(run, time) {
    const at = Math.max(0, lastAt(run.struck, time));
    const near = run.struck.slice(Math.max(0, at - 2), at + 4);
    if (!outdated($("struck"), ...near)) return;
    refill($("struck"), ...near.map((s) => html("li", { class: "bar" }, html("span", {}, `${seconds(s.at)}: ${s.text}`),
      html("button", { onclick: () => this.change(asText(s.values.line).replace(/ = .*/, " = calm"), `deleted at ${seconds(s.at)}: ${s.text}`), "aria-label": "delete: " + s.text }, "Delete"))));
    if (near.length === 0) $("struck").replaceChildren(html("li", {}, "none"));
  }

  // messages lists the messages that are under way, and then the nearest ones. Those that matter come first.
  messages(run, time, picked, pick) {
    const [reach, most] = [1e9, 12];
    const away = (m) => Math.max(0, m.sent - time, time - m.end + 1);
    const near = run.between(time - reach, time + reach).sort((a, b) => away(a) - away(b) || run.matters(b) - run.matters(a)).slice(0, most);
    if (!outdated($("underway"), picked, ...near)) return;
    refill($("underway"), ...(near.length ? near.map((m) => html("button", {
      onclick: () => pick({ message: m }, true), "aria-pressed": String(picked?.message === m), "data-name": m.key,
    }, `${decimal(m.sent, 3)} ${words(m)}`)) : ["no message"]));
  }
}

// drawChanges lists the changes of the reader, and the other faults that differ because the run takes another path.
function drawChanges() {
  const takeBack = (c) => {
    if (changes.length === 1 && byKeyboard) $("whatif").firstElementChild.focus(); // the panel goes away
    runChanges(changes.filter((other) => other !== c));
  };
  const list = (faults, words) => (faults.length === 0 ? "" : html("details", {}, html("summary", {}, `${words}: ${faults.length}`),
    html("ul", {}, ...faults.slice(0, FEW_FAULTS).map((s) => html("li", {}, `${seconds(s.at)}: ${s.text}`)))));
  refill($("changes"), html("h2", {}, "Changes"),
    ...changes.map((c) => html("p", { class: "bar" }, html(changed?.done?.replaced?.includes(c.id) ? "s" : "span", {}, c.text), html("button", { onclick: () => takeBack(c), "aria-label": "take back: " + c.text }, "Take back"))),
    ...(changed?.done ? [list(faultsOnlyIn(original, changed), "Other faults that the changed run lacks"), list(faultsOnlyIn(changed, original), "Other faults that only the changed run has")] : []));
  const newest = [...$("changes").querySelectorAll("p")].at(-1)?.getBoundingClientRect();
  if (newest) $("changes").scrollTop += newest.bottom - $("changes").getBoundingClientRect().bottom + 8;
}

// faultsOnlyIn returns the faults of a run that another run lacks, without the reader's own changes. Those of single messages come last.
function faultsOnlyIn(run, other) {
  const keyOf = (line) => asText(line).split(" = ")[0];
  const known = new Set(other.struck.map((s) => s.values.line));
  const own = new Set([...changes.map((c) => c.line), ...(run === changed ? run.done.overrides : [])].map(keyOf));
  return run.struck.filter((s) => !known.has(s.values.line) && !own.has(keyOf(s.values.line))).sort((a, b) => !!a.values.message - !!b.values.message);
}

// nextOperation returns the operation that a client begins next after a time, or null. Its number is
// the one that a line of the case has: "op c1 t3". Operations after the faults have no such lines.
function nextOperation(run, name, time) {
  const begun = run.operations.get(name) || [];
  const position = lastAt(begun, time) + 1;
  const next = begun[position];
  if (!next || !run.done || next.at >= run.done.faultsEnd) return null;
  const number = run.done.listedOnly ? [...(run.done.listed[name] || [])].sort((a, b) => a - b)[position] : position;
  return number === undefined ? null : { text: next.what, number };
}

// freeSince returns since when a client could have begun its next operation: since its last answer,
// or since it began the last one, if it does several at once.
function freeSince(run, name, time) {
  const last = run.operation(name, time);
  if (!last) return time;
  return run.operations.get(name).some((o) => o.row > 0 && o.at <= time) ? last.at : Math.min(last.end, time);
}
