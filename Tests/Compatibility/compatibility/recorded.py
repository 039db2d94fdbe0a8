"""Recorded files: JSON in which whatever fits stands in one line, so that a difference between two releases reads well."""

import json
import lzma
import tarfile
from pathlib import Path

HERE = Path(__file__).resolve().parent.parent
WIDTH = 160


def text(value, indent="", before=0):
    """JSON with sorted keys.

    - before: how much stands in the first line already, besides the indent.
    """
    line = json.dumps(value, ensure_ascii=False, sort_keys=True)
    if len(indent) + before + len(line) < WIDTH or not isinstance(value, dict | list) or not value:
        return line
    inner = indent + " "
    if isinstance(value, list):
        items = [text(item, inner) for item in value]
        return "[\n" + ",\n".join(inner + item for item in items) + "\n" + indent + "]"
    names = {key: json.dumps(key, ensure_ascii=False) + ": " for key in sorted(value)}
    items = [name + text(value[key], inner, len(name)) for key, name in names.items()]
    return "{\n" + ",\n".join(inner + item for item in items) + "\n" + indent + "}"


def write(path, value):
    """Puts the value into a file below this folder, and makes the folders that it needs."""
    file = HERE / path
    file.parent.mkdir(parents=True, exist_ok=True)
    content = (text(value) + "\n").encode()
    # The format xz stores no time or name, so the same value gives the same bytes.
    file.write_bytes(lzma.compress(content) if file.suffix == ".xz" else content)


def read(path):
    """The value of a file below this folder."""
    file = HERE / path
    return json.loads(lzma.decompress(file.read_bytes()) if file.suffix == ".xz" else file.read_bytes())


def write_lines(path, lines):
    """Puts lines into a file below this folder, sorted."""
    file = HERE / path
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text("".join(f"{line}\n" for line in sorted(lines)), encoding="utf-8")


def read_lines(path):
    """The lines of a file below this folder, without empty ones and those that begin with #."""
    return [line for line in (HERE / path).read_text(encoding="utf-8").splitlines() if line.strip() and not line.startswith("#")]


def pack(path, folder, parts):
    """Packs files and folders of a folder into a file below this one: all but locks, and output that names places of this machine."""

    def kept(entry):
        entry.uid = entry.gid = 0
        entry.uname = entry.gname = ""
        is_output = entry.name.endswith(".log") and "/copied-log/" not in entry.name
        return None if is_output or entry.name.endswith("/lock") else entry

    file = HERE / path
    file.parent.mkdir(parents=True, exist_ok=True)
    with lzma.open(file, "wb", preset=9) as packed, tarfile.open(fileobj=packed, mode="w") as archive:
        for part in parts:
            archive.add(folder / part, part, filter=kept)


def unpack(path, folder):
    """Unpacks a file below this folder."""
    with tarfile.open(HERE / path) as archive:
        extract(archive, folder)


def extract(archive, folder):
    """Unpacks an archive. The first versions of Python 3.11, such as that of Debian 12, know no filters."""
    archive.extractall(folder, **({"filter": "data"} if hasattr(tarfile, "data_filter") else {}))


def copy(name, folder, **known):
    """Puts one of the written examples into a folder, with what is known by now in the places between braces."""
    text = (HERE / "files" / name).read_text(encoding="utf-8")
    for key, value in known.items():
        text = text.replace("{" + key + "}", str(value))
    (folder / name).write_text(text, encoding="utf-8")
    return folder / name
