"""The package's move of backups out of the data directory. packaging/check_upgrade.py tries it under systemd."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[3] / "packaging/move-backups"
FILES = {"monday.snapshot": "one", "latest-state-1": "state", "pictures/ab/cd": "picture", "log/piece": "entries"}
# What another file system answers to a request for hard links.
NO_LINKS = 'case "$1 $2" in "-aluf "*/backups*) exit 1 ;; esac'


def contents(folder):
    return {str(file.relative_to(folder)): file.read_text() for file in folder.rglob("*") if file.is_file()}


class MoveBackupsTests(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.settings, self.old, self.target = self.root / "a.yaml", self.root / "a/backups", self.root / "safe"
        self.target.mkdir()
        for name, text in FILES.items():
            (self.old / name).parent.mkdir(parents=True, exist_ok=True)
            (self.old / name).write_text(text)
        (self.root / "a/identity").touch()
        self.name(self.old)

    def name(self, folder):
        self.settings.write_text(f"# Mine\nbackups: {folder}\nopen: yes\n")
        self.settings.chmod(0o640)

    def move(self, **before):
        """Each keyword names a program, and gives a line of shell that runs before it."""
        programs = Path(tempfile.mkdtemp(dir=self.root))
        for name, line in before.items():
            (programs / name).write_text(f'#!/bin/sh\n{line}\nexec {shutil.which(name)} "$@"\n')
            (programs / name).chmod(0o755)
        # The real program would wait for everything that other tests write.
        if "sync" not in before:
            (programs / "sync").symlink_to(shutil.which("true"))
        variables = {"PATH": f"{programs}:{os.environ['PATH']}"}
        command = [SCRIPT, self.settings, self.old.parent, self.target]
        return subprocess.run(command, env=variables, capture_output=True, text=True, check=False, start_new_session=True)

    def require_moved(self, files):
        self.assertEqual(contents(self.target), files)
        self.assertEqual(self.old.readlink(), self.target)
        self.assertEqual(sorted(path.name for path in self.old.parent.iterdir()), ["backups", "identity"])
        self.assertEqual(self.settings.read_text(), f"# Mine\nbackups: {self.target}\nopen: yes\n")
        self.assertEqual(self.settings.stat().st_mode & 0o777, 0o640)

    def test_the_whole_folder_moves_with_what_the_server_writes_meanwhile(self):
        for way in ("", NO_LINKS):
            with self.subTest(way):
                self.setUp()
                (self.old / "tuesday.snapshot.tmp").write_text("half")
                late = f"sleep 0.02; cd {self.old}; printf two > late.snapshot; printf newer > x; {shutil.which('mv')} x latest-state-1"
                done = self.move(cp=way, mv=f'[ "$1" != -T ] || ({late})')
                self.assertEqual((done.returncode, done.stderr), (0, ""))
                self.require_moved(FILES | {"late.snapshot": "two", "latest-state-1": "newer"})
                self.assertEqual(self.move().stdout, "")

    def test_a_kill_at_any_step_loses_nothing_and_a_second_run_finishes(self):
        for step in range(1, 100):
            self.setUp()
            kill = f'echo >> {self.root}/steps; [ "$(wc -l < {self.root}/steps)" -ne {step} ] || kill -KILL 0'
            done = self.move(cp=f"{kill}\n{NO_LINKS}", mv=kill, ln=kill, rm=kill)
            self.assertIn(FILES, [contents(self.old), {name: text for name, text in contents(self.target).items() if name[0] != "."}])
            self.assertEqual(self.move().returncode, 0)
            self.require_moved(FILES)
            if done.returncode == 0:
                break
        self.assertGreater(step, 10)

    def test_nothing_changes_without_room_or_if_a_name_is_taken(self):
        full = self.move(cp=NO_LINKS, df="printf 'head\\ndisk 9 9 0\\n'; exit")
        self.assertIn("of room", full.stderr)
        (self.target / "monday.snapshot").write_text("another")
        taken = self.move()
        self.assertIn("both have a file monday.snapshot", taken.stderr)
        self.assertEqual((full.returncode, taken.returncode), (1, 1))
        self.assertEqual((contents(self.old), contents(self.target)), (FILES, {"monday.snapshot": "another"}))
        self.assertIn(str(self.old), self.settings.read_text())

    def test_a_place_that_the_admin_chose_stays(self):
        self.name("/mnt/mine")
        self.assertEqual(self.move().returncode, 0)
        self.assertEqual(contents(self.old), FILES)
        self.old.rename(self.root / "disk")
        self.old.symlink_to(self.root / "disk")
        self.name(self.old)
        self.assertEqual(self.move().returncode, 0)
        self.assertIn(f"backups: {self.root}/disk\n", self.settings.read_text())
        self.assertEqual((contents(self.root / "disk"), contents(self.target)), (FILES, {}))

    def test_the_default_folder_moves_too(self):
        self.settings.write_text("#backups:\n")
        self.assertEqual(self.move().returncode, 0)
        self.assertEqual(contents(self.target), FILES)
        self.assertIn(f"\nbackups: {self.target}\n", self.settings.read_text())
