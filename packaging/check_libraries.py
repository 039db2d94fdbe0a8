"""Runs the Swift tests of the modules that wrap C libraries with the libraries of the image: Debian 13's, and the package's own.

    sudo python3 packaging/check_libraries.py .build/package/starling_*.deb [NAME ...] [--tests PROGRAM]

It builds nothing, and uses the tests that script/test all has built.
"""

import argparse
import re
import subprocess
import sys
from pathlib import Path

import dependencies
from clean_root import CleanRoot, clean_root, with_dependencies, with_ffmpeg
from container import SUITE
from contents import libraries, output
from isolation import run

# For each library, the beginnings of the names of its tests.
TESTS = {
    "libcurl": "OutgoingHTTPTests",
    "libcrypto": "StarlingCryptoTests CertificatesTests WebPushTests OpenIDConnectTests",
    "libssl": "PeerTransportTests HTTPConnectionTests",
    "libuv": "StarlingSocketsTests",
    "libzmq": "ZeroMQTests",
    "libsodium": "SodiumTests",
    "libyaml-0": "YAMLNodesTests",
    "libz": "ZlibTests",
    "libisal": "ZlibTests",
    "libsqlite3": "StorageTests TupleFilesTests MicroblogTests.Search",
    "libmd4c": "RichTextTests",
    "libre2": "TupleSpaceTests.RegexTests",
    "libexpat": "LegacyClientsTests.XMLRPCTests",
    "libqrencode": "WebPagesTests.SecondFactorPageTests",
    "libedit": "CommandTests.TupleShellTests",
    "libvips": "PicturesTests",
}
# The runtimes of C and C++ have no wrapper.
RUNTIMES = ("ld-linux", "libc.", "libm.", "libgcc_s.", "libstdc++.")
# Many tests use real clocks, and would time out if more of them ran at once.
VARIABLES = ("STARLING_QUICK_TESTS=1", "SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=4")


def furnish(root: CleanRoot, package: Path, shared: list[Path]) -> None:
    """Installs the package, and mounts the shared folders at their own paths, read-only."""
    root.install(package)
    root.must("offering the package's libraries", "sh", "-c", "echo /usr/lib/starling >/etc/ld.so.conf.d/0-starling.conf && ldconfig")
    (root.path / "etc/hosts").write_text("127.0.0.1 localhost\n::1 localhost\n", encoding="ascii")
    run("mount", "--rbind", "/dev", root.path / "dev")
    for folder in shared:
        run("mount", "--mkdir", "--bind", "-o", "ro", folder, f"{root.path}{folder}")


def require_origins(root: CleanRoot, tests: Path, runtime: Path) -> None:
    """Starts the test program, and lets the loader name its files. All but Swift's must belong to the root's packages, and have tests."""
    if f"VERSION_CODENAME={SUITE}\n" not in root.text("usr/lib/os-release"):
        sys.exit(f"the root is not Debian's {SUITE}")
    later = dependencies.loaded_later()
    start = 'LD_DEBUG=libs LD_PRELOAD="$1" "$0" --testing-library swift-testing --list-tests 2>&1 >/dev/null'
    trace = root.must("starting the tests", "sh", "-c", start, str(tests), " ".join(later))
    loaded = {Path(file).name: Path(file) for file in re.findall(r"calling init: (\S+)", trace)}
    for name in sorted(later | set(re.findall(r"NEEDED +(\S+)", output("objdump", "-p", tests)))):
        if loaded[name].is_relative_to(runtime):
            continue
        if not name.startswith(RUNTIMES) and name.partition(".so")[0] not in TESTS:
            sys.exit(f"{name} has no tests here: add them to TESTS in packaging/check_libraries.py")
        query = 'owner=$(dpkg -S "$(realpath "$0")") && dpkg-query --show "${owner%%:*}"'
        owner = root.must(f"finding the package of {loaded[name]}", "sh", "-c", query, str(loaded[name]))
        print(f"{name} is loaded from the package", *owner.split(), flush=True)


def passes(root: CleanRoot, tests: Path, name: str) -> bool:
    command = root.command("env", *VARIABLES, "timeout", "900", str(tests), "--testing-library", "swift-testing", "--filter", f"^{name}")
    result = subprocess.run(command, check=False, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    said = result.stdout.decode(errors="replace")
    total = re.search(r"Test run with ([1-9].* passed.*)", said)
    if result.returncode != 0 or not total:
        print(f"{said}\n{name} fails, or has no tests", flush=True)
        return False
    print(f"{name}: {total[1]}", flush=True)
    for title, reason in re.findall(r"➜ (?:Test|Suite) (.+) skipped[.:] ?(.*)", said):
        # The thorough tests repeat quick ones at length, and are no part of this check.
        if "script/verify" not in reason:
            print(f"SKIPPED {name} {title}: {reason or 'its condition does not hold on this machine'}", flush=True)
    return True


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("package", type=Path)
    parser.add_argument("names", nargs="*", default=" ".join(TESTS.values()).split(), help="the beginnings of the names of tests")
    parser.add_argument("--tests", type=Path, default=Path(".build/test/release/starlingPackageTests.xctest"), help="the built tests")
    arguments = parser.parse_args()
    tests = arguments.tests.resolve()
    if not tests.exists():
        sys.exit(f"{arguments.tests} is missing: script/test all builds it")
    runtime = libraries(tests)["libswiftCore.so"].parent
    # The tests read files of the checkout in which they were built.
    checkout = next((folder for folder in tests.parents if (folder / "Package.swift").exists()), Path.cwd())
    with clean_root("libraries", with_dependencies(with_ffmpeg(SUITE), arguments.package)) as root:
        furnish(root, arguments.package, [runtime, checkout, tests.parent])
        require_origins(root, tests, runtime)
        if failed := [name for name in arguments.names if not passes(root, tests, name)]:
            sys.exit(f"these tests fail with the libraries of the image: {' '.join(failed)}")


main()
