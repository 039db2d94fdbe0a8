"""The packages for programs in Python and JavaScript: what they offer, and what a program gets that uses all of it.

The latest release's packages are packed, together with the programs that were written for them. So the released packages speak with
later servers, and the released programs run with later packages.
"""

import io
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
from functools import cache
from pathlib import Path

from servers import NODE_OPTIONS, Failed

from . import recorded
from .cluster import ANSWERING, Cluster
from .comparison import GONE, Difference, differences

ROOT = recorded.HERE.parent.parent
PACKED, JAVASCRIPT = "packages.tar.xz", "Clients/javascript"
# Tests are not installed.
INSTALLED = [
    "Clients/python/starling",
    *(f"{JAVASCRIPT}/{name}" for name in ("package.json", "index.js", "index.d.ts", "testing.js", "testing.d.ts", "lib")),
]
PROGRAMS = {"python": "client.py", "javascript": "client.mjs"}
# Lines of declarations: the member of a type or of a function's options, and how it begins if it can be left out.
MEMBER = re.compile(r"(.*\{…\}|\w+): (.*)")
OPTIONAL = re.compile(r"(readonly )?\w+\?:")


# The packages of a release


def pack(release, folder):
    """Packs the packages as they are in the release's commit, and the programs as they are now. Unpacks them into a folder, too."""
    command = ["git", "-C", ROOT, "archive", release, "--", *INSTALLED]
    archived = subprocess.run(command, capture_output=True)
    if archived.returncode:
        raise Failed(f"git has no packages of {release}: {archived.stderr.decode().strip()}")
    with tarfile.open(fileobj=io.BytesIO(archived.stdout)) as source:
        recorded.extract(source, folder)
    for name in PROGRAMS.values():
        shutil.copy(recorded.HERE / "files" / name, folder)
    recorded.pack(f"{release}/{PACKED}", folder, ("Clients", *PROGRAMS.values()))
    return folder


def unpack(release, folder):
    """Unpacks a release's packages and programs into a folder."""
    recorded.unpack(f"{release}/{PACKED}", folder)
    return folder


# Their interfaces


@cache
def python_surface(root):
    """Returns the interface of the Python package below a folder, by full names."""
    command = [sys.executable, Path(__file__).with_name("python_surface.py")]
    result = subprocess.run(command, env=environment(root, os.environ), capture_output=True, text=True)
    if result.returncode:
        raise Failed(f"the Python package cannot be imported: {result.stderr.strip()}")
    return json.loads(result.stdout)


def record_python(release, _, folder):
    """Notes what the Python package offers."""
    recorded.write(f"{release}/python.json", python_surface(pack(release, folder)))


def check_python(release, *_):
    """Yields what it offers no more, and arguments that it needs now."""
    yield from compare_python(recorded.read(f"{release}/python.json"), python_surface(ROOT))


def compare_python(was, now):
    """Yields what programs miss."""
    yield from differences(was, now)
    for name in was.keys() & now.keys():
        known = was[name].get("arguments", {})
        for argument, new in now[name].get("arguments", {}).items():
            if argument not in known and not {"default", "is repeated"} & new.keys():
                yield Difference(f"{name}({argument})", "not there", "needed")


def declarations(text):
    """The lines of a TypeScript declaration file: one for each type or function, each member, and each option of a function."""
    text = " ".join(re.sub(r"/\*.*?\*/|//[^\n]*", "", text, flags=re.DOTALL).split())
    found = set()
    for statement in statements(text):
        statement = re.sub(r"^(export |declare )+", "", statement)
        block = re.fullmatch(r"((?:interface|class) (\w+).*?) ?\{(.*)\}", statement)
        if not block:
            found |= expanded(re.split(r"\W", statement.partition(" ")[2])[0], statement)
            continue
        head, name, body = block.groups()
        found.add(head)
        for member in statements(body):
            found |= {f"{name}: {line}" for line in expanded(re.match(r"(?:readonly )?\w*", member)[0], member)}
    return found


def statements(text):
    """The parts of a text that end with a semicolon or with the block of an interface or class."""
    depth, begin = 0, 0
    for place, character in enumerate(text):
        depth += (character in "([{") - (character in ")]}")
        is_block = character == "}" and re.match(r" ?(export |declare )*(interface|class) ", text[begin:])
        if depth == 0 and (character == ";" or is_block):
            if part := text[begin : place + (character != ";")].strip():
                yield part
            begin = place + 1
    if text[begin:].strip():
        yield text[begin:].strip()


def expanded(name, statement):
    """A line for a statement and one for each member of the objects in it, so that new options are no difference."""
    found = set()
    while block := re.search(r"\{([^{}]*)\}", statement):
        found |= {f"{name} {{…}}: {member}" for member in statements(block[1])}
        statement = statement[: block.start()] + "…" + statement[block.end() :]
    # So that another kind of object may be added to a choice.
    return {re.sub(r"…( \| …)+", "…", statement), *found}


def record_javascript(release, _, folder):
    """Notes what the JavaScript package declares."""
    recorded.write_lines(f"{release}/javascript.txt", declarations(declared(pack(release, folder))))


def check_javascript(release, *_):
    """Yields what it does not declare any more, and options that it needs now."""
    yield from compare_declarations(recorded.read_lines(f"{release}/javascript.txt"), declarations(declared(ROOT)))


def declared(root):
    """The declaration file of the JavaScript package below a folder."""
    return (root / JAVASCRIPT / "index.d.ts").read_text(encoding="utf-8")


def compare_declarations(was, now):
    """Yields the differences that break programs. A type whose members were all optional must not get a required one."""
    yield from (Difference(line, "there", GONE) for line in was if line not in now)
    needed = {MEMBER.match(line)[1] for line in was if MEMBER.match(line) and not OPTIONAL.match(MEMBER.match(line)[2])}
    known = {MEMBER.match(line)[1] for line in was if MEMBER.match(line)}
    for line in sorted(set(now) - set(was)):
        member = MEMBER.match(line)
        if member and member[1] in known - needed and not OPTIONAL.match(member[2]):
            yield Difference(line, "not there", "needed")


# The results of programs


def environment(root, variables):
    """The same variables for a process that imports the Python package below a folder."""
    return {**variables, "PYTHONPATH": str(root / "Clients/python")}


def results(language, programs, packages, cluster):
    """Returns a program's output, by the names of the results.

    - programs: the folder with the program.
    - packages: the folder that has the package below it.
    """
    install(programs, packages)
    return dict(map(json.loads, output(language, programs / PROGRAMS[language], packages, cluster).splitlines()))


def install(programs, packages):
    """Links the JavaScript package into the folder of the programs, where npm would install it."""
    installed = programs / "node_modules/starling"
    installed.parent.mkdir(parents=True, exist_ok=True)
    installed.unlink(missing_ok=True)
    installed.symlink_to(packages / JAVASCRIPT)


def output(language, program, packages, cluster, arguments=()):
    """Runs a program that must succeed, and returns its output."""
    command = sys.executable if language == "python" else shutil.which("node")
    if not command:
        raise Failed("Node.js is missing: script/bootstrap test installs it")
    words = [command, *(() if language == "python" else NODE_OPTIONS), program, *arguments]
    variables = {**cluster.program.environment, "STARLING_CLIENT_FILE": str(cluster.plan / "client.json")}
    try:
        result = subprocess.run(words, env=environment(packages, variables), capture_output=True, text=True, timeout=ANSWERING)
    except subprocess.TimeoutExpired as late:
        raise Failed(f"{program.name} did not end within {ANSWERING} s; it printed: {(late.stdout or b'').decode()[-600:]}") from None
    if result.returncode:
        raise Failed(f"{program.name} ended with {result.returncode}: {result.stderr.strip()[-600:]}")
    return result.stdout


def record_programs(release, program, folder):
    """Notes what the programs get with the release's own packages."""
    written = pack(release, folder / "released")
    with Cluster(folder, program) as cluster:
        cluster.run()
        recorded.write(f"{release}/programs.json", {language: results(language, written, written, cluster) for language in PROGRAMS})


def check_programs(release, program, folder):
    """Yields what the same programs get otherwise, with the release's packages and with those of today."""
    known = recorded.read(f"{release}/programs.json")
    for name in ("released", "new"):
        written = unpack(release, folder / name / "programs")
        # Both begin with an empty cluster, because the programs count what they wrote.
        with Cluster(folder / name, program) as cluster:
            cluster.run()
            for language in PROGRAMS:
                found = results(language, written, written if name == "released" else ROOT, cluster)
                yield from differences(known[language], found, f"{language} with the {name} package")
