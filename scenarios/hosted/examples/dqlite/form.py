"""Makes voters of n2 and n3, and creates the table."""

import wire

TIMEOUT = 5.0

leader = wire.Connection.to_leader("n1", lambda: TIMEOUT)
for number in (2, 3):
    leader.ask(wire.ADD, number, f"10.0.0.{number}:{wire.PORT}")
    leader.ask(wire.ASSIGN, number, wire.VOTER)
leader.execute("create table kv (k text primary key, v text) without rowid")
