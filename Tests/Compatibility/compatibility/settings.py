"""Settings: their keys in the config file, their variables and their defaults."""

import json

from . import recorded
from .comparison import differences


def shown(program, **how):
    """Returns the output of `starling config show` for each setting."""
    return {item["setting"]: item for item in json.loads(program.must("config", "show", "--json", **how))["settings"]}


def settings(program, folder, keys=None):
    """The default of each setting, and whether its variable and its line in a file are heeded. Without keys: of all that there are."""
    standard = shown(program)
    keys = [key for key in keys or standard if key in standard]
    variables = {key: "STARLING_" + key.upper().replace("-", "_") for key in keys}
    by_variable = shown(program, more=dict.fromkeys(variables.values(), "7"))
    file = folder / "config.yaml"
    file.write_text("".join(f"{key}: 7\n" for key in keys))
    by_file = shown(program, more={"STARLING_CONFIG": str(file)})
    return {
        key: {
            "default": standard[key]["value"],
            "variable": variables[key] if by_variable[key]["from"] == f"environment: {variables[key]}" else None,
            "in files": by_file[key]["from"] == f"config file: {file}",
        }
        for key in keys
    }


def record(release, program, folder):
    """Notes all settings."""
    recorded.write(f"{release}/settings.json", settings(program, folder))


def check(release, program, folder):
    """Yields settings that are gone, or have another default."""
    was = recorded.read(f"{release}/settings.json")
    yield from differences(was, settings(program, folder, list(was)))
