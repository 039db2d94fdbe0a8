"""Makes all files of a release, with notes and sums. See script/release."""

import argparse
import hashlib
import json
import re
import shutil
import subprocess
from pathlib import Path
from urllib.parse import urljoin

import archive
import check_archive
import check_package
import client_packages
import container
import debian_package
import release_number
from contents import Program, output

BUILD = "script/support/release-build starling"
FIGURES = Path("docs/benchmarks/results.json")


def notes(sources_url: str) -> str:
    """The first section of the change log, which is about the current version."""
    parts = re.split(r"^## ", release_number.CHANGES.read_text(encoding="utf-8"), flags=re.MULTILINE)
    title, _, text = parts[1].partition("\n")
    if sources_url:
        text = re.sub(r"(?<=\]\()[^)]+", lambda link: urljoin(f"{sources_url.rstrip('/')}/CHANGELOG.md", link[0]), text)
    return f"# Starling {title}\n\n{text.strip()}\n"


def check_commit(version: str) -> str:
    """Returns the release's commit. It must contain all changes in the checkout, and no other commit may have its version."""
    if changed := output("git", "status", "--porcelain"):
        raise SystemExit(f"these files are in no commit:\n{changed}Commit or remove them, so that others can build the same.")
    commit = output("git", "rev-parse", "HEAD").strip()
    tagged = subprocess.run(["git", "rev-parse", "-q", "--verify", f"{version}^{{commit}}"], capture_output=True, text=True, check=False)
    if tagged.returncode == 0 and tagged.stdout.strip() != commit:
        raise SystemExit(
            f"{version} is the tag of {tagged.stdout[:12]}, another commit. Choose the next number: script/release --number 1.2.3"
        )
    if tagged.returncode != 0:
        print(f"no tag yet. If the files are good: git tag -a {version} -m 'Starling {version}' && git push origin {version}", flush=True)
    return commit


def check_figures(version: str) -> None:
    """The README and the manual publish these figures as the release's own."""
    results = json.loads(FIGURES.read_text(encoding="utf-8"))
    if others := [part for part, result in results.items() if result["program"].split()[1] != version]:
        raise SystemExit(f"the figures of {', '.join(others)} are not of {version}. Run script/bench publish, and commit its changes.")


def make(program: Program, commit: str, check: bool, image: bool, sources_url: str) -> Path:
    if program.commit != commit:
        raise SystemExit(f"{program.path} is of commit {program.commit}, and this is {commit}. Build it anew: {BUILD}")
    folder = Path(".build/release-files", program.version)
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    package, files = debian_package.build(program, folder), archive.build(program, folder)
    client_packages.wheel(program.version, folder)
    client_packages.npm_package(program.version, folder)
    sources = f"starling-{program.version}"
    subprocess.run(["git", "archive", f"--prefix={sources}/", "-o", folder / f"{sources}-sources.tar.gz", "HEAD"], check=True)
    for name in ("Containerfile", "compose.yaml", "kubernetes.yaml"):
        shutil.copyfile(f"packaging/{name}", folder / name)
    if image:
        container.save(package, folder / f"{sources}-image.tar")
    (folder / "NOTES.md").write_text(notes(sources_url), encoding="utf-8")
    sums = [f"{hashlib.sha256(file.read_bytes()).hexdigest()}  {file.name}\n" for file in sorted(folder.iterdir())]
    (folder / "SHA256SUMS").write_text("".join(sums), encoding="utf-8")
    if check:
        check_package.check(package)
        check_archive.check(files)
        container.check(package)
    return folder


def main() -> None:
    parser = argparse.ArgumentParser(prog="script/release", description=__doc__)
    parser.add_argument("--number", metavar="1.2.3", help="only write the next release's number to the program and all packages")
    parser.add_argument("--program", type=Path, help="a program that was built from this commit; without it a release build is made")
    parser.add_argument("--tag", help="fail at once unless this is the release's number")
    parser.add_argument("--sources-url", default="", metavar="URL", help="where the forge shows this commit's files, for the notes' links")
    parser.add_argument("--check", action="store_true", help="try everything in clean systems; needs root")
    parser.add_argument("--image", action="store_true", help="also make the container image, as a file; needs root")
    arguments = parser.parse_args()
    if arguments.number:
        release_number.advance(arguments.number)
        print(f"The next release is {arguments.number}. Read `git diff`, then: git commit -am 'Begin {arguments.number}'")
        return
    version = release_number.current()
    if arguments.tag not in (None, version):
        raise SystemExit(f"the tag is {arguments.tag}, but this commit is release {version}. Delete the tag, and push the tag {version}.")
    check_figures(version)
    commit = check_commit(version)
    if not arguments.program:
        subprocess.run(["script/bootstrap", "package"], check=True)
        subprocess.run(BUILD.split(), check=True)
    program = Program.at(arguments.program or Path(".build/release/starling"))
    folder = make(program, commit, arguments.check, arguments.image, arguments.sources_url)
    for file in sorted(folder.iterdir()):
        print(f"{file.stat().st_size / 1e6:8.1f} MB  {file}")


main()
