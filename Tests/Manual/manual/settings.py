"""The table of settings, held against the program."""

import json
import re
import tempfile

from servers import Program

from .pages import ROOT

PAGE = ROOT / "docs/administration/settings.md"
# Commands that together take every setting that has a flag.
TAKERS = ("serve", "post", "login")
# `--no-curve` says `curve: no`.
WITHOUT_FLAG = ("token", "setup-secret", "cluster-secret", "former-cluster-secret", "object-store-key")


def differences(program):
    """Yields what the page says otherwise than the program."""
    with tempfile.TemporaryDirectory() as home:
        said = Program(program, home).must
        there = {setting["setting"]: setting["value"] or "" for setting in json.loads(said("config", "show", "--json"))["settings"]}
        flags = set(re.findall(r"--(?:no-)?([a-z-]+)", "".join(said(command, "--help") for command in TAKERS)))
    told = dict(re.findall(r"^\| `([a-z-]+)` \| (.*?) ?\| ", PAGE.read_text(encoding="utf-8"), re.MULTILINE))
    for name in sorted(there.keys() | told.keys()):
        if name not in told:
            yield f"the setting {name} is missing"
        elif name not in there:
            yield f"there is no setting {name}"
        elif there[name] != told[name]:
            yield f"the default of {name} is '{there[name]}', and not '{told[name]}'"
        elif (name in flags) == (name in WITHOUT_FLAG):
            yield f"whether {name} has a flag is not as the page says"
