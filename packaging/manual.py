"""Generates a manual page for each command from the program's help."""

import gzip
import json
import subprocess
from pathlib import Path
from typing import Any

Command = dict[str, Any]


# The characters that troff would interpret.
ESCAPES = str.maketrans({"\\": "\\e", "-": "\\-", "'": "\\(aq", "`": "\\(ga", "^": "\\(ha", "~": "\\(ti"})


def escaped(text: str) -> str:
    return "\n".join(f"\\&{line}" if line.startswith(".") else line for line in text.translate(ESCAPES).split("\n"))


def verbatim(text: str) -> str:
    return f".nf\n{escaped(text)}\n.fi"


def parts(discussion: str) -> tuple[list[str], list[str]]:
    """Splits a discussion into its description and its examples. Indented text is an example, unless the text before introduces it."""
    description: list[str] = []
    examples: list[str] = []
    leads = False
    for part in (part.strip("\n") for part in discussion.split("\n\n") if part.strip()):
        if not part.startswith("  "):
            description.append(escaped(part))
        elif leads:
            description.append(verbatim(part))
        else:
            examples.append(verbatim(part))
        leads = part.endswith(":")
    return description, examples


def name(argument: Command) -> str:
    preferred = argument["preferredName"]
    return f"{'--' if preferred['kind'] == 'long' else '-'}{preferred['name']}"


def usage(argument: Command) -> str:
    value = f"\\fI{escaped(argument['valueName'])}\\fR"
    if argument["kind"] == "positional":
        text = value
    else:
        text = f"\\fB{escaped(name(argument))}\\fR" + (f" {value}" if argument["kind"] == "option" else "")
    text += " ..." if argument["isRepeating"] else ""
    return f"[{text}]" if argument["isOptional"] else text


def term(argument: Command) -> str:
    """Returns the heading of an argument: all its names, and its value."""
    value = f"\\fI{escaped(argument['valueName'])}\\fR"
    if argument["kind"] == "positional":
        return value
    names = [f"\\fB{'--' if each['kind'] == 'long' else '-'}{each['name']}\\fR".replace("-", "\\-") for each in argument["names"]]
    return ", ".join(names) + (f" {value}" if argument["kind"] == "option" else "")


def page(command: Command, version: str) -> str:
    words = [*command.get("superCommands", []), command["commandName"]]
    arguments = [argument for argument in command.get("arguments", []) if argument["shouldDisplay"]]
    below = [each for each in command.get("subcommands", []) if each["shouldDisplay"] and each["commandName"] != "help"]
    description, examples = parts(command.get("discussion", ""))
    abstract = command.get("abstract", "").rstrip(".")
    title = "-".join(words)
    lines = [
        f'.TH "{title.upper()}" 1 "" "starling {version}" "Starling"',
        ".ad l",
        ".nh",
        ".SH NAME",
        f"{escaped(title)} \\- {escaped(abstract)}",
    ]
    synopsis = [usage(argument) for argument in arguments if argument["valueName"] not in ("help", "version")]
    lines += [".SH SYNOPSIS", f"\\fB{escaped(' '.join(words))}\\fR", *([*synopsis] if not below else ["\\fIcommand\\fR ..."])]
    if description:
        lines += [".SH DESCRIPTION", "\n.PP\n".join(description)]
    if below:
        lines += [".SH COMMANDS"]
        lines += [f".TP\n\\fB{escaped(' '.join([*words, each['commandName']]))}\\fR\n{escaped(each.get('abstract', ''))}" for each in below]
    if arguments and not below:
        lines += [".SH OPTIONS"]
        lines += [f".TP\n{term(argument)}\n{escaped(argument.get('abstract', ''))}" for argument in arguments]
    if examples:
        lines += [".SH EXAMPLES", "\n.PP\n".join(examples)]
    related = ["-".join([*words, each["commandName"]]) for each in below] or ["-".join(words[:-1])]
    lines += [".SH SEE ALSO", ",\n".join(f"\\fB{escaped(each)}\\fR(1)" for each in related if each)]
    if len(words) == 1:
        lines += [".PP", "The manual is in /usr/share/doc/starling; it begins with README.md."]
    return "\n".join(lines) + "\n"


def pages(command: Command, version: str) -> dict[str, str]:
    """Returns the file names and texts of the pages for a command and all its subcommands."""
    words = [*command.get("superCommands", []), command["commandName"]]
    found = {f"{'-'.join(words)}.1": page(command, version)}
    for each in command.get("subcommands", []):
        if each["shouldDisplay"] and each["commandName"] != "help":
            found |= pages(each, version)
    return found


def write(program: Path, version: str, folder: Path) -> int:
    """Returns how many pages there are."""
    said = subprocess.run([program, "--experimental-dump-help"], check=True, capture_output=True, text=True).stdout
    found = pages(json.loads(said)["command"], version)
    folder.mkdir(parents=True, exist_ok=True)
    for file, text in found.items():
        (folder / f"{file}.gz").write_bytes(gzip.compress(text.encode(), mtime=0))
    return len(found)
