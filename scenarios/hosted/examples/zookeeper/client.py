"""A client for ZooKeeper with the driver kazoo. It uses keys as client/keys.go does."""

import contextlib
import threading
from collections.abc import Iterator

import simclient
from kazoo.client import KazooClient
from kazoo.exceptions import BadVersionError, KazooException, NodeExistsError, NoNodeError
from kazoo.handlers.threading import KazooTimeoutError

ERRORS = (KazooException, KazooTimeoutError)
SESSION_SECONDS = 1.0

sessions: dict[str, KazooClient] = {}  # by server


def get(op: simclient.Op) -> bytes:
    with simclient.no_effect(*ERRORS), session(op) as zk:
        try:
            value, _ = read(zk, op)
        except NoNodeError:
            return b""
        return value


def put(op: simclient.Op) -> None:
    with session(op) as zk:
        write(zk, op, op.key, op.value)


def cas(op: simclient.Op) -> bool:
    with simclient.no_effect(*ERRORS), session(op) as zk:
        ensure(zk, op, op.key)
        value, version = read(zk, op)
    if value != op.old.encode():
        return False
    with session(op) as zk:
        try:
            zk.set_async(op.key, op.value.encode(), version).get(timeout=op.remaining())
        except BadVersionError:  # each write has another value
            return False
        return True


def read(zk: KazooClient, op: simclient.Op) -> tuple[bytes, int]:
    """Return the value and its version. The write lets the server catch up first."""
    write(zk, op, "barrier", "")
    value, stat = zk.get_async(op.key).get(timeout=op.remaining())
    return value, stat.version


def write(zk: KazooClient, op: simclient.Op, node: str, value: str) -> None:
    try:
        zk.set_async(node, value.encode()).get(timeout=op.remaining())
    except NoNodeError:
        ensure(zk, op, node)
        zk.set_async(node, value.encode()).get(timeout=op.remaining())


def ensure(zk: KazooClient, op: simclient.Op, node: str) -> None:
    """Create an empty node, unless it exists. For the model, an empty node has no value."""
    with contextlib.suppress(NodeExistsError):
        zk.create_async(node).get(timeout=op.remaining())


@contextlib.contextmanager
def session(op: simclient.Op) -> Iterator[KazooClient]:
    """Provide a session with the server of the operation. An error ends that session."""
    try:
        if op.server not in sessions:
            sessions[op.server] = KazooClient(f"{op.server}:2181", timeout=SESSION_SECONDS)
            connected = sessions[op.server].start_async()
            if not connected.wait(op.remaining()):
                raise simclient.NoEffect("the server has not opened a session")
        yield sessions[op.server]
    except (simclient.NoEffect, *ERRORS):
        threading.Thread(target=close, args=[sessions.pop(op.server)]).start()
        raise


def close(zk: KazooClient) -> None:
    """End a session. That can take longer than an operation may."""
    with contextlib.suppress(*ERRORS):
        zk.stop()
        zk.close()


simclient.run({"get": get, "put": put, "cas": cas}, unknown=ERRORS)
