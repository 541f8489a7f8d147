"""This client does the operations that the simulator chooses. simclient.py has the rules."""

import http.client
import json

import simclient

receipts: dict[str, str] = {}  # by message


def enqueue(op: simclient.Op) -> None:
    ask(op, "POST", f"/queues/{op.key}", op.value)


def take(op: simclient.Op) -> list[str]:
    response = ask(op, "POST", f"/queues/{op.key}/take")
    if response is None:
        return []
    message = json.loads(response)
    receipts[message["body"]] = message["id"]
    return [message["body"]]


def ack(op: simclient.Op) -> bool:
    return ask(op, "DELETE", f"/queues/{op.key}/{receipts.pop(op.value)}") is not None


def ask(op: simclient.Op, method: str, path: str, body: str = "") -> "bytes | None":
    """Return None for an empty queue, or a refused ack. CHANGE this to calls of your driver."""
    connection = http.client.HTTPConnection(op.server, 8000, timeout=op.remaining())
    try:
        with simclient.no_effect(OSError):  # after any later error, it may have taken effect
            connection.connect()
        connection.request(method, path, body)
        response = connection.getresponse()
        if response.status == http.HTTPStatus.NOT_FOUND and op.name != "enqueue":
            return None
        if response.status >= http.HTTPStatus.MULTIPLE_CHOICES:
            raise simclient.Unknown(f"{response.status} {response.reason}")
        return response.read()
    finally:
        connection.close()


simclient.run(
    {"enqueue": enqueue, "take": take, "ack": ack}, unknown=(OSError, http.client.HTTPException)
)
