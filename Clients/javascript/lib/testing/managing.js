import { StarlingError } from "../errors.js";
import { encodeTuple } from "../values.js";
import { Cron } from "./cron.js";
import { normal } from "./matching.js";
import { DAY } from "./stored-queue.js";

// The verbs that add, inspect and delete jobs, in memory. Tests/Clients/jobs.json keeps them equal to the servers'.

/** @typedef {import("./stored-queue.js").StoredQueue} StoredQueue */
/** @typedef {import("../verbs.js").Fields} Fields */

/** @type {Record<string, (queue: StoredQueue, fields: Fields) => Fields>} */
export const MANAGING = {
    add(queue, { job, jobs, delay, at, ...options }) {
        if (delay !== undefined && at !== undefined) throw new StarlingError("malformed", "add: 'delay' and 'at' exclude each other", { status: 400 });
        const add = (/** @type {string} */ text) => queue.add(text, stored(options), { delay, at });
        if (jobs) return { status: "added", ids: jobs.map(add) };
        const rival = queue.rival(options.unique);
        return rival ? { status: "duplicate", id: queue.idOf(rival.tuple) } : { status: "added", id: add(job) };
    },

    retry(asked, { id }) {
        const queue = asked.queueOf(id);
        const tuple = queue.tupleOf(id);
        const [failed, first] = [queue.first("failed", `${tuple}`, null, null), queue.idOf(tuple)];
        if (!failed) return { status: "unknown" };
        const [, , priority, options] = queue.first("control", "options", tuple, null, null, null)?.fields ?? [];
        if (queue.rival(options?.unique)) return { status: "key-taken" };
        MANAGING.delete(queue, { id });
        queue.remove("control", "retried", BigInt(first), null);
        const added = queue.add(failed.fields[1], { id: first, ...options, first, priority });
        queue.write("control", ["retried", BigInt(first), BigInt(added)], { lease: 366 * DAY });
        queue.keepLinks(options ?? {}, 90 * DAY);
        return { status: "done", id: queue.link(id) ? id : first };
    },

    delete(asked, { id }) {
        const queue = asked.queueOf(id);
        const tuple = queue.tupleOf(id);
        const job = queue.job(tuple);
        if (job?.entry.holder) return { status: "running" };
        queue.end(tuple);
        queue.remove("control", "options", tuple, null, null, null);
        return { status: job || queue.remove("failed", `${tuple}`, null, null) ? "done" : "unknown" };
    },

    cancel(asked, { id }) {
        const queue = asked.queueOf(id);
        const job = queue.job(queue.tupleOf(id));
        if (!job) return { status: "unknown" };
        if (!job.entry.holder) queue.end(job.tuple);
        else if (!queue.first("control", "cancel", job.tuple)) queue.write("control", ["cancel", job.tuple], { lease: 7 * DAY });
        return { status: "done" };
    },

    clear(queue) {
        const jobs = queue.jobs().filter(({ holder }) => !holder);
        for (const { id } of jobs) queue.end(BigInt(id));
        for (const key of queue.all("control", "unique", null, null)) if (!queue.job(key.fields[2])) queue.tuples.take(key);
        queue.remove("control", "options", null, null, null, null);
        return { status: "done", deleted: jobs.length + queue.remove("failed", null, null, null), refused: 0 };
    },

    pause(queue) {
        if (!queue.first("control", "paused")) queue.write("control", ["paused"]);
        return { status: "done" };
    },

    resume(queue) {
        queue.remove("control", "paused");
        return { status: "done" };
    },

    schedule(queue, { name, cron, zone = "UTC", job, ...options }) {
        const due = new Cron(cron, zone).next(queue.tuples.now * 1000);
        const [fields, old] = [["schedule", name, cron, zone, job, stored(options)], schedules(queue, name)[0]];
        if (old && (queue.first("jobs", "tick", BigInt(old.id), null) || (old.fields[2] === cron && old.fields[3] === zone))) {
            // The tuple keeps its id, so its tick stays valid.
            queue.tuples.put("replace", { ...old, tuple: normal(JSON.parse(encodeTuple(fields))) });
        } else {
            if (old) queue.tuples.take(old);
            writeTick(queue, queue.write("control", fields), due);
        }
        return { status: "done" };
    },

    unschedule: (queue, { name }) => ({ status: queue.remove("control", "schedule", name, null, null, null, null) ? "done" : "unknown" }),

    state(asked, { id }) {
        const queue = asked.queueOf(id);
        const tuple = queue.tupleOf(id);
        const [state, { count, ...last }] = [stateInQueue(queue, tuple) ?? stateAfterEnd(queue, id, tuple), queue.failures(tuple)];
        const place = { ...(queue !== asked && { queue: queue.name }), ...(tuple !== BigInt(id) && { tuple: `${tuple}` }) };
        if (!state) return { status: "unknown", id, attempts: 0, ...place };
        const attempts = state.status === "failed" ? Math.max(1, count) : count + Number(["running", "done"].includes(state.status));
        return { id, attempts, added_at: timeOf(id), ...place, ...last, ...state };
    },

    counts(queue) {
        const jobs = queue.jobs();
        const [waiting, running] = [jobs.filter((entry) => queue.tuples.shows(entry)).length, jobs.filter(({ holder }) => holder).length];
        const [failed, paused] = [queue.all("failed", null, null, null).length, queue.first("control", "paused") !== undefined];
        return { status: "done", waiting, delayed: jobs.length - waiting - running, running, failed, paused };
    },

    failed: (queue) => ({ status: "done", jobs: queue.all("failed", null, null, null).map(({ fields: [id, job, error] }) => ({ id: queue.addedId(id), job, error })) }),
};

/**
 * Runs a schedule that is due, if there is one, and returns the take's reply.
 * @param {StoredQueue} queue
 */
export function runSchedule(queue) {
    const tick = queue.first("jobs", "tick", null, null);
    if (!tick) return undefined;
    queue.tuples.take(tick);
    const schedule = schedules(queue, null).find(({ id }) => id === `${tick.fields[1]}`);
    if (!schedule) return { status: "again" };
    const [, name, cron, zone, job, options] = schedule.fields;
    writeTick(queue, schedule.id, new Cron(cron, zone).next(Math.max(tick.fields[2], queue.tuples.now * 1000)));
    if (queue.rival(options.unique)) return { status: "again", notice: { kind: "skipped", schedule: name } };
    queue.add(job, options);
    return { status: "again" };
}

/** @type {(queue: StoredQueue, name: string | null) => import("./stored-queue.js").Found[]} */
const schedules = (queue, name) => queue.all("control", "schedule", name, null, null, null, null);

/** @type {(queue: StoredQueue, schedule: string, due: number) => string} */
const writeTick = (queue, schedule, due) => queue.write("jobs", ["tick", BigInt(schedule), due], { at: due / 1000 });

/** @param {string} id */
const timeOf = (id) => Number(BigInt(id) >> 16n) / 1000;

/**
 * Returns a job's options as its tuple has them, without the empty ones.
 * @param {Fields} options
 */
function stored(options) {
    const entries = Object.entries(options).map(([name, value]) => [name, ["then", "backoff"].includes(name) ? [value].flat() : value]);
    return Object.fromEntries(entries.filter(([name, value]) => (typeof value === "object" ? Object.keys(value).length : name !== "priority" || value !== "normal")));
}

/** @type {(queue: StoredQueue, tuple: bigint) => Fields | undefined} */
const stateInQueue = (queue, tuple) => {
    const { entry, text: job } = queue.job(tuple) ?? {};
    if (!entry) return undefined;
    if (queue.tuples.shows(entry)) return { status: "waiting", job };
    if (!entry.holder) return { status: "delayed", job, due_in: entry.since - queue.tuples.now };
    const running = queue.first("running", tuple, null, null, null);
    return { status: "running", job, ...(running && { started_at: timeOf(running.id), worker: running.fields[1], progress: running.fields[3] }) };
};

/** @type {(queue: StoredQueue, id: string, tuple: bigint) => Fields | undefined} */
const stateAfterEnd = (queue, id, tuple) => {
    const [done, failed] = [queue.first("results", id, null), queue.first("failed", `${tuple}`, null, null)];
    if (done) return { status: "done", finished_at: timeOf(done.id), result: done.fields[1] };
    return failed && { status: "failed", finished_at: timeOf(failed.id), job: failed.fields[1], error: failed.fields[2] };
};
