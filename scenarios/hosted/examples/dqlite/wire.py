"""The part of dqlite's wire protocol that the client needs. Debian 12 has no driver for Python."""

from __future__ import annotations

import socket
import struct
import time
from collections.abc import Callable

PORT = 9000
VERSION = 1
WORD = 8
FIND_LEADER, OPEN, EXECUTE, QUERY, ADD, ASSIGN = 0, 3, 8, 9, 12, 13  # requests
FAILURE = 0  # a response
DATABASE = 0  # the id of the first open one
VOTER = 0
SQLITE_BUSY = 5
BUSY_PAUSE = 0.05


class Failure(Exception):
    """An error that a server has sent."""

    def __init__(self, code: int, message: str) -> None:
        super().__init__(f"{message} ({code})")
        self.code = code


class Connection:
    """`remaining` returns the seconds for which the next call may wait."""

    def __init__(self, host: str, remaining: Callable[[], float]) -> None:
        self.host = host
        self.remaining = remaining
        self._socket = socket.create_connection((host, PORT), remaining())
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, True)
        self._socket.sendall(encode(VERSION))

    @staticmethod
    def to_leader(host: str, remaining: Callable[[], float]) -> Connection:
        """Open the database at the server that `host` takes for the leader."""
        address = decode(Connection(host, remaining).ask(FIND_LEADER, 0)[WORD:])
        if not address:
            raise ConnectionError("no leader")
        leader = Connection(address.partition(":")[0], remaining)
        leader.ask(OPEN, "db", 0, "volatile")
        return leader

    def execute(self, statement: str) -> None:
        """SQLite has one writer at a time, so retry while it is busy."""
        while True:
            try:
                self.ask(EXECUTE, DATABASE, statement)
                return
            except Failure as failure:
                if failure.code != SQLITE_BUSY or self.remaining() < 2 * BUSY_PAUSE:
                    raise
            time.sleep(BUSY_PAUSE)

    def query(self, statement: str) -> str:
        """Return the first row of one column with a short name, or "" without a row."""
        first_value = 3 * WORD  # after the number of columns, the name, and the types of the row
        return decode(self.ask(QUERY, DATABASE, statement)[first_value:])

    def ask(self, request: int, *fields: int | str) -> bytes:
        body = b"".join(map(encode, fields))
        self._socket.sendall(struct.pack("<II", len(body) // WORD, request) + body)
        words, response = struct.unpack("<IB3x", self._read(WORD))
        body = self._read(words * WORD)
        if response == FAILURE:
            raise Failure(int.from_bytes(body[:WORD], "little"), decode(body[WORD:]))
        return body

    def _read(self, length: int) -> bytes:
        received = b""
        while len(received) < length:
            self._socket.settimeout(self.remaining())
            part = self._socket.recv(length - len(received))
            if not part:
                raise ConnectionError("the server has closed the connection")
            received += part
        return received


def encode(field: int | str) -> bytes:
    if isinstance(field, int):
        return field.to_bytes(WORD, "little")
    text = field.encode()
    return text + bytes(WORD - len(text) % WORD)


def decode(text: bytes) -> str:
    return text.partition(b"\0")[0].decode(errors="replace")
