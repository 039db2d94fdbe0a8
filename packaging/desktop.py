"""A desktop of a phone's size in a clean root. Its processes and mounts end with the check, which must have called `isolate`."""

import json
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

from isolation import run
from servers import PATIENCE, Failed, Process, wait_until

WIDTH, HEIGHT = 480, 900
# GTK leaves a window's border out of the places that it reports.
BORDER = 5
VARIABLES = (
    "PATH=/usr/local/bin:/usr/bin HOME=/home/member XDG_RUNTIME_DIR=/home/member LANG=C.UTF-8 DISPLAY=:0 GSK_RENDERER=cairo "
    "GDK_DISABLE=gl,vulkan GSETTINGS_BACKEND=keyfile DBUS_SESSION_BUS_ADDRESS=unix:path=/tmp/bus"
).split()
FILES = {
    # The browser only saves the address that it should open.
    "usr/local/bin/xdg-open": '#!/bin/sh\nprintf %s "$1" >/tmp/opening && mv /tmp/opening /tmp/opened\n',
    "usr/share/applications/browser.desktop": "[Desktop Entry]\nType=Application\nName=Browser\nExec=xdg-open %u\n",
    "etc/xdg/mimeapps.list": "[Default Applications]\nx-scheme-handler/https=browser.desktop\n",
    "etc/gtk-4.0/settings.ini": "[Settings]\ngtk-enable-animations=false\ngtk-cursor-blink=false\n",
    # Each window fills the screen, so a place in a window is the same place on the screen.
    "etc/xdg/openbox/rc.xml": '<openbox_config xmlns="http://openbox.org/3.4/rc"><applications>'
    '<application class="*"><maximized>yes</maximized></application></applications></openbox_config>',
}


@dataclass(frozen=True)
class Widget:
    role: str
    text: str
    # The widget's centre.
    x: int
    y: int
    is_enabled: bool
    has_focus: bool


class Desktop:
    def __init__(self, root: Path, results: Path) -> None:
        """Starts the desktop. Logs and screenshots go to the folder `results`."""
        self.root, self.results = root, results
        self.prefix = ["chroot", "--userspec=member:member", str(root), "env", "-i", *VARIABLES]
        for name, text in FILES.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text, encoding="utf-8")
        (root / "usr/local/bin/xdg-open").chmod(0o755)
        shutil.copyfile(Path(__file__).with_name("widgets.py"), root / "opt/widgets.py")
        run("mount", "-t", "proc", "proc", root / "proc")
        screen = self.start("Xvfb", "-screen", "0", f"{WIDTH}x{HEIGHT}x24", "-noreset", "-extension", "GLX", "-displayfd", "1")
        screen.wait_until(lambda: "0" in screen.output().splitlines(), "the screen is ready")
        self.start("openbox", "--startup", "touch /tmp/managed").wait_until((root / "tmp/managed").exists, "windows are managed")
        bus = self.start("dbus-daemon", "--session", "--address=unix:path=/tmp/bus", "--print-address")
        bus.wait_until(lambda: "guid=" in bus.output(), "the bus is ready")
        self.must("sh", "-c", "printf password | gnome-keyring-daemon --unlock --components=secrets")

    def start(self, *words: str) -> Process:
        return Process([*self.prefix, *words], self.results / f"{words[0]}.log")

    def must(self, *words: str) -> str:
        result = subprocess.run([*self.prefix, *words], check=False, text=True, capture_output=True, timeout=PATIENCE)
        if result.returncode:
            raise Failed(f"{words[0]} ended with {result.returncode}: {result.stderr}")
        return result.stdout

    def set_preferences(self, text: str) -> None:
        self.must("sh", "-c", 'mkdir -p ~/.config/glib-2.0/settings && echo "$0" >~/.config/glib-2.0/settings/keyfile', text)

    def widgets(self) -> list[Widget]:
        """The widgets whose centre is on the screen."""
        found = (Widget(**fields) for fields in json.loads(self.must("python3", "/opt/widgets.py")))
        return [widget for widget in found if 0 < widget.x < WIDTH and 0 < widget.y < HEIGHT]

    def find(self, role: str, text: str) -> Widget:
        """Waits until an enabled widget contains the text, and is at the same place in two readings."""
        earlier: Widget | None = None

        def settled() -> Widget | None:
            nonlocal earlier
            widget = next((each for each in self.widgets() if each.role == role and text in each.text and each.is_enabled), None)
            has_moved, earlier = widget != earlier, widget
            return None if has_moved else widget

        return wait_until(settled, f"the screen shows a {role} with {text!r}")

    def click(self, role: str, text: str) -> None:
        widget = self.find(role, text)
        self.must("xdotool", "mousemove", str(widget.x + BORDER), str(widget.y + BORDER), "click", "1")

    def type(self, text: str) -> None:
        wait_until(lambda: any(widget.role == "text" and widget.has_focus for widget in self.widgets()), "a field has the focus")
        self.must("xdotool", "type", text)
        self.find("text", text)

    def opened_address(self) -> str:
        file = self.root / "tmp/opened"
        wait_until(file.exists, "the app opens the browser")
        return file.read_text(encoding="utf-8")

    def save(self, name: str) -> None:
        """Saves a screenshot and a list of its widgets."""
        self.must("scrot", "--overwrite", "/tmp/screen.png")
        shutil.copyfile(self.root / "tmp/screen.png", self.results / f"{name}.png")
        (self.results / f"{name}.txt").write_text("".join(f"{widget}\n" for widget in self.widgets()), encoding="utf-8")
