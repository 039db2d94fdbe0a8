"""Whether a change of the packages for Python and JavaScript is seen where programs notice it, and only there."""

import tempfile
import unittest
from pathlib import Path

from compatibility import packages
from compatibility.comparison import GONE, Difference

PYTHON = """
class Space:
    name: str = ""
    def read(self, *template: object, timeout: float | None = 0.0) -> int: ...
    def _hidden(self): ...
def connect(address: str, token: str = "") -> Space: ...
__all__ = ["Space", "connect"]
"""
JAVASCRIPT = """
/** Settings; all can be left out. */
export interface Settings { token?: string; }
export interface Space { // a comment
    readonly name: string;
    write(fields: readonly Value[], options?: { lease?: number }): Promise<Written>;
}
export type Step = { read: Where } | { take: Where };
export declare function connect(settings?: Settings): Promise<Client>;
"""


def python(text):
    """Returns the interface of a Python package with this content."""
    with tempfile.TemporaryDirectory() as folder:
        package = Path(folder, "Clients/python/starling")
        package.mkdir(parents=True)
        (package / "__init__.py").write_text(text)
        return packages.python_surface(Path(folder))


class Python(unittest.TestCase):
    """Tests the comparison of the Python package's interface."""

    @classmethod
    def setUpClass(cls):
        cls.was = python(PYTHON)

    def found(self, old, new):
        self.assertIn(old, PYTHON)
        return [difference.where for difference in packages.compare_python(self.was, python(PYTHON.replace(old, new)))]

    def test_all_that_is_public_is_there(self):
        self.assertEqual(set(self.was), {f"starling.{name}" for name in ("Space", "Space.name", "Space.read", "connect")})

    def test_what_is_new_or_hidden_is_no_difference(self):
        self.assertEqual(self.found("_hidden", "_other"), [])
        self.assertEqual(self.found('token: str = ""', 'token: str = "", timeout: float = 5'), [])

    def test_what_is_gone_is_a_difference(self):
        self.assertEqual(self.found("def read", "def find"), ["starling.Space.read"])

    def test_an_argument_keeps_its_name_place_type_and_default(self):
        token = "starling.connect.arguments.token"
        self.assertEqual(
            self.found("timeout: float | None = 0.0", "timeout: float | None = 1.0"), ["starling.Space.read.arguments.timeout.default"]
        )
        self.assertEqual(self.found("token: str", "token: bytes"), [token + ".type"])
        self.assertEqual(self.found('token: str = ""', '*, token: str = ""'), [token + ".place"])
        self.assertIn(token, self.found("token: str", "key: str"))

    def test_an_argument_that_is_needed_now_is_a_difference(self):
        self.assertEqual(self.found('token: str = ""', 'token: str = "", *, user: str'), ["starling.connect(user)"])


class JavaScript(unittest.TestCase):
    """Tests the comparison of the JavaScript package's declarations."""

    def found(self, old, new):
        self.assertIn(old, JAVASCRIPT)
        was, now = (packages.declarations(text) for text in (JAVASCRIPT, JAVASCRIPT.replace(old, new)))
        return list(packages.compare_declarations(was, now))

    def test_each_member_and_option_has_a_line(self):
        lines = packages.declarations(JAVASCRIPT)
        for line in ("interface Space", "Space: readonly name: string", "Space: write {…}: lease?: number", "type Step = …"):
            self.assertIn(line, lines)

    def test_what_is_new_is_no_difference(self):
        self.assertEqual(self.found("lease?: number", "lease?: number; key?: string"), [])
        self.assertEqual(self.found("readonly name: string;", "readonly name: string; close(): void;"), [])
        self.assertEqual(self.found("{ take: Where }", "{ take: Where } | { absent: Where }"), [])

    def test_what_is_gone_or_has_another_type_is_a_difference(self):
        self.assertEqual(self.found("lease?: number", ""), [Difference("Space: write {…}: lease?: number", "there", GONE)])
        self.assertEqual(len(self.found("settings?: Settings", "settings: Settings")), 1)

    def test_a_setting_that_is_needed_now_is_a_difference(self):
        for old, line in (("token?: string;", "Settings: user: string"), ("lease?: number", "Space: write {…}: user: string")):
            self.assertEqual(self.found(old, f"{old.strip(';')}; user: string;"), [Difference(line, "not there", "needed")])


class Programs(unittest.TestCase):
    """The programs that use the packages."""

    def test_each_recorded_program_can_be_unpacked(self):
        for file in packages.recorded.HERE.glob("*/programs.json"):
            with tempfile.TemporaryDirectory() as folder:
                written = packages.unpack(file.parent.name, Path(folder))
                for name in packages.PROGRAMS.values():
                    self.assertTrue((written / name).is_file(), name)


if __name__ == "__main__":
    unittest.main()
