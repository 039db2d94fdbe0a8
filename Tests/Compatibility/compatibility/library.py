"""The Swift library StarlingClient: its public declarations, as the compiler sees them in a built module."""

import json
import re
import subprocess
import tempfile
from functools import cache
from pathlib import Path

from servers import Failed

from . import recorded
from .comparison import GONE, Difference

MODULE = "StarlingClient"
FILE = f"{MODULE}.txt"
ROOT = recorded.HERE.parent.parent
# The conformances that the compiler adds to nearly every type.
USUAL = {"Swift.Copyable", "Swift.Escapable", "Swift.SendableMetatype"}
SENDABLE = "@Sendable "


@cache
def declarations(modules):
    """A line for each public declaration, for each conformance, and for all that somebody else's type needs to conform to a protocol.

    - modules: the folder with `StarlingClient.swiftmodule` and those that it imports.
    """
    with tempfile.TemporaryDirectory() as folder:
        extract(Path(modules), folder)
        graphs = [json.loads(file.read_text()) for file in sorted(Path(folder).glob("*.json"))]
    symbols = {symbol["identifier"]["precise"]: symbol for graph in graphs for symbol in graph["symbols"]}
    relations = [relation for graph in graphs for relation in graph["relationships"]]
    lines = {f"{name(symbol)}  {''.join(part['spelling'] for part in symbol['declarationFragments'])}" for symbol in symbols.values()}
    given = {relation["target"] for relation in relations if relation["kind"] == "defaultImplementationOf"}
    needed = {}
    for relation in relations:
        source, target = symbols.get(relation["source"]), relation["target"]
        if not source:
            continue
        if relation["kind"] == "conformsTo" and relation.get("targetFallback") not in USUAL:
            lines.add(f"{name(source)}: {name(symbols[target]) if target in symbols else relation['targetFallback']}")
        elif relation["kind"] == "requirementOf" and relation["source"] not in given:
            needed.setdefault(name(symbols[target]), []).append(source["names"]["title"])
    # A renamed type also exists under its old name, with all its members.
    for first, other in re.findall(r"^\w+  typealias (\w+) = (\w+)$", "\n".join(lines), re.MULTILINE):
        lines |= {re.sub(rf"\b{other}\b", first, line) for line in lines}
    return lines | {f"{protocol} needs {', '.join(sorted(members))}" for protocol, members in needed.items()}


def name(symbol):
    """With the types around it."""
    return ".".join(symbol["pathComponents"])


def target():
    """Returns the compiler's target triple for this machine."""
    said = subprocess.run(["swiftc", "-print-target-info"], capture_output=True, text=True, check=True).stdout
    return json.loads(said)["target"]["triple"]


def extract(modules, folder):
    """Lets the compiler write what a module declares. It wants to find the modules of C, too."""
    maps = [*modules.parent.glob("C*.build/module.modulemap"), *ROOT.glob("Sources/Base/C*/module.modulemap")]
    known = {file.parent.stem for file in maps}
    with tempfile.TemporaryDirectory() as made:
        # Modules that were copied out of their build folder lack the maps that the package manager wrote beside them.
        for headers in ROOT.glob("Sources/Base/C*/include"):
            if headers.parent.name not in known:
                file = Path(made, headers.parent.name, "module.modulemap")
                file.parent.mkdir()
                file.write_text(f'module {headers.parent.name} {{ umbrella "{headers}" export * }}')
                maps.append(file)
        read(modules, [file.parent for file in maps], folder)


def read(modules, others, folder):
    """Lets the compiler write what a module declares. - others: folders with the maps of modules of C."""
    search = [word for place in [modules, *others] for word in ("-I", str(place))]
    command = ["swift-symbolgraph-extract", "-module-name", MODULE, "-target", target(), *search]
    command += ["-output-dir", folder, "-minimum-access-level", "public", "-skip-synthesized-members", "-skip-inherited-docs"]
    command += ["-experimental-allowed-reexported-modules=Queues,TupleSpace,ZeroMQ"]
    result = subprocess.run(command, capture_output=True, text=True)
    if result.returncode:
        raise Failed(f"{MODULE} in {modules} cannot be read: {result.stderr.strip()}")


def record(release, modules):
    """Notes the declarations."""
    recorded.write_lines(f"{release}/{FILE}", declarations(modules))


def check(release, modules):
    """Yields those that are gone."""
    yield from compare(recorded.read_lines(f"{release}/{FILE}"), declarations(modules))


def compare(was, now):
    """Yields the declarations that programs miss."""
    # Swift 6.2 leaves this attribute out of its symbol graphs, and 6.3 does not. It counts only if both sides can have it.
    if not all(any(SENDABLE in line for line in lines) for lines in (was, now)):
        was, now = ([line.replace(SENDABLE, "") for line in lines] for lines in (was, now))
    gone = [line for line in was if line not in now]
    yield from (Difference(line, "there", GONE) for line in gone if not any(has_more_defaults(new, line) for new in now))


def has_more_defaults(new, old):
    """Whether a function's declaration differs from an old one only by more parameters with default values, so that all calls compile."""
    if "(" not in old.split("  ")[0] or new.partition("(")[0] != old.partition("(")[0]:
        return False
    (start, parameters, end), (old_start, old_parameters, old_end) = signature(new), signature(old)
    kept = [each for each in parameters if each in old_parameters or " = " not in each]
    return (start, kept, end) == (old_start, old_parameters, old_end)


def signature(line):
    """Splits a function's declaration into the text before its parameters, the parameters, and the text after them."""
    start, _, rest = line.partition("  ")[2].partition("(")
    parameters, depth = [""], 0
    for place, character in enumerate(rest):
        depth += (character in "([") - (character in ")]")
        if depth < 0:
            return start, [each.strip() for each in parameters if each], rest[place:]
        if character == "," and not depth:
            parameters.append("")
        else:
            parameters[-1] += character
    return start, [], rest
