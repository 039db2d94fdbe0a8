"""The implementation of `Tests/Manual/run`."""

import argparse
import sys
import tempfile
import time

from . import settings
from .pages import ROOT, blocks, broken_links, chosen, every_page, wrong_notes
from .trial import Trial


def run():
    """Exits 1 if anything is wrong."""
    parser = argparse.ArgumentParser(description=sys.modules["__main__"].__doc__)
    parser.add_argument("program", nargs="?", help="the starling program; without it, nothing is started")
    parser.add_argument("pages", nargs="*", help="pages, or folders of them; else all of the manual")
    options = parser.parse_args()
    problems = 0

    def tell(name, wrong, began):
        """Says how a check ended."""
        nonlocal problems
        problems += bool(wrong)
        print(f"{'FAILED' if wrong else 'passed'}  {name} ({time.monotonic() - began:.1f} s)", flush=True)
        if wrong:
            print("          " + wrong.replace("\n", "\n          "), flush=True)

    began = time.monotonic()
    tell("links", "\n".join(f"{page.relative_to(ROOT)}: {link}" for page in every_page() for link in broken_links(page)), began)
    pages = chosen(options.pages)
    if not pages:
        sys.exit(f"no page of the manual is in {', '.join(options.pages)}")
    tell("notes", "\n".join(f"{page.relative_to(ROOT)}, {wrong}" for page in pages for wrong in wrong_notes(page)), began)
    if options.program:
        began = time.monotonic()
        tell("the table of settings", "\n".join(settings.differences(options.program)), began)
        for page in pages:
            if not any(block.runs for block in blocks(page)):
                continue
            began = time.monotonic()
            with tempfile.TemporaryDirectory(prefix="manual-", ignore_cleanup_errors=True) as folder:
                tell(str(page.relative_to(ROOT)), Trial(options.program, folder).run(page), began)
    sys.exit(problems > 0)
