"""A user of the first design, as its clients were: first_design.py NAMES ALICE BOB GROUP PORT.

Asks the naming server who is there, writes a post to the tuplespace of every user, and hears what all adaptors tell by multicast."""

import json
import socket
import struct
import sys
from xmlrpc.client import ServerProxy

naming, alice, bob = (ServerProxy(url, allow_none=True) for url in sys.argv[1:4])
group, port = sys.argv[4], int(sys.argv[5])

listener = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
listener.bind(("", port))
listener.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, struct.pack("4sL", socket.inet_aton(group), socket.INADDR_ANY))
listener.settimeout(60)


def heard():
    name, event, payload = listener.recvfrom(65507)[0].decode().split(" ", 2)
    return name, event, json.loads(payload)


post = ["alice", "distsys", "written to everybody"]
assert naming._rdp(["alice", "adapter", {"class": "String"}])[2] == sys.argv[2]
assert naming._rdp(["bob", "adapter", None])[2] == sys.argv[3]
assert naming._rdp(["nobody", "adapter", None]) is None
# Its naming server did this whenever an adaptor started.
assert naming._inp(["users", None]) is not None
assert naming._out(["users", {"alice": "http://localhost:1"}]) is None
bindings = naming._rdp(["users", None])[1]
for uri in bindings.values():
    ServerProxy(uri, allow_none=True)._out(post)

for space in (alice, bob):
    assert space._rdall(post) == [post], space._rdall(post)
assert heard() == ("alice", "write", post)
assert bob._in(["alice", None, None], 5) == post
assert heard() == ("bob", "take", post)
assert alice._rdp(post) is None
alice._out(["done", 1])
assert heard() == ("alice", "write", ["done", 1]), "nothing comes twice"
print("all right")
