// The Simulator is the worker that makes the runs. A page without one has a Player.
"use strict";

class Simulator {
  constructor(failed) {
    this.waiting = new Map(); // by the number of a request
    this.last = 0;
    const text = (id) => document.getElementById(id).textContent;
    const source = URL.createObjectURL(new Blob([text("worker")], { type: "text/javascript" }));
    const begin = (told) => {
      const worker = new Worker(source);
      worker.onerror = (e) => failed("The simulator cannot start: " + (e.message || "this browser does not allow workers here"));
      worker.onmessage = (e) => {
        const message = typeof e.data === "string" ? JSON.parse(e.data) : e.data;
        if (message.fatal) failed("The simulator has stopped: " + message.fatal);
        else told(message);
      };
      return worker;
    };
    this.ready = new Promise((resolve) => {
      this.worker = begin((message) => {
        if (message.ready) resolve();
        else if (this.waiting.has(message.id)) this.waiting.get(message.id)(message);
      });
    });
    const compiler = begin((program) => {
      this.worker.postMessage(program);
      compiler.terminate();
    });
    compiler.postMessage(text("simulator").trim());
  }

  // ask sends a request, and returns its ID. answer gets each message about it. Later requests end the interest in
  // earlier ones with the same topic.
  ask(topic, request, answer) {
    const id = ++this.last;
    for (const [old, handler] of this.waiting) if (handler.topic === topic) this.waiting.delete(old);
    const handler = (message) => answer(message);
    handler.topic = topic;
    this.waiting.set(id, handler);
    this.ready.then(() => this.worker.postMessage(JSON.stringify({ ...request, id })));
    return id;
  }

  // call is ask for a request with one answer.
  call(request) {
    return new Promise((resolve) => this.ask("call", request, resolve));
  }
}

// The Player answers as the Simulator does, from the record in the page: base64 of gzip, a message in each line.
class Player {
  async ask(topic, request, answer) {
    try {
      const text = await unpacked($("record").textContent, "gzip");
      for (const line of text.split("\n")) if (line) answer(JSON.parse(line));
    } catch (problem) {
      answer({ error: "The page cannot play its record: " + problem.message });
    }
  }

  call() {
    return { error: "it names a run that this page does not have" };
  }
}
