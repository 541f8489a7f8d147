// The ring shows the network between the servers at one time: the messages under way, and cut links.
"use strict";

const RING = { size: 200, node: 15, most: 12 };

class Ring {
  constructor(pick) {
    this.still = svg("g");
    this.messages = svg("g");
    this.element = svg("svg", { class: "ring", viewBox: `0 0 ${RING.size} ${RING.size}`, "aria-hidden": "true" }, this.messages, this.still);
    onPick(this.element, (e) => e.target.closest(".message, .node")?.picks, pick);
  }

  draw(run, time, picked) {
    const names = run.named("server");
    const [middle, radius] = [RING.size / 2, RING.size / 2 - RING.node - 3];
    const places = new Map(names.map((name, i) => {
      const angle = (2 * Math.PI * i) / names.length;
      return [name, [round(middle + radius * Math.sin(angle)), round(middle - radius * Math.cos(angle))]];
    }));
    const looks = names.map((name) => lookOf(run.state(name, time)));
    if (outdated(this.still, ...names, ...looks, ...names.map((name) => run.cuts(name, time).at))) {
      this.still.replaceChildren(...this.links(run, time, places), ...names.map((name, i) => {
        const [x, y] = places.get(name);
        return Object.assign(svg("g", { class: "node " + looks[i] }, svg("circle", { cx: x, cy: y, r: RING.node }), svg("text", { x, y: y + 4 }, clipped(name, 4))), { picks: { server: name } });
      }));
    }
    const underWay = run.underWay(time).filter((m) => places.has(m.from) && places.has(m.to)).sort((a, b) => run.matters(b) - run.matters(a));
    this.messages.replaceChildren(...underWay.slice(0, RING.most).map((m) => this.message(m, time, places, picked?.message === m)));
  }

  // links draws a line between each two servers. A link that is cut in one direction has its cross near
  // the server that hears nothing.
  links(run, time, places) {
    const paths = new Paths();
    for (const [a, [ax, ay]] of places) {
      for (const [b, [bx, by]] of places) {
        if (a >= b) continue;
        const [there, back] = [run.cuts(a, time).to.includes(b), run.cuts(a, time).from.includes(b)];
        const at = there && back ? 0.5 : there ? 0.7 : 0.3;
        paths.add(there || back ? "link cut" : "link", `M${ax} ${ay}L${bx} ${by}`);
        if (there || back) paths.add("cross", `M${ax + (bx - ax) * at - 4} ${ay + (by - ay) * at - 4}l8 8m-8 0l8 -8`);
      }
    }
    return paths.elements();
  }

  message(m, time, places, isPicked) {
    const [[ax, ay], [bx, by]] = [places.get(m.from), places.get(m.to)];
    const length = Math.hypot(bx - ax, by - ay) || 1;
    const part = (time - m.sent) / Math.max(1, m.end - m.sent);
    const margin = Math.min(0.45, (RING.node + 7) / length);
    const at = margin + (1 - 2 * margin) * (m.arrives < 0 ? Math.min(part, 0.5) : part);
    // Messages in the two directions keep to their own side of the link.
    const [x, y] = [ax + (bx - ax) * at - ((by - ay) / length) * 6, ay + (by - ay) * at + ((bx - ax) / length) * 6];
    const look = ["message", isAnswer(m) ? "answer" : "", isLost(m) && part > 0.5 ? "lost" : "", isPicked ? "picked" : ""].join(" ");
    return Object.assign(svg("g", { class: look, transform: `translate(${round(x)} ${round(y)})` },
      svg("title", {}, words(m)), svg("circle", { r: 7 }), svg("text", { y: 3.5 }, typeOf(m)[0])), { picks: { message: m } });
  }
}

// lookOf returns the class of a server in all pictures.
function lookOf(state) {
  if (!state) return "is-up";
  return state.status === "paused" ? "is-paused" : state.leads ? "is-leader" : state.status === "up" ? "is-up" : "is-down";
}
