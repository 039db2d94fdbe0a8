"""The last line of a check's output."""

import sys
from typing import Never


def finish(passed: int, failed: int) -> Never:
    """Prints the totals and exits. A run that checked nothing fails."""
    print(f"{passed} checks passed" + (f", {failed} failed" if failed else ""), flush=True)
    sys.exit(1 if failed or not passed else 0)
