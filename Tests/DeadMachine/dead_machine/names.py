"""A name server that knows one name."""

import socket
import struct
import threading


class NameServer:
    """Answers at 127.0.0.1 with one A record for each of `addresses`, in this order (RFC 1035, 4.1)."""

    def __init__(self, name: str) -> None:
        self.addresses: list[str] = []
        self.name = b"".join(bytes([len(label)]) + label.encode() for label in name.split(".")) + b"\0"
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind(("127.0.0.1", 53))
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self) -> None:
        while True:
            query, client = self.socket.recvfrom(2048)
            self.socket.sendto(self.answer(query), client)

    def answer(self, query: bytes) -> bytes:
        end = query.index(0, 12) + 1
        is_known = query[12:end].lower() == self.name
        addresses = self.addresses if is_known and query[end : end + 2] == b"\0\1" else []
        head = query[:2] + struct.pack(">5H", 0x8580 if is_known else 0x8583, 1, len(addresses), 0, 0)
        records = (struct.pack(">3HIH", 0xC00C, 1, 1, 300, 4) + socket.inet_aton(address) for address in addresses)
        return head + query[12 : end + 4] + b"".join(records)
