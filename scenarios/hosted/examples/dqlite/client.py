"""Reads and writes keys in one table."""

from collections.abc import Iterator
from contextlib import contextmanager

import simclient
from wire import Connection, Failure

ERRORS = (OSError, Failure)
idle: dict[str, Connection] = {}  # by the server that has named the leader


@contextmanager
def leader_for(op: simclient.Op) -> Iterator[Connection]:
    """Lend a connection, and keep it only if the operation succeeds."""
    with simclient.no_effect(*ERRORS):
        leader = idle.pop(op.server, None) or Connection.to_leader(op.server, op.remaining)
    leader.remaining = op.remaining
    op.responded_by(leader.host)
    yield leader
    idle[op.server] = leader


def get(op: simclient.Op) -> str:
    with leader_for(op) as leader:
        # A deposed leader still answers queries, so commit a write first.
        leader.execute(f"replace into kv values ('barrier', '{op.client} {op.number}')")
        return leader.query(f"select v from kv where k = '{op.key}'")


def put(op: simclient.Op) -> None:
    with leader_for(op) as leader:
        leader.execute(f"replace into kv values ('{op.key}', '{op.value}')")


simclient.run({"get": get, "put": put}, unknown=ERRORS)
