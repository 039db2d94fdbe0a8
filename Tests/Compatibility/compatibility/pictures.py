"""Pictures and the forms with which they are uploaded."""

import struct
import zlib


def png(width, height, row):
    """A PNG whose rows have the bytes that `row` returns for their numbers: red, green and blue of each pixel."""
    header = struct.pack(">IIBBBBB", width, height, 8, 2, 0, 0, 0)
    pixels = b"".join(b"\0" + row(number) for number in range(height))
    data = b"\x89PNG\r\n\x1a\n"
    for kind, content in ((b"IHDR", header), (b"IDAT", zlib.compress(pixels)), (b"IEND", b"")):
        data += struct.pack(">I", len(content)) + kind + content + struct.pack(">I", zlib.crc32(kind + content))
    return data


def square(size=48):
    """A small red square."""
    return png(size, size, lambda _: bytes((200, 30, 30)) * size)


def gradient(width, height):
    """A picture with more than one colour, which stays small when it is packed."""
    return png(width, height, lambda row: bytes((row * 255 // height, 90, 160)) * width)
