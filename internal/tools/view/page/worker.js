// The page puts Go's wasm_exec.js before this file, and starts two workers with it. One gets the text
// of the simulator, and compiles it. The page ends it then, so that the browser takes back the memory
// that this needed. The other one gets the compiled program, and runs it.
"use strict";

// compile decodes the program: base64 of gzip.
async function compile(text) {
  const packed = atob(text);
  const bytes = new Uint8Array(packed.length);
  for (let i = 0; i < packed.length; i++) bytes[i] = packed.charCodeAt(i);
  const unpacked = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  self.postMessage(await WebAssembly.compile(join(new Uint8Array(await new Response(unpacked).arrayBuffer()))));
}

// join restores a module whose bytes split.go has reordered. It returns a plain module as it is.
function join(bytes) {
  const MAGIC = 0x0061736d;
  const OPCODES = [0x0c, 0x0d, 0x10, 0x41, 0x42];
  const header = new DataView(bytes.buffer);
  if (header.getUint32(0) === MAGIC) return bytes;
  const count = 3 + OPCODES.length;
  const starts = [4 * count];
  for (let i = 0; i < count; i++) starts.push(starts[i] + header.getUint32(4 * i, true));
  const [before, after] = [0, 1].map((i) => bytes.subarray(starts[i], starts[i + 1]));
  const module = new Uint8Array(bytes.length - starts[0]);
  const end = module.length - after.length;
  module.set(before);
  module.set(after, end);
  const next = starts.slice(2);
  const partAfter = Uint8Array.from({ length: 256 }, (_, opcode) => 1 + OPCODES.indexOf(opcode));
  for (let at = before.length, part = 0; at < end; at++) {
    const byte = bytes[next[part]++];
    module[at] = byte;
    if (part === 0) part = partAfter[byte];
    else if (byte < 0x80) part = 0;
  }
  return module;
}

async function run(program) {
  const go = new Go();
  const instance = await WebAssembly.instantiate(program, go.importObject);
  self.onmessage = (request) => self.simrunAsk(request.data);
  await go.run(instance);
  throw new Error("the simulator has ended");
}

self.onmessage = (first) => {
  (typeof first.data === "string" ? compile : run)(first.data).catch((problem) => self.postMessage(JSON.stringify({ fatal: String(problem) })));
};
