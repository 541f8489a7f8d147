// The address of the page names what it shows: the run, its changes, the moment and the selection. So a reload loses
// nothing, and the address is the link.
"use strict";

// These fields of a request name another run than that of the page itself. "case" is a compressed seed file.
const RUN_FIELDS = ["servers", "scenario", "seed", "case"];

// Browsers refuse a page that changes its address more often than once in so many milliseconds.
const ADDRESS_PAUSE = 350;

// addressOfView returns the address of what the page shows. The digest comes first, so that it exposes a link without its end.
function addressOfView() {
  const request = original.request === start.request ? {} : original.request;
  const fields = [
    ["digest", shown().done?.digest], ...RUN_FIELDS.map((name) => [name, request[name]]),
    ...changes.flatMap((c) => [["change", c.line], ["id", String(c.id)], ["words", c.text]]),
    ["at", (time / 1e9).toFixed(9)], ["zoom", $("span").value], ...Object.entries(namesOf(picked)),
  ];
  return location.href.replace(/#.*/, "") + "#" + new URLSearchParams(fields.filter(([, value]) => value));
}

// viewInAddress returns what the address asks for. Its time is NaN if the address names none.
async function viewInAddress() {
  const all = new URLSearchParams(location.hash.slice(1));
  const { digest, servers, scenario, seed, case: packed, at, zoom = "", ...names } = Object.fromEntries(all);
  let request = start.request;
  if (packed) request = { case: packed, file: await unpacked(packed, "deflate-raw"), name: "the link" };
  else if (servers || scenario) request = { servers: Number(servers ?? 0), scenario, seed };
  const changes = all.getAll("change").map((line, i) => ({ id: Number(all.getAll("id")[i] ?? i), line, text: all.getAll("words")[i] || line }));
  return { digest, request, changes, time: Math.round(Number(at) * 1e9), zoom, names };
}

// namesOf returns a selection as texts, with which Run.find finds it in any run.
function namesOf(picked) {
  return { server: picked?.server, client: picked?.client, operation: picked?.operation?.number, message: picked?.message?.key, sent: picked?.message?.sent };
}

let addressTimer = 0;

// writeAddress brings the address up to date: at once, or after the pause since its last change.
function writeAddress() {
  const isKnown = !linked && (original.done || moved);
  if (addressTimer || !isKnown || location.href === addressOfView()) return;
  history.replaceState(null, "", addressOfView());
  addressTimer = setTimeout(() => {
    addressTimer = 0;
    writeAddress();
  }, ADDRESS_PAUSE);
}

// unpacked returns the text that is compressed in a format, and then in base64.
async function unpacked(packed, format) {
  const binary = atob(packed.replace(/-/g, "+").replace(/_/g, "/"));
  const bytes = new Uint8Array(binary.length);
  for (let i = 0; i < binary.length; i++) bytes[i] = binary.charCodeAt(i);
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream(format))).text();
}
