/* oxlint-disable unicorn/no-thenable -- an option of jobs */
import { StarlingError } from "../errors.js";
import { PRIORITIES, writesResult } from "../job.js";
import { runSchedule } from "./managing.js";
import { DAY, isPlain, StoredQueue } from "./stored-queue.js";

// The verbs of workers, in memory and without deaths. Tests/Clients/jobs.json keeps them equal to the servers'.

/** @typedef {import("../verbs.js").Fields} Fields */
/** @typedef {NonNullable<ReturnType<StoredQueue["job"]>>} Job */
/** @typedef {{ session: string, returned?: { space: string, priority: string, newest: bigint, last?: bigint } }} Seat a session, and the jobs that it has put back */
/** @typedef {(queue: StoredQueue, fields: Fields, seat: Seat) => Fields} Verb */
/** @typedef {(queue: StoredQueue, job: Job, fields: Fields, seat: Seat) => Fields} Rule */

/** @type {(rule: Rule) => Verb} */
const withTicket = (rule) => (queue, fields, seat) => {
    const { ticket = heldBy(queue, seat)?.ticket } = fields;
    // A running tuple outlives its session, and a session may outlive the lease of that tuple.
    const running = queue.all("running", null, null, null, null).find(({ id }) => id === ticket);
    const job = ticket && queue.job(running?.fields[0] ?? queue.jobs().find(({ holder }) => holder?.ticket === ticket)?.id);
    return job ? rule(queue, job, fields, seat) : { status: "lost" };
};

/** @type {Record<string, Verb>} */
export const WORKING = {
    take(queue, fields, seat) {
        if (heldBy(queue, seat)) throw new StarlingError("malformed", "a session holds one job at a time", { status: 400 });
        if (queue.first("control", "paused")) return { status: "none" };
        const scheduled = runSchedule(queue);
        if (scheduled) return scheduled;
        const job = mostUrgent(queue, seat);
        return job ? begin(queue, job, fields, seat) : { status: "none" };
    },

    adopt(queue, fields, seat) {
        const job = queue.job(fields.id);
        return job?.entry.holder?.session === seat.session ? begin(queue, job, fields, seat) : { status: "lost" };
    },

    finish: (queue, fields, seat) => ({ ...withTicket(finish)(queue, fields, seat), next: fields.next && WORKING.take(queue, fields.next, seat) }),

    fail: withTicket((queue, job, fields, seat) => (!fields.permanent && endIfCancelled(queue, job, seat)) || fail(queue, job, fields, seat)),

    release: withTicket((queue, job, fields, seat) => {
        const reply = endIfCancelled(queue, job, seat) ?? putBack(queue, job, fields, seat);
        return fields.delay === undefined ? { status: "done" } : reply;
    }),

    progress: withTicket((queue, _, { ticket, progress }) => {
        const running = queue.tuples.entries.get(ticket);
        if (running) queue.tuples.put("replace", { ...running, tuple: [...running.tuple.slice(0, 3), progress] });
        return { status: "done" };
    }),

    check: withTicket((queue, { tuple }) => ({ status: queue.first("control", "cancel", tuple) ? "cancelled" : "running" })),

    stopping(queue, { worker }) {
        const own = queue.all("running", null, null, null, null).filter(({ fields: [tuple, name] }) => `${name} (`.startsWith(`${worker} (`) && queue.job(tuple)?.entry.holder);
        for (const running of own) queue.tuples.put("replace", { ...running, tuple: [running.tuple[0], `${worker} (stopping; ${own.length} at once)`, ...running.tuple.slice(2)] });
        return { status: "done" };
    },

    report(queue, { worker, leave }) {
        queue.remove("control", "worker", worker);
        if (!leave) queue.write("control", ["worker", worker], { lease: 60 });
        return { status: "done" };
    },
};

/** @type {(queue: StoredQueue, seat: Seat) => import("./tuples.js").Holder | undefined} */
const heldBy = ({ tuples }, { session }) => [...tuples.entries.values()].find(({ holder }) => holder?.ticket && holder.session === session)?.holder;

/** @type {(queue: StoredQueue, seat: Seat) => Job | undefined} */
const mostUrgent = (queue, { returned }) => {
    const waiting = queue.jobs().filter((entry) => queue.tuples.shows(entry));
    for (const priority of PRIORITIES) {
        const jobs = waiting.filter(({ tuple }) => (tuple[2] ?? "normal") === priority);
        if (!jobs.length) continue;
        if (!returned?.last || returned.priority !== priority || returned.space !== jobs[0].space) return queue.job(jobs[0].id);
        // After each job that has returned, a newer one gets its turn.
        const [afterAll, afterLast] = [returned.newest, returned.last].map((start) => jobs.find(({ id }) => BigInt(id) > start));
        returned.last = undefined;
        return queue.job((afterAll ?? afterLast ?? jobs[0]).id);
    }
    return undefined;
};

/** @type {Rule} */
const begin = (queue, { entry, tuple, text, priority, options }, { worker, concurrency = 1, attempts, limit }, { session }) => {
    queue.remove("running", tuple, null, null, null);
    const ticket = queue.write("running", [tuple, concurrency > 1 ? `${worker} (${concurrency} at once)` : worker, text, ""], { lease: 7 * DAY });
    // No acknowledgement reaches this number.
    queue.tuples.take(entry, { holder: { session, sequence: Infinity, ticket } });
    const job = { id: options.first ?? entry.id, tuple: entry.id, job: text, priority, options: isPlain(priority, options) ? undefined : options };
    return { status: "job", ticket, ...job, attempt: queue.failures(tuple).count + 1, attempts: options.attempts ?? attempts, limit: options.limit ?? limit };
};

/** @type {Rule} */
const finish = (queue, { tuple, priority, options }, { steps, result = writesResult(steps ?? [], queue.name) ? undefined : "", keep = 7 * DAY }) => {
    const { unique: _unique, first: _first, id = `${tuple}`, then: [next, ...then] = [], ...inherited } = options;
    const isDuplicate = result !== undefined && queue.first("results", id, null);
    // Only the steps can be refused, so they come first.
    if (steps && !isDuplicate) queue.tuples.transact({ steps });
    queue.end(tuple);
    if (isDuplicate) return { status: "duplicate" };
    if (result !== undefined) {
        queue.write("results", [id, result], { lease: options.keep ?? keep });
        if (next) {
            const [following, lease] = [new StoredQueue(queue.tuples, next), Math.max(options.keep ?? keep, 7 * DAY)];
            following.writeLink(id, following.add(result, { ...inherited, priority, id, ...(then.length && { then }) }), queue.name, null, lease);
            queue.writeLink(id, queue.idOf(tuple), queue.link(id)?.[3] ?? null, next, lease);
        } else queue.keepLinks(options, options.keep ?? keep);
    }
    return { status: "done" };
};

/** @type {Rule} */
const fail = (queue, job, { error, traceback = "", permanent, attempts, backoff = [], delay }, seat) => {
    const { tuple, text, priority, options } = job;
    const [attempt, most] = [queue.failures(tuple).count + 1, options.attempts ?? attempts];
    const pauses = [delay ?? options.backoff ?? (most ? backoff : 0)].flat();
    const pause = permanent || attempt >= (most ?? 5) ? undefined : (pauses.slice(0, attempt).at(-1) ?? Math.min(2 ** (attempt - 1), 300));
    const lease = pause === undefined ? 90 * DAY : pause + 7 * DAY;
    queue.write("errors", [`${tuple}`, error], { lease });
    queue.write("errors", [`${tuple}`, attempt, error, traceback], { lease });
    queue.keepLinks(options, lease);
    if (pause !== undefined) return { ...putBack(queue, job, { delay: pause }, seat), status: "retry", attempt, error, retry_in: pause };
    queue.end(tuple);
    queue.write("failed", [`${tuple}`, text, error], { lease });
    if (!isPlain(priority, options)) queue.write("control", ["options", tuple, priority, options, options.unique ?? null], { lease });
    return { status: "failed", attempt, error };
};

/** @type {(queue: StoredQueue, job: Job, seat: Seat) => Fields | undefined} */
const endIfCancelled = (queue, job, seat) =>
    queue.first("control", "cancel", job.tuple) && { ...fail(queue, job, { error: "it was cancelled", permanent: true }, seat), cancelled: true };

/** @type {Rule} */
const putBack = (queue, { entry, tuple, priority }, { delay }, seat) => {
    if (delay !== undefined && entry.holder?.session === seat.session) {
        const newest = seat.returned && seat.returned.newest > tuple ? seat.returned.newest : tuple;
        seat.returned = { space: entry.space, priority, newest, last: tuple };
    }
    queue.remove("running", tuple, null, null, null);
    queue.tuples.put("return", { ...entry, holder: undefined, since: delay ? queue.tuples.now + delay : 0 });
    return { status: "done" };
};
