"""Programs with a release's packages and programs with today's packages use the same queue.

The programs `files/shared_queue.*` take these arguments: their role, their name, a folder, the number of programs, the number of workers,
and the jobs to add. A producer prints the results of its jobs, and a worker prints the number of results that it stored.

The programs wait for each other through files in that folder. Workers start when all jobs are added, and each holds its first job until
every worker has one. So all workers take part at the same time, however slow the machine is.
"""

import json
from concurrent.futures import ThreadPoolExecutor

from . import packages, recorded
from .cluster import Cluster
from .comparison import Difference

PROGRAMS = {"python": "shared_queue.py", "javascript": "shared_queue.mjs"}
# The packages of the producers and of the workers. Each package has one program in each language.
ROUNDS = [(["released"], ["new"]), (["new"], ["released"]), (["released", "new"], ["released", "new"])]
JOBS_PER_PRODUCER = 5


def check(release, program, folder):
    """Yields jobs without exactly one right result, and workers that did no job."""
    roots = {"released": packages.unpack(release, folder / "packages"), "new": packages.ROOT}
    for age, root in roots.items():
        packages.install(folder / age, root)
        for name in PROGRAMS.values():
            recorded.copy(name, folder / age)
    with Cluster(folder, program) as cluster:
        cluster.run()

        def run(age, language, *arguments):
            return json.loads(packages.output(language, folder / age / PROGRAMS[language], roots[age], cluster, arguments))

        added = 0
        for number, (producers, workers) in enumerate(ROUNDS, 1):
            yield from check_round(f"round {number}", producers, workers, run, folder)
            added += len(producers) * len(PROGRAMS) * JOBS_PER_PRODUCER
        for space, expected in {"shared results": added, "shared jobs": 0}.items():
            found = int(program.must("tuple", "count", space, "[null,null]", *cluster.connection()))
            if found != expected:
                yield Difference(f"the number of tuples in {space}", expected, found)


def check_round(title, producers, workers, run, folder):
    """Runs producers and workers at the same time, and yields wrong results."""
    producers, workers = ([f"{age} {language}" for age in ages for language in PROGRAMS] for ages in (producers, workers))
    for place in ("added", "holding"):
        (folder / title / place).mkdir(parents=True)
    jobs = {name: [f"job {number} of {name} in {title}" for number in range(JOBS_PER_PRODUCER)] for name in producers}
    count = len(producers) + len(workers)
    with ThreadPoolExecutor(count) as pool:

        def start(role, name, *added):
            return pool.submit(run, *name.split(), role, name, folder / title, str(count), str(len(workers)), *added)

        producing = {name: start("producer", name, *jobs[name]) for name in producers}
        working = {name: start("worker", name) for name in workers}
    stored = {name: worker.result() for name, worker in working.items()}
    received = dict.fromkeys(workers, 0)
    for name, producer in producing.items():
        for job, result in zip(jobs[name], producer.result(), strict=True):
            text, worker = json.loads(result) if result else (None, None)
            if text == job.upper() and worker in received:
                received[worker] += 1
            else:
                yield Difference(f"the result of {job}", job.upper(), result)
    for name in workers:
        if not stored[name] or stored[name] != received[name]:
            yield Difference(f"the results of the {name} worker in {title}", f"{stored[name]} stored", f"{received[name]} received")
