"""Commands and their arguments, as the program itself lists them for tools that complete and document."""

import itertools
import json

from . import recorded
from .comparison import Difference, differences


def commands(program):
    """Returns the arguments of each command, by its full name, including hidden ones."""
    found = {}

    def visit(command, before):
        name = f"{before} {command['commandName']}".strip()
        arguments = command.get("arguments", [])
        places = itertools.count(1)
        found[name] = {spelled(argument, places): described(argument) for argument in arguments}
        for subcommand in command.get("subcommands", []):
            visit(subcommand, name)

    visit(json.loads(program.must("--experimental-dump-help"))["command"], "")
    return found


def spelled(argument, places):
    """Returns an argument as it is typed. A positional argument is identified by its position."""
    if argument["kind"] == "positional":
        return f"argument {next(places)}"
    return ", ".join(sorted(("-" if name["kind"] == "short" else "--") + name["name"] for name in argument["names"]))


def described(argument):
    """Freedoms are said only where there are any, so that new ones are additions, and lost ones are gone."""
    description = {"kind": argument["kind"]}
    if "defaultValue" in argument:
        description["default"] = argument["defaultValue"]
    if argument["isOptional"]:
        description["may be left out"] = True
    if argument["isRepeating"]:
        description["may be repeated"] = True
    # Each by itself: others may be added.
    description.update({f"takes {value}": True for value in argument.get("allValues", [])})
    return description


def record(release, program, _):
    """Notes all commands."""
    recorded.write(f"{release}/help.json", commands(program))


def check(release, program, _):
    """Yields what a command takes no more, and what it now needs."""
    was, now = recorded.read(f"{release}/help.json"), commands(program)
    yield from differences(was, now)
    for name in was.keys() & now.keys():
        for argument in now[name].keys() - was[name].keys():
            if "may be left out" not in now[name][argument]:
                yield Difference(f"{name}.{argument}", "not there", "needed")
