"""Fills the caches in .build/package that need no program. Builds and checks do that themselves if it has not been done.

sudo python3 packaging/prepare.py [libvips] [bookworm] [trixie] [tuba]
"""

import sys

import clean_root
import container
import libvips


def main() -> None:
    parts = {"libvips", "tuba", *clean_root.SUITES}
    chosen = set(sys.argv[1:]) or parts
    if not chosen <= parts:
        sys.exit(__doc__)
    if "libvips" in chosen:
        libvips.build(*libvips.MORE_FEATURES)
        libvips.build()
    if "tuba" in chosen:
        clean_root.with_tuba()
    for suite in sorted(chosen.intersection(clean_root.SUITES)):
        clean_root.with_ffmpeg(suite)
    if container.SUITE in chosen:
        container.make_base()


main()
