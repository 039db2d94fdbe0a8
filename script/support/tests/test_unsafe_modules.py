"""The check that the C libraries of the network layer stay inside their wrappers."""

import unittest

from unsafe_modules import problems

WRAPPER = "Sources/Base/StarlingCrypto/Key.swift"
OUTSIDER = "Sources/Web/HTTPServer/Resource.swift"


def lines(text, path=WRAPPER):
    return [int(problem.split(":")[1]) for problem in problems(path, text)]


class ImportTests(unittest.TestCase):
    def test_only_a_wrapper_imports_its_c_module(self):
        self.assertEqual(lines("internal import CStarlingOpenSSL"), [])
        self.assertEqual(lines("internal import CCurl"), [1])
        self.assertEqual(
            list(problems(OUTSIDER, "import Sodium\n\ninternal import CCurl\n")),
            [f"{OUTSIDER}:3: only OutgoingHTTP, SMTP may import CCurl"],
        )
        for text in ["import func CStarlingYAML.yaml_parser_parse", "@preconcurrency import CCurl", "import A; import CCurl"]:
            self.assertEqual(lines(text, OUTSIDER), [1], text)

    def test_a_wrapper_does_not_pass_its_c_module_on(self):
        for modifier in ["", "public ", "package ", "@_exported ", "@_exported\n", "@usableFromInline internal "]:
            self.assertEqual(lines(f"{modifier}import CStarlingOpenSSL"), [1], modifier)

    def test_only_the_tests_of_the_wrapper_may_import_it(self):
        self.assertEqual(lines("import CStarlingOpenSSL", "Tests/Base/StarlingCryptoTests/A.swift"), [])
        self.assertEqual(lines("import CStarlingOpenSSL", "Tests/Web/WebPagesTests/A.swift"), [1])

    def test_comments_and_strings_import_nothing(self):
        self.assertEqual(lines('// import CCurl\nlet text = """\nimport CCurl\n"""\nimport CCurl', OUTSIDER), [5])


class IncludeTests(unittest.TestCase):
    def test_other_c_modules_neither_include_nor_load_the_libraries(self):
        for text in [
            "#include <uv.h>",
            "#  include <openssl/ssl.h>",
            '#include "curl/curl.h"',
            "#include <yaml.h>",
            "#include <boost/beast/http.hpp>",
            '#include "../CCurl/Library.h"',
            "#include <CStarlingSockets.h>",
            '    umbrella header "/usr/include/openssl/evp.h"',
            'void *library = dlopen("libcurl.so.4", RTLD_NOW);',
        ]:
            self.assertEqual(lines(text, "Sources/Base/CVips/CVips.c"), [1], text)

    def test_a_c_module_includes_only_its_own_libraries(self):
        text = "#include <uv.h>\n#include <openssl/ssl.h>\n#include <yaml.h>\n#include <sys/uio.h>"
        self.assertEqual(lines(text, "Sources/Base/CStarlingSockets/loop.cpp"), [3])


class InterfaceTests(unittest.TestCase):
    def test_other_modules_get_no_pointer(self):
        for member in [
            "public let pointer: OpaquePointer",
            "package private(set) var pointer: UnsafeMutableRawPointer?",
            "nonisolated(unsafe) public var pointer: OpaquePointer { handle }",
            "@usableFromInline\nlet pointer: OpaquePointer",
            "public init(\n_ count: Int = { 1 }(),\n_ bytes: UnsafePointer<UInt8>\n) {}",
            "public func pointer()\n-> Unmanaged<Key>\n{ fatalError() }",
            "public func use(_ body: (UnsafeBufferPointer<OpaquePointer>) -> Void) {}",
            "public typealias Callback = @convention(c) () -> Void",
            "public let certificate = X509_new()",
        ]:
            self.assertEqual(lines(f"public struct Key {{\n{member}\n}}"), [2], member)

    def test_members_that_are_public_without_saying_so(self):
        self.assertEqual(lines("public enum Event {\ncase none,\nopened(OpaquePointer)\n}"), [2])
        self.assertEqual(lines("package protocol Owner {\nvar a: Int { get }\nfunc take(_: OpaquePointer)\n}"), [3])
        self.assertEqual(lines("public extension Key {\nvar a: OpaquePointer { b }\nprivate var b: OpaquePointer\n}"), [2])

    def test_buffers_of_bytes_and_the_inside_of_a_wrapper_are_allowed(self):
        text = """
            public enum Key {
                /// This hides an OpaquePointer {
                public func read(_ bytes: UnsafeRawBufferPointer, into: UnsafeMutableBufferPointer<UInt8>) {
                    let pointer: OpaquePointer = make("}")
                }
                public static let version: Int = OpenSSL_version_num()
                static func make() -> OpaquePointer { X509_new() }
                enum Inner { case opened(OpaquePointer) }
            }
            extension Key { var pointer: OpaquePointer { make() } }
        """
        self.assertEqual(lines(text), [])

    def test_the_rule_is_only_for_wrappers(self):
        self.assertEqual(lines("public let pointer: OpaquePointer", "Sources/Base/ZeroMQ/Socket.swift"), [])
