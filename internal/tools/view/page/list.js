// A List shows the rows around the current time, and can be searched: events, or lines of program logs.
"use strict";

// A list has elements for so many rows before the current one, and after it. It shows so many letters of a row.
const LIST = { around: 20, letters: 2000 };

class List {
  constructor(section, jump) {
    this.jump = jump;
    [this.rows, this.search, this.count] = ["ol", "input", "output"].map((name) => section.querySelector(name));
    this.shift = 0; // the reader has gone so many rows away from the current one
    this.search.addEventListener("input", redraw);
    // Enter goes to the next row that is found, and with Shift to the one before.
    this.search.addEventListener("keydown", (e) => {
      if (e.key !== "Enter" || !this.found) return;
      const row = e.shiftKey ? this.found[lastAt(this.found, this.time - 1)] || this.found.at(-1) : this.found[lastAt(this.found, this.time) + 1] || this.found[0];
      if (row) jump(row.at);
    });
  }

  // draw shows the rows { at, proc, text } of a run.
  draw(run, all, time) {
    const wanted = this.search.value.toLowerCase().split(/\s+/).filter(Boolean);
    if (outdated(this.search, run, run.version, this.search.value)) {
      const has = (text) => wanted.every((word) => text.includes(word));
      this.found = wanted.length ? all.filter((row) => has(`${row.proc} ${row.text}`.toLowerCase())) : all;
      this.count.textContent = wanted.length ? `${this.found.length} of ${all.length}` : "";
    }
    if (time !== this.time) this.shift = 0;
    this.time = time;
    const found = this.found;
    const last = lastAt(found, time);
    // All rows of this very time are current, or else the last one before it.
    const first = last >= 0 && found[last].at === time ? lastAt(found, time - 1) + 1 : last;
    if (!outdated(this.rows, found, run.version, first, last, this.shift, this.height)) return;
    const middle = Math.min(Math.max(0, Math.max(first, last - LIST.around + 5) + this.shift), found.length - 1);
    const [from, to] = [Math.max(0, middle - LIST.around), Math.min(found.length, middle + LIST.around + 1)];
    const more = (count, text, rows) => (count > 0 ? html("li", { class: "more" }, html("button", { onclick: () => { this.shift += rows; redraw(); } }, `${count} ${text}`)) : "");
    const rows = found.slice(from, to).map((row, i) => html("li", {
      class: [row.look, from + i > last ? "later" : from + i >= first ? "current" : "", row.marked ? "marked" : ""].join(" "),
      "aria-current": from + i === first && "true", onclick: () => { if (getSelection().isCollapsed) this.jump(row.at); },
    }, html("time", {}, decimal(row.at, 6)), html("b", {}, row.look === "fault" ? "\u25bc" : row.proc), html("span", {}, ...highlighted(row.text, wanted))));
    this.rows.replaceChildren(more(from, "earlier", -LIST.around), ...rows, more(found.length - to, "later", LIST.around), found.length ? "" : html("li", { class: "more" }, "nothing"));
    this.middle = rows[middle - from];
  }

  // measure notes the room that the list has.
  measure() {
    this.height = this.rows.clientHeight;
  }

  // follow scrolls to the current row, if the list is new. The browser must lay out the page for that.
  follow() {
    if (this.middle) this.rows.scrollTop = this.middle.offsetTop - Math.max(0, this.rows.clientHeight - this.middle.offsetHeight) * 0.4;
    this.middle = null;
  }
}

// highlighted returns a text with marks around some words. Of a very long text, it returns the part
// around the first one.
function highlighted(whole, wanted) {
  const begin = whole.length > LIST.letters && wanted.length ? Math.max(0, whole.toLowerCase().indexOf(wanted.at(-1)) - 40) : 0;
  const text = (begin ? "\u2026" : "") + clipped(whole.slice(begin), LIST.letters);
  if (wanted.length === 0) return [text];
  const pattern = new RegExp(`(${wanted.map((word) => word.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")).join("|")})`, "i");
  return text.split(pattern).map((part, i) => (i % 2 ? html("mark", {}, part) : part));
}
