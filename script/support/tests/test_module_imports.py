"""Imports must agree with Package.swift, and keep to the layers."""

import unittest

from module_imports import Target, list_problems, problems, read_targets

TARGETS = read_targets("""
    let social = folder("Sources/Social", [
        module("BlogStore"),  // module("Gone")
        module("Microblog"),
    ])
    let web = folder("Sources/Web", [
        module(
            "WebPages", on: "BlogStore",
            "Microblog", exclude: "README.md"),
        module("HTTPServer"),
        module("Gateways", on: "WebPages"),
    ])
    let others = [program("chaos-clients", needs: "Microblog", path: "Chaos/Clients"), tests("ChaosTests", path: "Tests/Chaos")]
""")


def found(module: str, text: str) -> list[str]:
    target = TARGETS[module]
    return [problem.removeprefix(f"{target.path}/") for problem in problems(target, {f"{target.path}/A.swift": text}, TARGETS)]


class ModuleImportsTests(unittest.TestCase):
    def test_targets_have_their_paths_and_imports(self):
        self.assertEqual(TARGETS["WebPages"], Target("WebPages", "Sources/Web/WebPages", ("BlogStore", "Microblog")))
        self.assertEqual(TARGETS["chaos_clients"], Target("chaos-clients", "Chaos/Clients", ()))
        self.assertNotIn("Gone", TARGETS)

    def test_every_form_of_an_unlisted_import_is_refused(self):
        for line in ("import BlogStore // why", "    internal import BlogStore", "@_exported import struct BlogStore.Claim"):
            self.assertEqual(found("Microblog", f"\n{line}"), ["A.swift:2: Package.swift does not list BlogStore for Microblog"])
        self.assertEqual(len(found("ChaosTests", "@testable import chaos_clients")), 1)

    def test_system_modules_comments_and_strings_are_ignored(self):
        self.assertEqual(found("Microblog", 'import Glibc\n// import BlogStore\nlet code = """\nimport BlogStore\n"""'), [])

    def test_a_listed_module_must_be_imported(self):
        self.assertEqual(found("WebPages", "import Microblog"), ["Package.swift: WebPages lists BlogStore, but never imports it"])

    def test_an_indirect_dependency_may_be_imported(self):
        self.assertEqual(found("Gateways", "import Microblog\nimport WebPages"), [])

    def test_lists_are_short_and_name_only_earlier_modules(self):
        self.assertEqual(list(list_problems(TARGETS)), [])
        wrong = read_targets('module("A") module("B", on: "A") module("C", on: "A", "B", "D") module("D")')
        self.assertEqual(
            list(list_problems(wrong)),
            ["Package.swift: remove A from the list of C, because B is built on it", "Package.swift: D must come before C"],
        )

    def test_a_higher_layer_is_refused(self):
        self.assertEqual(found("Microblog", "import HTTPServer"), ["A.swift:1: HTTPServer is in a higher layer than Microblog"])

    def test_only_services_make_users(self):
        code = "let user = SignedInUser(account: admin, session: session)"
        self.assertEqual(found("Microblog", code), [])
        self.assertIn("may not make or change a SignedInUser", found("WebPages", code)[0])

    def test_pages_may_not_import_the_store_even_if_it_is_listed(self):
        (problem,) = found("WebPages", "import BlogStore\nimport Microblog")
        self.assertIn("may not import BlogStore", problem)
