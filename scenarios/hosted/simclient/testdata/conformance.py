"""The client of conformance.txt. Its device is the standard input and output."""

import os
import sys

import simclient


class Pipes(simclient._Device):
    def exchange(self, line: bytes) -> bytes:
        os.write(sys.stdout.fileno(), line)
        return sys.stdin.buffer.readline() or os._exit(0)


def echo(op: simclient.Op) -> object:
    return [op.client, op.number, op.name, op.server, op.key, op.value, op.old, op.final]


def fail(error: Exception) -> None:
    raise error


def choose(op: simclient.Op) -> int:
    op.describe("get k0")
    return op.choose("limit", 1000000)


def edges(op: simclient.Op) -> object:
    op.involves("index", 1)
    op.involves("index", 2)
    return {w.encode(): [op.size(w, 1000), op.near(w, "index") or 0] for w in "abcdefgh"}


def extras(op: simclient.Op) -> object:
    op.responded_by(simclient.servers()[1])
    op.position(2**64 - 1)
    op.current_position(9)
    simclient.check(True, "holds")
    simclient.check(False, "fails", "term 3")
    simclient.milestone("here")
    simclient.send("retire", Name="n2")
    return op.inputs()["Steps"]


def watch(op: simclient.Op) -> None:
    stream = simclient.Watch(op, one_key=True)
    if stream.start == 1:
        stream.end("gone", compacted=True)
        return
    stream.keeps_alive()
    stream.progress(stream.start - 1)
    stream.event(op.key, "v", stream.start)


simclient._device = Pipes()
simclient.run(
    {
        "echo": echo,
        "bytes": lambda _: [b"a\n", b"\xff"],
        "nothing": lambda _: None,
        "refuse": lambda _: fail(simclient.NoEffect("refused")),
        "lose": lambda _: fail(EOFError("lost")),
        "try": lambda _: fail(simclient.Unknown("lost", [7])),
        "choose": choose,
        "edges": edges,
        "extras": extras,
        "watch": watch,
    },
    unknown=(EOFError,),
    judge=lambda history: [simclient.Broken(r["Name"], "wrong", r) for r in history],
)
