"""on_rq.py PORT works, and on_rq.py PORT COUNT JOB adds jobs."""

import sys

from echo import echo
from redis import Redis
from rq import Queue, SimpleWorker

port, *adding = sys.argv[1:]
connection = Redis("127.0.0.1", int(port))
queue = Queue("bench", connection=connection)
if adding:
    count, job = adding
    queue.enqueue_many([Queue.prepare_data(echo, (job,), result_ttl=86_400) for _ in range(int(count))])
else:
    # This is RQ's quicker worker, which does not fork for each job.
    SimpleWorker([queue], connection=connection).work(logging_level="ERROR")
