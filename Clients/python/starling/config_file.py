"""Parses the command line's config file. It supports a subset of YAML: one `name: value` on each line, and lists."""

import re
from pathlib import Path

from .errors import ConfigurationError

LINE = re.compile(r"([a-z][a-z-]*):(?: +(.*))?")
ITEM = re.compile(r" *- +(.*)")


def read(path: Path) -> dict[str, str]:
    """Returns the settings in the file. The items of a list are joined by commas."""
    try:
        lines = path.read_text(encoding="utf-8").splitlines()
    except (OSError, ValueError) as error:
        raise ConfigurationError(f"the config file {path} cannot be read: {error}") from None
    values: dict[str, str] = {}
    name = ""
    for number, line in enumerate(lines, 1):
        text = re.sub(r"(^|\s)#.*", "", line).rstrip()
        if not text or text in ("---", "..."):
            continue
        if item := ITEM.fullmatch(text):
            values[name] = ",".join(filter(None, [values.get(name), plain(item[1])]))
        elif setting := LINE.fullmatch(text):
            name, value = setting[1], setting[2] or ""
            values[name] = ",".join(map(plain, value[1:-1].split(","))) if value.startswith("[") and value.endswith("]") else plain(value)
        else:
            raise ConfigurationError(
                f"{path}, line {number}: the Python client reads only 'name: value' and lists here, not '{text.strip()}'"
            )
    return values


def plain(text: str) -> str:
    """Strips white space and quotes."""
    text = text.strip()
    return text[1:-1] if len(text) > 1 and text[0] == text[-1] and text[0] in "'\"" else text
