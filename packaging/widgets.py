"""Prints the widgets that the desktop's apps show, from their accessibility trees, as JSON. desktop.py runs it inside its root."""

import json
from collections.abc import Iterator

from gi.repository import Atspi, GLib


def widgets(parent: Atspi.Accessible) -> Iterator[dict[str, object]]:
    for index in range(parent.get_child_count()):
        widget = parent.get_child_at_index(index)
        if not widget or not (states := widget.get_state_set()).contains(Atspi.StateType.VISIBLE):
            continue
        interfaces = widget.get_interfaces()
        if "Component" in interfaces:
            box = widget.get_extents(Atspi.CoordType.WINDOW)
            yield {
                "role": widget.get_role_name(),
                "text": Atspi.Text.get_text(widget, 0, widget.get_character_count()) if "Text" in interfaces else widget.get_name(),
                "x": box.x + box.width // 2,
                "y": box.y + box.height // 2,
                "is_enabled": states.contains(Atspi.StateType.SENSITIVE),
                "has_focus": states.contains(Atspi.StateType.FOCUSED),
            }
        yield from widgets(widget)


def main() -> None:
    desktop = Atspi.get_desktop(0)
    try:
        apps = [desktop.get_child_at_index(index) for index in range(desktop.get_child_count())]
        print(json.dumps([widget for app in apps if app for widget in widgets(app)]))
    except GLib.Error:
        # A widget has vanished while the tree was read.
        print("[]")


main()
