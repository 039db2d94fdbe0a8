#!/usr/bin/env python3
"""Prints each place at which the imports and Package.swift disagree or break the layers, and exits 1 if there are any.

The compiler accepts the import of any module that happens to be built already, so it cannot check this.
"""

import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

# The folders of Sources, lowest first. Tests and examples are above them all.
LAYERS = ("Base", "Engine", "Social", "Web", "Verification", "Command")
# The modules that a folder may not import, although they are below it. Pages and APIs call the microblog's services instead.
HIDDEN = {"Sources/Web/": ("IndexRuntime", "BlogIndexing", "BlogStore")}
# The index and the sign-in make users from sessions. Swift cannot open that to two modules and hide it from the routes.
MAKES_USER = re.compile(r"\bSignedInUser(?:\(|\.init)|\.lacksSecondFactor = ")

DECLARATION = re.compile(r'\b(folder|module|program|tests|system|cModule)\(\s*"([^"]+)"((?:[^()]*\))?)')
IMPORT = re.compile(r"\n *(?:@\w+(?:\(\w+\))? +)*(?:\w+ +)?import +(?:\w+ +(?=\w+\.))?(\w+)")


@dataclass(frozen=True)
class Target:
    name: str
    path: str
    built_on: tuple[str, ...]

    @property
    def layer(self) -> int:
        root, folder = self.path.split("/")[:2]
        return LAYERS.index(folder) if root == "Sources" else len(LAYERS)


def strings(label: str, arguments: str) -> tuple[str, ...]:
    """The string literals that follow an argument's label."""
    found = re.search(rf'\b{label}:((?:\s*"[^"]*",?)*)', arguments)
    return tuple(re.findall(r'"([^"]*)"', found[1])) if found else ()


def read_targets(manifest: str) -> dict[str, Target]:
    """The targets of Package.swift, by the names of their modules."""
    targets, folder = {}, ""
    for kind, name, arguments in DECLARATION.findall(re.sub(r"//.*", "", manifest)):
        if kind == "folder":
            folder = name
        else:
            (path,) = strings("path", arguments) or (f"{folder}/{name}",)
            targets[name.replace("-", "_")] = Target(name, path, strings("on", arguments))
    return targets


def imports(text: str) -> Iterator[tuple[int, str]]:
    """The line and the module of each import. Programs in multi-line strings do not count."""
    for found in IMPORT.finditer("\n" + text):
        if text.count('"""', 0, found.start()) % 2 == 0:
            yield text.count("\n", 0, found.start()) + 1, found[1]


def below(target: Target, targets: dict[str, Target]) -> set[str]:
    """The names of all targets that this one is built on, directly or not."""
    found, waiting = set(), list(target.built_on)
    while waiting:
        if (name := waiting.pop()) not in found:
            found.add(name)
            waiting += targets[name.replace("-", "_")].built_on
    return found


def list_problems(targets: dict[str, Target]) -> Iterator[str]:
    """Each list names only earlier targets, and none that another entry brings along."""
    earlier: dict[str, set[str]] = {}
    for target in targets.values():
        for name in target.built_on:
            if name not in earlier:
                yield f"Package.swift: {name} must come before {target.name}"
            elif through := next((other for other in target.built_on if name in earlier.get(other, ())), None):
                yield f"Package.swift: remove {name} from the list of {target.name}, because {through} is built on it"
        earlier[target.name] = set(target.built_on).union(*(earlier.get(name, ()) for name in target.built_on))


def problems(target: Target, files: dict[str, str], targets: dict[str, Target]) -> Iterator[str]:
    unused, allowed = set(target.built_on), below(target, targets)
    for path, text in files.items():
        if path.startswith("Sources/Web/") and MAKES_USER.search(text):
            yield f"{path}: this layer may not make or change a SignedInUser: ask SessionService"
        for line, module in imports(text):
            if not (imported := targets.get(module)):
                continue
            unused.discard(imported.name)
            if imported.layer > target.layer:
                yield f"{path}:{line}: {module} is in a higher layer than {target.name}"
            elif any(path.startswith(folder) and module in hidden for folder, hidden in HIDDEN.items()):
                yield f"{path}:{line}: this layer may not import {module}: call a service of the microblog"
            elif imported.name not in allowed:
                yield f"{path}:{line}: Package.swift does not list {imported.name} for {target.name}"
    for name in sorted(unused):
        yield f"Package.swift: {target.name} lists {name}, but never imports it"


def swift_files(folder: str) -> dict[str, str]:
    return {file.as_posix(): file.read_text("utf-8") for file in sorted(Path(folder).rglob("*.swift"))}


def main() -> int:
    targets = read_targets(Path("Package.swift").read_text("utf-8"))
    found = list(list_problems(targets))
    found = found or [problem for target in targets.values() for problem in problems(target, swift_files(target.path), targets)]
    # A declaration that this script cannot read must not exempt its module.
    folders = tuple(f"{target.path}/" for target in targets.values())
    strays = {file.parent for file in Path("Sources").rglob("*.swift") if not file.as_posix().startswith(folders)}
    found += [f"Package.swift: no target contains {folder}" for folder in sorted(strays)]
    for problem in found:
        print(problem)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
