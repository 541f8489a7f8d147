"""server.py ID ADDRESS THRESHOLD TRAILING starts one node of the C library libdqlite."""

import ctypes
import os
import sys
import time

# An import of simclient would slow each start, so the server writes its only message itself.
MILESTONE = b'{"Version": 2, "Is": "milestone", "Name": "a server has a snapshot"}\n'


def main() -> None:
    number, address = int(sys.argv[1]), sys.argv[2].encode()
    threshold, trailing = int(sys.argv[3]), int(sys.argv[4])
    library = ctypes.CDLL("libdqlite.so.0")
    library.dqlite_node_errmsg.restype = ctypes.c_char_p
    node = ctypes.c_void_p()
    if library.dqlite_node_create(ctypes.c_uint64(number), address, b"/data", ctypes.byref(node)):
        fail("cannot create the node")
    if library.dqlite_node_set_bind_address(node, address):
        fail("cannot bind the address")
    if library.dqlite_node_set_snapshot_params(node, threshold, trailing):
        fail("wrong settings for snapshots")
    if library.dqlite_node_start(node):
        fail("cannot start: " + library.dqlite_node_errmsg(node).decode())
    report_first_snapshot()
    while True:
        time.sleep(3600)


def report_first_snapshot() -> None:
    """Wait for a snapshot file, so that a campaign can count the runs with one."""
    while not any(name.startswith("snapshot-") for name in os.listdir("/data")):
        time.sleep(1)
    os.write(os.open("/dev/raftsim", os.O_RDWR), MILESTONE)


def fail(reason: str) -> None:
    sys.exit("error: " + reason)


main()
