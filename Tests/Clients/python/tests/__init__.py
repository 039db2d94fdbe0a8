"""The Python client by itself: python3 -m unittest discover -s Tests/Clients/python."""

import logging
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[4]
sys.path.insert(0, str(ROOT / "Clients/python"))
# Many tests let jobs fail on purpose.
logging.getLogger("starling").addHandler(logging.NullHandler())
