"""Uses all that the Python package offers, as a program does, and prints each result as a line of JSON.

The check runs it with the package on PYTHONPATH and the cluster in STARLING_CLIENT_FILE. It prints nothing that differs each time.
"""

import asyncio
import datetime
import json
import time
from concurrent.futures import ThreadPoolExecutor

import starling
from starling import ANY, Symbol, aio, between, prefix, regex, steps, testing

PAST = datetime.datetime(2001, 1, 1, tzinfo=datetime.UTC)


def say(name, result):
    """Prints a result. What JSON does not know is printed as Python shows it."""
    print(json.dumps([name, result], default=repr), flush=True)


def fails(name, call, *arguments, **named):
    """Prints as what kind of error a call fails, and with which code."""
    try:
        say(name, call(*arguments, **named))
    except starling.StarlingError as error:
        kinds = [kind.__name__ for kind in (starling.ConfigurationError, starling.NoMatch) if isinstance(error, kind)]
        say(name, {"code": error.code, "kinds": kinds, "is_final": error.is_final, "may_be_done": error.may_be_done})
        say(f"{name}: retry after", error.retry_after)
    except Exception as error:
        say(name, type(error).__name__)


def spaces(client):
    """All that a space can do."""
    space = client.space("python")
    say("name", space.name)
    start = space.position("a", int)
    first = space.write("a", 1, lease=600)
    say("write", isinstance(first, int))
    say("write if absent", [space.write("a", 1, if_absent=("a", int)), space.write("b", 1, if_absent=("b", int)) > first])
    say("put", space.put("a", 2, instead_of=("a", int)) == first)
    say("read", space.read("a", int, timeout=5))
    say("read nothing", space.read("nothing"))
    say("renew", [space.renew(first, 60), space.renew(first, None), space.renew(1, 60)])
    say("replace", [space.replace(first, "a", 3), space.replace(1, "a", 3)])
    say("update", space.update("a", int, change=lambda name, number: (name, number + 1), timeout=5))
    events = space.events("a", int, after=start)
    say("events", [(event.kind, event.fields, event.caller, event.id == first) for _, event in zip(range(4), events, strict=False)])
    say("remove", [space.remove(first), space.remove(first)])
    values = [None, True, -1, 2**60, 0.5, "é", b"\0\xff", Symbol("s"), [1, ["x"]], {"k": None}]
    for number, value in enumerate(values):
        space.write("value", number, value)
    say("values", [fields[2] for _, fields in space.read_all("value", int, ANY).tuples])
    patterns = {"type": bytes, "symbol": Symbol, "none": None, "prefix": prefix("é"), "regex": regex("^.$"), "between": between(0, 1)}
    say("patterns", {name: space.count("value", int, pattern) for name, pattern in patterns.items()})
    say("a range", space.count("value", range(2, 4), ANY))
    page = space.read_all("value", int, ANY, limit=3, newest=True)
    say("a page", [found.fields[1] for found in page.tuples])
    say("the next page", [found.fields[1] for found in space.read_all("value", int, ANY, limit=20, newest=True, after=page.next).tuples])
    say("take all", len(space.take_all("value", between(4, 9), ANY, limit=5, newest=False, after=None).tuples))
    say("pop", space.pop("value", int, ANY, timeout=5))
    many = space.write_all((("many", number) for number in range(1200)), lease=600)
    say("write all", [len(many), many == sorted(many), space.count("many", int)])


def held(client):
    """Tuples that are taken to work on them."""
    jobs = client.space("python jobs")
    jobs.write("job", 1)
    with jobs.take("job", int, timeout=5) as (name, number):
        say("a taken tuple", [name, number, jobs.count("job", int)])
    jobs.write("job", 2)
    job = jobs.take("job", int)
    say("held", [bool(job), job.fields, isinstance(job.id, int)])
    job.release()
    job = jobs.take("job", int)
    job.finish(steps.write("python results", "done", 2))
    jobs.write("job", 3)
    unique = steps.absent("python results", "done", 2)
    say("finish unless done", jobs.take("job", int).finish_unless_done(unique, steps.write("python results", "done", 2)))
    jobs.write("job", 4)
    jobs.take("job", int).acknowledge()
    say("nothing is left", [jobs.count(ANY, ANY), client.space("python results").count("done", int), bool(jobs.take("job", int))])
    fails("a block without a match", lambda: jobs.take("job", int).__enter__())


def transactions(client):
    """Several things as one."""
    client.space("python a").write("x", 5)
    move = steps.transaction(
        steps.write("python b", steps.bound("n"), steps.id_of(0), lease=60), guard=steps.take("python a", "x", steps.bind("n", int))
    )
    done = client.run(move, timeout=5)
    say("a transaction", [done.alternative, done.results[0].fields, len(done.results)])
    say("a transaction that waits in vain", client.run(move, timeout=0.1))
    replace = steps.transaction(steps.read("python b", int, int), steps.replace(1, 6), steps.take_if_any("python a", ANY))
    say("a transaction with other steps", len(client.run(replace).results))
    fails("a transaction that fails", client.run, steps.transaction(steps.take("python a", ANY)))
    later = client.space("python later")
    times = [{"delay": 600}, {"at": 1}, {"at": PAST}]
    client.run(steps.transaction(*(steps.write(later.name, number, **when) for number, when in enumerate(times))))
    say("tuples that show later", [found.fields for found in later.read_all(int).tuples])
    client.run(steps.transaction(steps.replace(0, steps.bound("n", plus=5)), guard=steps.read(later.name, steps.bind("n", int))))
    say("a transaction that adds", later.count(6))
    say("a transaction that holds", [client.run(steps.transaction(guard=steps.hold(later.name, 6))).results[0].fields, later.count(6)])


def ready_parts(client):
    """The queue, the lock and the election."""
    queue = client.queue("python queue")
    job = queue.add("tea")
    say("work", queue.work(str.upper, timeout=0.1, attempts=2))
    say("a result", [queue.result(job, timeout=5), queue.result(1)])
    lock = client.lock("python lock", holder="ada", lease=20.0)
    with lock as token:
        say("a lock", [token == lock.token, lock.is_held, client.lock("python lock").acquire(timeout=0.1)])
    say("a free lock", lock.is_held)
    election = client.election("python", candidate="ada", lease=20.0)
    say("an election", election.acquire(timeout=5) is not None)
    election.release()
    visits = client.counter("python")
    say("a counter", [visits.value(), visits.add(), visits.add(5), visits.add(-2), visits.value()])
    calls = client.limiter("python", 2, 600)
    say("a limiter", [calls.wait(), calls.wait(timeout=5), calls.wait(timeout=0.1)])


def options(client):
    """What can be said of a job."""
    queue = client.queue("python options")
    ids = [queue.add(priority, priority=priority, attempts=2, limit=60, keep=600) for priority in ("low", "normal", "high")]
    order = []
    say("work by priority", [queue.work(lambda what: order.append(what) or what, timeout=0), order, queue.result(ids[0])])
    ids = queue.add_all(["tea", "milk"], priority="low", attempts=2, limit=60, keep=600)
    say("add all", [queue.work(str.upper, 0, 2, concurrency=2, limit=60, keep=600), [queue.result(id) for id in ids]])
    ids = [queue.add("later", delay=0.2), *queue.add_all(["much later"], delay=600)]
    job = queue.take(timeout=30)
    say("a job for later", [job.id == ids[0], job.fields, queue.finish(job, "done"), queue.result(ids[0])])
    say("delete a job", [queue.delete(ids[1]), queue.delete(ids[1])])
    ids = [queue.add("tea", at=PAST, unique="today"), queue.add("milk", at=1, unique="today")]
    say("a unique job", [ids[0] == ids[1], queue.work(str.upper, timeout=0), queue.add("tea", unique="today") > ids[0]])
    chain = ["python second", "python third"]
    id = client.queue("python first").add("tea", then=chain)
    say("a chain", [client.queue(name).work(lambda what: what + "!", timeout=0) for name in ["python first", *chain]])
    say("the result of a chain", client.queue(chain[-1]).result(id))
    say("wait for a chain", [client.queue("python first").wait(id, 30), client.queue("python first").state(id).queue])
    say("a grace", client.queue("python first").work(str.upper, timeout=0, grace=20))
    fails("wait for no job", client.queue("python first").wait, 7)


def failures(client):
    """Jobs that fail, and those that are given up."""
    queue = client.queue("python failures")
    id = queue.add("tea", priority="high")
    say("fail", [queue.fail(queue.take(timeout=30), "no water", attempts=2) for _ in range(2)])
    say("failed", [[failed.id == id, failed.job, failed.error] for failed in queue.failed()])
    fails("wait for a failed job", queue.wait, id)
    again = queue.retry(id)
    say("retry", [again > id, queue.retry(id), queue.take(timeout=5).fields[:3]])
    queue = client.queue("python late")
    queue.add("tea", limit=0.2, attempts=1)
    say("a job that takes too long", [queue.work(lambda _: time.sleep(30), timeout=0), [failed.job for failed in queue.failed()]])
    queue.add("tea")
    fails("work that fails", queue.work, lambda _: 1 / 0)
    queue.pause()
    paused = queue.work(str.upper, timeout=0)
    queue.resume()
    say("a pause", [paused, queue.work(str.upper, timeout=0)])


def questions(client):
    """Jobs whose results somebody waits for, and those that come again and again."""
    queue = client.queue("python questions")

    def answer(question, job):
        job.progress("half")
        return json.dumps([{"tea?": "yes"}[question], job.id > 0, job.attempt, job.is_lost, queue.progress(job.id)])

    with ThreadPoolExecutor() as pool:
        working = pool.submit(queue.work, answer, attempts=1)
        say("ask", json.loads(queue.ask("tea?")))
        fails("ask what nobody knows", queue.ask, "why?", timeout=30)
        queue.stop()
        say("stop", working.result())
    fails("ask nobody", queue.ask, "tea?", timeout=0.1)
    say("no progress", queue.progress(1))
    for cron in ("@daily", "0 7 * * mon-fri"):
        queue.schedule("report", cron, "weather", "Europe/Berlin", priority="high", attempts=2, limit=60, keep=600, then="python mail")
    say("schedules", [schedule._asdict() for schedule in queue.schedules()])
    say("unschedule", [queue.unschedule("report"), queue.unschedule("report")])


def states(client):
    """The state of a job, its headers and back-off, and the numbers of a queue's jobs."""
    queue, headers, seen = client.queue("python states"), {"traceparent": "00-1"}, []

    def brew(what, job):
        state = queue.state(job.id)
        seen.append([what, job.headers, state.status, state.started_at is not None, bool(state.worker)])
        if what == "mud":
            raise starling.PermanentError("no drink")
        if what == "milk":
            raise ValueError("sour")

    def failed(failure):
        seen.append([failure.queue, failure.id in ids, failure.job, failure.headers, failure.attempt, str(failure.error), failure.retry_in])

    ids = [queue.add("tea", headers=headers, backoff=600), *queue.add_all(["milk", "mud"], headers=headers, backoff=[600, 900])]
    say("a waiting job", [queue.state(ids[0]).status, queue.state(str(ids[0])).job, queue.state(1).status])
    say("work with a hook", [queue.work(brew, timeout=0, attempts=3, backoff=700, on_failure=failed), seen])
    for name, state in zip(("done", "delayed", "failed"), map(queue.state, ids), strict=True):
        times = [moment is not None for moment in (state.added_at, state.due_at, state.finished_at)]
        say(f"a {name} job", [state.status, state.job, state.attempts, state.result, state.progress, bool(state.traceback), times])
    say("counts", queue.counts()._asdict())
    say("clear", [queue.clear(), queue.counts()._asdict()])
    queue.add("slow", limit=0.2, attempts=1)
    queue.work(lambda _: time.sleep(30), timeout=0, on_failure=lambda failure: seen.append(failure.error))
    say("the error of a time limit", isinstance(seen[-1], starling.TimeLimitExceeded))
    queue.schedule("report", "@yearly", "weather", unique="report", backoff=600, headers=headers)
    say("a schedule without overlaps", [schedule._asdict() for schedule in queue.schedules()])


def without_server(_):
    """The client for tests."""
    with testing.connect() as client:
        queue = client.queue("python testing")
        id = queue.add("tea", delay=3600)
        before = queue.work(str.upper, timeout=0)
        client.advance(3600)
        say("without a server", [before, queue.work(str.upper, timeout=0), queue.result(id)])


def errors(client):
    """What is wrong is refused, and how."""
    fails("no tuple", client.space("python").write, object())
    fails("a bad expression", client.space("python").read, regex("("))
    fails("a bad space", client.space, "")
    fails("a bad priority", client.queue("python").add, "tea", priority="urgent")
    fails("a bad schedule", client.queue("python").schedule, "never", "0 0 30 2 *", "tea")
    fails("a bad limit", client.limiter, "python", 0, 1)
    fails("a bad time", client.queue("python").add, "tea", delay=1e9)
    fails("a bad setting", starling.connect, transport="pigeon")
    fails("a closed client", closed)


def closed():
    """Uses a client that is closed."""
    client = starling.connect(token="", timeout=10, session_timeout=30.0, transport="http")
    client.close()
    return client.space("python").count(ANY)


async def asynchronous():
    """The same for `asyncio`, as far as it is written in another way."""
    async with aio.connect() as client:
        space = client.space("python async")
        await space.write("a", 1)
        async with space.take("a", int, timeout=5) as fields:
            say("async: a taken tuple", fields)
        await space.write("a", 2)
        held = await space.take("a", int)
        say("async: held", [held.id > 0, held.fields])
        await held.acknowledge()
        start = await space.position("a", int)
        await space.write("a", 3)
        async for event in space.events("a", int, after=start):
            say("async: an event", [event.kind, event.fields])
            break
        queue = client.queue("python async queue")
        job = await queue.add("tea")

        async def brew(what):
            return what.upper()

        say("async: work", [await queue.work(brew, timeout=0.1), await queue.result(job)])
        async with client.lock("python async lock") as token:
            say("async: a lock", token > 0)
        await asynchronous_questions(client)


async def asynchronous_questions(client):
    """Jobs whose results somebody waits for, and what many programs count."""
    queue = client.queue("python async questions")

    async def answer(question, job):
        await job.progress("half")
        return json.dumps([question, job.id > 0, job.attempt, job.is_lost, await queue.progress(job.id)])

    working = asyncio.create_task(queue.work(answer, attempts=1, concurrency=2))
    say("async: ask", json.loads(await queue.ask("tea?")))
    queue.stop()
    say("async: stop", await working)
    # In the package of 0.1c, a take of the stopped worker may still be waiting, and would delay the first job.
    queue = client.queue("python async by hand")
    ids = await queue.add_all(["tea", "milk"])
    say("async: finish", [await queue.finish(await queue.take(timeout=5), "done"), await queue.result(ids[0])])
    say("async: fail", [await queue.fail(await queue.take(timeout=5), "no milk", 1), len(await queue.failed())])
    say("async: no job", await queue.take(timeout=0))
    say("async: states", [(await queue.state(ids[1])).status, (await queue.counts())._asdict(), await queue.clear()])
    async with testing.connect_async() as memory:
        await memory.space("python async").write("a", lease=60)
        memory.advance(61)
        say("async: without a server", await memory.space("python async").count("a"))
    say("async: write all", len(await client.space("python async").write_all([("many", 1), ("many", 2)])))
    say("async: a counter", [await client.counter("python async").add(3), await client.counter("python async").value()])
    say("async: a limiter", await client.limiter("python async", 1, 600).wait(timeout=5))


with starling.connect() as everything:
    for part in (spaces, held, transactions, ready_parts, options, failures, questions, states, without_server, errors):
        part(everything)
asyncio.run(asynchronous())
