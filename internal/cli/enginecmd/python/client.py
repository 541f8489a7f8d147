"""This client does the operations that the simulator chooses. simclient.py has the rules."""

import json
import socket

import simclient


def get(op: simclient.Op) -> str:
    return ask(op, f"get {op.key} -")


def put(op: simclient.Op) -> None:
    ask(op, f"put {op.key} {op.value}")


def ask(op: simclient.Op, request: str) -> str:
    """Ask the sample server. For your own server, CHANGE this to calls of its driver."""
    with simclient.no_effect(OSError):  # after any later error, a put may have taken effect
        connection = socket.create_connection((op.server, 7000), op.remaining())
    with connection, connection.makefile() as responses:
        connection.settimeout(op.remaining())
        connection.sendall(f"{request} end\n".encode())
        line = responses.readline()
    if not line.endswith("\n"):
        raise simclient.Unknown("the server has closed the connection")
    return str(json.loads(line))


simclient.run({"get": get, "put": put}, unknown=(OSError,))
