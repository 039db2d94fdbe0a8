"""script/bootstrap on other systems, which a PATH with few programs imitates."""

import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

BOOTSTRAP = Path(__file__).resolve().parents[2] / "bootstrap"
WITHOUT_VIPS = "/sbin/ldconfig -p | grep -v libvips"


class BootstrapTests(unittest.TestCase):
    def bootstrap(self, **scripts):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in {"bash", "cat", "dirname", "grep", "pkg-config", "swift", "uname", "xargs"} - scripts.keys():
            (folder / name).symlink_to(shutil.which(name))
        for name, text in scripts.items():
            (folder / name).write_text(f"#!/bin/sh\n{text}\n")
            (folder / name).chmod(0o755)
        done = subprocess.run([BOOTSTRAP], env={"PATH": str(folder)}, capture_output=True, text=True, check=False)
        return done.returncode, done.stderr

    def test_libraries_in_other_folders_are_accepted(self):
        self.assertEqual(self.bootstrap(ldconfig="/sbin/ldconfig -p | /bin/sed 's,=> .*/,=> /lib64/,'"), (0, ""))

    def test_missing_packages_have_the_names_of_the_system(self):
        for manager, line in [("dnf", "dnf install vips\n"), ("pacman", "pacman -S libvips\n"), ("zypper", "Debian calls: libvips42\n")]:
            with self.subTest(manager):
                status, said = self.bootstrap(ldconfig=WITHOUT_VIPS, **{manager: "exit 9"})
                self.assertEqual(status, 1)
                self.assertIn(line, said)

    def test_boost_has_the_name_of_the_release(self):
        for status, package in [(0, "libboost1.81-dev"), (1, "libboost-dev")]:
            with self.subTest(package):
                grep = f'case $2 in *BOOST*) exit 1 ;; *bookworm*) exit {status} ;; esac; exec /bin/grep "$@"'
                self.assertIn(f"Debian calls: {package}\n", self.bootstrap(grep=grep)[1])

    def test_macos_is_sent_to_a_container_before_any_password(self):
        # Root runs apt-get without sudo.
        system = dict.fromkeys(("sudo", "apt-get"), "echo Password >&2; exit 9") | {"ldconfig": WITHOUT_VIPS}
        self.assertIn("Password", self.bootstrap(**system)[1])
        status, said = self.bootstrap(uname="echo Darwin", **system)
        self.assertEqual(status, 1)
        self.assertRegex(said, "(?s)needs Linux.*docker")
        self.assertNotIn("Password", said)
