"""on_celery.py PORT works, and on_celery.py PORT COUNT JOB adds jobs."""

import sys

from celery import Celery
from echo import echo

port, *adding = sys.argv[1:]
# Database 0 has only the results, so its size is their number.
app = Celery(broker=f"redis://127.0.0.1:{port}/1", backend=f"redis://127.0.0.1:{port}/0")
# With late acknowledgements, a job outlives its worker, as in Starling.
app.conf.update(task_acks_late=True, worker_redirect_stdouts=False, worker_enable_remote_control=False)
task = app.task(name="echo")(echo)
if adding:
    count, job = adding
    for _ in range(int(count)):
        task.delay(job)
else:
    app.worker_main(["worker", "--pool=solo", "--loglevel=ERROR", "--without-gossip", "--without-mingle", "--without-heartbeat"])
