"""A worker with the package that PYTHONPATH names."""

from echo import echo

import starling

with starling.connect() as client:
    client.queue("bench").work(echo)
