"""Fills the caches in .build/package that need no program. Builds and checks do that themselves if it has not been done.

sudo python3 packaging/prepare.py [libvips] [bookworm] [trixie]
"""

import sys

import clean_root
import container
import libvips


def main() -> None:
    parts = {"libvips", *clean_root.SUITES}
    chosen = set(sys.argv[1:]) or parts
    if not chosen <= parts:
        sys.exit(__doc__)
    if "libvips" in chosen:
        libvips.build(*libvips.MORE_FEATURES)
        libvips.build()
    for suite in sorted(chosen - {"libvips"}):
        clean_root.with_ffmpeg(suite)
    if container.SUITE in chosen:
        container.make_base()


main()
