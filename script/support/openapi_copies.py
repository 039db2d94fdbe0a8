#!/usr/bin/env python3
"""Prints each response, parameter and header that openapi.json writes out twice, lacks or never uses, and exits 1 if there are any."""

import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

FILE = Path("Sources/Social/WebResources/openapi.json")
KINDS = ("responses", "parameters", "headers")


def parts(owner: dict[str, Any], place: str) -> Iterator[tuple[str, dict[str, Any]]]:
    """The responses, parameters and headers of an operation or of the components, each after its place."""
    for kind in KINDS:
        members = owner.get(kind, {})
        for name, part in members.items() if isinstance(members, dict) else enumerate(members):
            yield f"{place}/{kind}/{name}", part
            yield from parts(part, f"{place}/{kind}/{name}")


def problems(document: dict[str, Any]) -> Iterator[str]:
    found = dict(parts(document["components"], "#/components"))
    for path, operations in document["paths"].items():
        for method, operation in operations.items():
            found.update(parts(operation, f"{method.upper()} {path} "))
    used = {part.get("$ref") for part in found.values()}
    first_places: dict[str, str] = {}
    for place, part in found.items():
        if "$ref" in part:
            if part["$ref"] not in found:
                yield f"{place} refers to {part['$ref']}, which is missing"
        elif (first := first_places.setdefault(json.dumps(part, sort_keys=True), place)) != place:
            yield f"{place} repeats {first}: declare it once in components, and use $ref"
        elif re.fullmatch(r"#/components/\w+/\w+", place) and place not in used:
            yield f"{place} is not used"


def main() -> int:
    found = list(problems(json.loads(FILE.read_text("utf-8"))))
    for problem in found:
        print(f"{FILE}: {problem}")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
