#!/usr/bin/env python3
"""Prints each place at which libuv, OpenSSL, libcurl, libyaml, Expat or Beast leaves its wrapper, and exits 1 if there are any.

Only a library's C modules include its headers, and only their wrappers import those modules. A wrapper uses `internal import`, so the
compiler keeps C types out of its interface. The compiler does allow Swift's own pointer types there, so this script looks for them.
"""

import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

# The Swift modules that may import each C module. Their tests may, too.
WRAPPERS = {
    "CStarlingSockets": ("StarlingSockets",),
    "CStarlingOpenSSL": ("StarlingCrypto",),
    "CCurl": ("OutgoingHTTP", "SMTP"),
    "CStarlingYAML": ("YAMLNodes",),
    "CStarlingExpat": ("LegacyClients",),
}
# These files misuse the C interface on purpose, to show that the sanitizers notice.
PLANTED_FAULTS = ("Tests/Verification/SanitizerTests/", "Tests/Verification/FuzzingTests/Targets/Planted.swift")
# The C modules that may include or load each library, by the pattern of its headers and shared objects.
LIBRARIES = {
    r"uv\.h|uv/|libuv\.": ("CStarlingSockets",),
    r"boost/": ("CStarlingSockets",),
    # The tests' TLS server shares no code with Starling's.
    r"openssl/|libssl\.|libcrypto\.": ("CStarlingSockets", "CStarlingOpenSSL", "CCurl", "CTestTLS"),
    r"curl/|libcurl[.-]": ("CCurl",),
    r"yaml\.h|libyaml[.-]": ("CStarlingYAML",),
    r"expat\.h|libexpat\.": ("CStarlingExpat",),
    **{rf"{module}[./]": (module,) for module in WRAPPERS},
}
SUFFIXES = ("swift", "c", "cc", "cpp", "h", "hpp", "modulemap")

INCLUDE = re.compile(r'(?:^\s*#\s*(?:include|import)\s*[<"]|^[\w\s]*\bheader\s+"|\bdlopen\(\s*")([^">]+)')
IMPORT = re.compile(r"((?:@\w+(?:\(\w+\))?\s+)*(?:\w+\s+)?)import\s+(?:\w+\s+)?(\w+)[\w.]*")
COMMENT_OR_STRING = re.compile(r'//[^\n]*|/\*.*?\*/|""".*?"""|"(?:\\.|[^"\\\n])*"', re.DOTALL)
MODIFIERS = re.compile(r"(.*?)\b(func|init|subscript|var|let|case|typealias|associatedtype|struct|class|actor|enum|protocol|extension)\b")
CONTINUATION = re.compile(r"\s*(->|\{|(where|throws|async)\b)")
BYTE_BUFFER = re.compile(r"\bUnsafe(Mutable)?(RawBufferPointer|BufferPointer<UInt8>)")
POINTER = re.compile(r"\b(OpaquePointer|Unsafe\w*Pointer|Unmanaged|CVaListPointer)\b|@convention\(c\)")
# A property without a type, whose value comes from a C function. Only those have underscores in their names.
INFERRED_FROM_C = re.compile(r"\b(?:let|var) \w+ = .*\b[A-Za-z]\w*_\w+\(")


def is_in(path: str, modules: tuple[str, ...]) -> bool:
    return any(f"/{module}/" in path for module in modules)


def emptied(comment_or_string: re.Match[str]) -> str:
    """Keeps the line ends, so that later lines keep their numbers."""
    text = comment_or_string[0]
    return ('""' if text.startswith('"') else "") + "\n" * text.count("\n")


def statements(text: str) -> Iterator[tuple[int, str, str]]:
    """The line and the text of each Swift statement, and the character that ends it: a brace, a semicolon or a line end."""
    code = COMMENT_OR_STRING.sub(emptied, text) + "\n"
    start, depth, line = 0, 0, 1
    for mark in re.finditer(r"[][(){};\n]", code):
        depth += (mark[0] in "([") - (mark[0] in ")]")
        if depth > 0 or mark[0] in ")]":
            continue
        part = code[start : mark.start()]
        statement = " ".join(part.split())
        is_unfinished = statement.endswith((",", ":", "=", "->")) or re.fullmatch(r"(@\w+ ?)+", statement)
        if mark[0] == "\n" and (is_unfinished or CONTINUATION.match(code, mark.end())):
            continue
        yield line + part[: len(part) - len(part.lstrip())].count("\n"), statement, mark[0]
        line += code.count("\n", start, mark.end())
        start = mark.end()


def interface(text: str) -> Iterator[tuple[int, str]]:
    """The declarations that other modules can see, without their bodies."""
    # The keyword of each open scope; empty unless other modules can see it.
    scopes = [""]
    for line, statement, end in statements(text):
        declaration = MODIFIERS.match(statement)
        modifiers, keyword = declaration.groups() if declaration else ("", "")
        inherits = scopes[-1] in ("protocol", "extension") or (scopes[-1], keyword) == ("enum", "case")
        is_hidden = re.search(r"\b(private|fileprivate|internal)\b(?!\()", modifiers)
        is_visible = re.search(r"\b(public|package|open|usableFromInline)\b", modifiers) or (inherits and not is_hidden)
        if is_visible:
            yield line, statement
        if end == "{":
            scopes.append(keyword if is_visible else "")
        elif end == "}" and len(scopes) > 1:
            scopes.pop()


def wrong_includes(path: str, text: str) -> Iterator[tuple[int, str]]:
    for number, line in enumerate(text.splitlines(), 1):
        if not (included := INCLUDE.search(line)):
            continue
        for pattern, modules in LIBRARIES.items():
            if re.search(rf"(^|/)({pattern})", included[1]) and not is_in(path, modules):
                yield number, f"only {', '.join(modules)} may use {included[1]}"


def wrong_imports(path: str, text: str) -> Iterator[tuple[int, str]]:
    for line, statement, _ in statements(text):
        found = IMPORT.fullmatch(statement)
        if not found or found[2] not in WRAPPERS:
            continue
        modifiers, module = found[1].split(), found[2]
        wrappers = WRAPPERS[module]
        is_test = is_in(path, tuple(f"{wrapper}Tests" for wrapper in wrappers)) or path.startswith(PLANTED_FAULTS)
        if not is_test and not is_in(path, wrappers):
            yield line, f"only {', '.join(wrappers)} may import {module}"
        elif not is_test and modifiers not in (["internal"], ["private"]):
            yield line, f"write `internal import {module}`, so that its types stay in this module"


def exposed_pointers(text: str) -> Iterator[tuple[int, str]]:
    for line, declaration in interface(text):
        if POINTER.search(BYTE_BUFFER.sub("", declaration)):
            yield line, f"other modules may get no pointer but a buffer of bytes: {declaration}"
        elif INFERRED_FROM_C.search(declaration):
            yield line, f"name the type of a value that comes from C: {declaration}"


def problems(path: str, text: str) -> Iterator[str]:
    found = list(wrong_includes(path, text))
    if path.endswith(".swift") and any(module in text for module in WRAPPERS):
        found += wrong_imports(path, text)
    if path.endswith(".swift") and any(is_in(path, wrappers) for wrappers in WRAPPERS.values()):
        found += exposed_pointers(text)
    return (f"{path}:{line}: {problem}" for line, problem in sorted(found))


def main() -> int:
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", *(f"*.{end}" for end in SUFFIXES)]
    names = subprocess.run(command, check=True, capture_output=True, text=True).stdout.split("\0")
    found = [problem for name in names if Path(name).is_file() for problem in problems(name, Path(name).read_text("utf-8"))]
    for problem in found:
        print(problem)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
