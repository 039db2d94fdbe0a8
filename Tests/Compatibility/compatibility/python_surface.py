"""Prints as JSON what the importable package `starling` offers to programs. It runs in a process of its own: see packages.py."""

import inspect
import json
import re
import types


def described(annotation):
    """A type without the modules that its parts come from; empty if there is none."""
    if annotation is inspect.Parameter.empty:
        return ""
    text = re.sub(r"[\w.]+\.(?=\w)", "", inspect.formatannotation(annotation))
    # Newer versions of Python write it in this way.
    return re.sub(r"^Optional\[(.*)\]$", r"\1 | None", text)


def arguments(function):
    """Returns the arguments by their names. Those that can be passed by position also have their position."""
    found = {}
    for place, parameter in enumerate(inspect.signature(function).parameters.values()):
        if parameter.name == "self":
            continue
        argument = found[parameter.name] = {"type": described(parameter.annotation)}
        if parameter.kind in (parameter.POSITIONAL_ONLY, parameter.POSITIONAL_OR_KEYWORD):
            argument["place"] = place
        if parameter.kind in (parameter.KEYWORD_ONLY, parameter.POSITIONAL_OR_KEYWORD):
            argument["has a name"] = True
        if parameter.kind in (parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD):
            argument["is repeated"] = True
        if parameter.default is not parameter.empty:
            argument["default"] = repr(parameter.default)
    return found


def surface(name, item):
    """Yields each public thing by its full name, beginning with this one."""
    if isinstance(item, types.ModuleType):
        for member in item.__all__:
            yield from surface(f"{name}.{member}", getattr(item, member))
    elif inspect.isclass(item):
        yield name, {"kind": "class", "is": {base.__name__: True for base in item.__mro__[1:-1] if base.__module__ == "builtins"}}
        for member in dir(item):
            is_block = member in ("__enter__", "__aenter__", "__await__", "__bool__")
            # Members that are inherited from Python's own classes are not part of this package.
            if (is_block or not member.startswith("_")) and any(member in vars(base) and is_own(base) for base in item.__mro__):
                yield from surface(f"{name}.{member}", inspect.getattr_static(item, member))
    elif isinstance(item, types.FunctionType):
        result = described(inspect.signature(item).return_annotation)
        yield name, {"kind": "function", "arguments": arguments(item), "result": result}
    else:
        yield name, {"kind": "value"}


def is_own(kind):
    """Whether a class belongs to the package."""
    return kind.__module__.split(".")[0] == "starling"


if __name__ == "__main__":
    import starling

    print(json.dumps(dict(surface("starling", starling))))
