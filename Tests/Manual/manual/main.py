"""The implementation of `Tests/Manual/run`."""

import argparse
import sys
import time
from functools import partial

from servers import finish

from . import settings
from .pages import ROOT, blocks, broken_links, chosen, every_page, wrong_notes
from .trial import Trial

# The part that runs no page. Each page with blocks to run is a part, too.
TEXT = "text"


def checks(program, pages):
    """Yields each check's part, its name, and a function that returns what is wrong."""

    def in_each(pages, find):
        return "\n".join(f"{page.relative_to(ROOT)}: {wrong}" for page in pages for wrong in find(page))

    def follow(page):
        with Trial(program) as trial:
            return trial.run(page)

    yield TEXT, "links", partial(in_each, every_page(), broken_links)
    yield TEXT, "notes", partial(in_each, pages, wrong_notes)
    if program:
        yield TEXT, "the table of settings", lambda: "\n".join(settings.differences(program))
        for name in runnable(pages):
            yield name, name, partial(follow, ROOT / name)


def runnable(pages):
    return [str(page.relative_to(ROOT)) for page in pages if any(block.runs for block in blocks(page))]


def run():
    """Exits 1 if anything is wrong."""
    parser = argparse.ArgumentParser(description=sys.modules["__main__"].__doc__)
    parser.add_argument("program", nargs="?", help="the starling program; without it, nothing is started")
    parser.add_argument("pages", nargs="*", help="pages, or folders of them; else all of the manual")
    parser.add_argument("--part", metavar="NAME", help="only this part")
    parser.add_argument("--list-parts", action="store_true", help="only print the names of the parts")
    options = parser.parse_args()
    if not (pages := chosen(options.pages)):
        sys.exit(f"no page of the manual is in {', '.join(options.pages)}")
    if options.list_parts:
        print("\n".join([TEXT, *runnable(pages)]))
        return
    if not options.program:
        print("SKIPPED commands and settings: they need the program")
    wanted = [(name, check) for part, name, check in checks(options.program, pages) if options.part in (None, part)]
    if not wanted:
        parser.error(f"the part {options.part} cannot be run: name the program, and see --list-parts")
    failed = 0
    for name, check in wanted:
        began, wrong = time.monotonic(), check()
        failed += bool(wrong)
        print(f"{'FAILED' if wrong else 'passed'}  {name} ({time.monotonic() - began:.1f} s)", flush=True)
        if wrong:
            print("          " + wrong.replace("\n", "\n          "), flush=True)
    finish(len(wanted) - failed, failed)
