// The logs of all servers, one below the other. Entries with the same index are in the same column.
// Logs are long, so stretches in which nothing changes share one narrow column.
"use strict";

const LOGS = { head: 18, cell: 24, gap: 14, high: 20 };

// logOf returns the log in a state, or null.
function logOf(state) {
  const v = state?.values;
  if (asNumber(v?.last) === undefined) return null;
  const snapshot = asNumber(v.snapshot) ?? 0;
  return {
    first: asNumber(v.first) || snapshot + 1, last: v.last, snapshot, commit: asNumber(v.commit) ?? 0, durable: asNumber(v.durable) >= 0 ? v.durable : v.last,
    terms: asList(v.terms).filter(Number.isInteger), changes: asList(v.changes).filter(Number.isInteger), down: lookOf(state) === "is-down",
  };
}

// termAt returns the term of an entry, or 0. The terms of a log are pairs: from which index on, which term.
function termAt(terms, index) {
  let term = 0;
  for (let i = 0; i + 1 < terms.length && terms[i] <= index; i += 2) term = terms[i + 1];
  return term;
}

// logColumns returns the columns that fit into a width: { from, to, x, width }. The indexes at which
// something changes come first, and then their neighbours.
function logColumns(logs, width, cell) {
  const end = Math.max(0, ...logs.flatMap((log) => [log.last, log.snapshot]));
  const newestFirst = (of) => logs.flatMap(of).sort((a, b) => b - a);
  const wanted = [
    ...newestFirst((log) => log.last), ...newestFirst((log) => log.changes.slice(-2)), ...newestFirst((log) => log.snapshot), ...newestFirst((log) => log.commit),
    ...newestFirst((log) => log.terms.filter((_, i) => i % 2 === 0).slice(-4)), ...newestFirst((log) => [log.durable, log.first, ...log.changes.slice(-8)]),
    ...Array.from({ length: Math.ceil(width / cell) }, (_, i) => end - i),
  ];
  const chosen = new Set();
  const widthOf = () => [...chosen].reduce((sum, index) => sum + cell + (index > 1 && !chosen.has(index - 1) ? LOGS.gap : 0), 0);
  for (const index of new Set(wanted)) {
    if (index >= 1 && index <= end && chosen.add(index) && widthOf() > width) chosen.delete(index);
  }
  const columns = [];
  const add = (from, to, wide) => columns.push({ from, to, width: wide, x: columns.length ? columns.at(-1).x + columns.at(-1).width : 0 });
  for (const index of [...chosen].sort((a, b) => a - b)) {
    const next = (columns.at(-1)?.to ?? 0) + 1;
    if (next < index) add(next, index - 1, LOGS.gap);
    add(index, index, cell);
  }
  return columns;
}

// drawLogs draws logs into a picture, each in a row of some height. A server without a log is null.
function drawLogs(picture, logs, width, row) {
  const known = logs.filter(Boolean);
  const cell = Math.max(LOGS.cell, 6 * String(Math.max(0, ...known.map((log) => log.last))).length + 6);
  const columns = logColumns(known, width - 2, cell);
  const labels = columns.map((c) => svg("tspan", { x: c.x + c.width / 2, y: 12 }, c.width === cell ? String(c.from) : "\u2026"));
  picture.setAttribute("height", LOGS.head + row * logs.length);
  picture.replaceChildren(svg("text", { class: "index" }, ...labels), ...logs.map((log, i) =>
    svg("g", { class: log?.down ? "log down" : "log", transform: `translate(1 ${LOGS.head + i * row + (row - LOGS.high) / 2 - 1})` }, ...(log ? drawLog(log, columns, cell) : []))));
}

function drawLog(log, columns, cell) {
  if (log.last === 0 && log.snapshot === 0) return [svg("text", { y: 14, class: "empty" }, "empty log")];
  const [paths, texts] = [new Paths(), []];
  const box = (c) => `M${c.x} 0h${c.width - 2}v${LOGS.high}h${2 - c.width}z`;
  const compacted = columns.findLast((c) => c.to < log.first && c.to <= Math.max(log.snapshot, log.last));
  if (compacted) {
    const wide = compacted.x + compacted.width;
    paths.add("snapshot", box({ x: 0, width: wide }));
    const label = [`snapshot up to ${log.snapshot}`, `snapshot ${log.snapshot}`, "snapshot", "S"].find((text) => text.length * 6 < wide - 6) ?? "";
    texts.push(svg("tspan", { x: wide / 2 - 1, y: 14, class: "in-snapshot" }, label));
  }
  for (const c of columns) {
    if (c.to < log.first || c.from > log.last) continue;
    const term = termAt(log.terms, Math.min(c.to, log.last));
    paths.add(`entry ${termClass(term)}` + (c.from > log.durable ? " unsaved" : "") + (c.width === cell ? "" : " many"), box(c));
    if (c.width === cell && term) texts.push(svg("tspan", { x: c.x + cell / 2 - 1, y: 14, class: c.from > log.durable ? "" : "on-colour" }, String(term)));
    if (c.from <= log.commit) paths.add("committed", `M${c.x} ${LOGS.high + 3}h${c.width}`);
    if (c.to <= log.snapshot) paths.add("snapshot", `M${c.x - 2} 0h${c.width}v4h${-c.width}z`);
  }
  const changes = columns.filter((c) => log.changes.some((index) => c.from <= index && index <= c.to));
  const isSnapshot = (path) => path.classList.contains("snapshot"); // it covers the entries that it has, too
  return [...paths.elements().sort((a, b) => isSnapshot(a) - isSnapshot(b)), ...changes.map((c) => svg("path", { class: "change", d: `M${c.x + c.width - 4} -5l6 6l-6 6l-6 -6z` })), svg("text", { class: "terms" }, ...texts)];
}
