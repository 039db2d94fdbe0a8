import { lastFailedAttempt } from "./attempts.js";
import { countAll, locate } from "./hidden.js";
import { tupleOf } from "./job-ids.js";
import { withJSON } from "./job.js";
import { any } from "./templates.js";

// Where a job stands, and how many jobs a queue has.

/** @typedef {import("./client.js").Tuplespace} Tuplespace */
/** @typedef {import("./job.js").Spaces} Spaces */

/**
 * Returns the cluster's time at which the tuple with this id was written.
 * @param {bigint} id
 */
export const timeOf = (id) => new Date(Number(id >> 16n));

/**
 * @param {Tuplespace} client
 * @param {Spaces} spaces
 */
export async function countsOf(client, spaces) {
    const { groups, held } = await countAll(client.store, spaces.name("jobs"));
    // Jobs have two or four fields, and ticks three.
    const sum = (/** @type {"visible" | "reserved"} */ kind) => groups.reduce((sum, group) => sum + ([2, 4].includes(group.fields) ? group[kind] : 0), 0);
    const failed = await client.space(spaces.name("failed")).count([any, any, any]);
    const isPaused = (await client.space(spaces.name("control")).count(["paused"])) > 0;
    return { waiting: sum("visible"), delayed: sum("reserved"), running: held, failed, isPaused };
}

/**
 * @param {Tuplespace} client
 * @param {Spaces} spaces
 * @param {bigint} id
 * @returns {Promise<import("../index.js").JobState>}
 */
export async function stateOf(client, spaces, id) {
    const present = await tupleOf(client, spaces, id);
    const found = await find(client, spaces, present, id);
    if (!found) return withJSON({ id, status: /** @type {const} */ ("unknown"), attempts: 0 });
    const last = await lastFailedAttempt(client, spaces, present);
    const failures = last?.number ?? Number(found.status === "failed");
    const attempts = failures + Number(found.status === "running" || found.status === "done");
    return withJSON({ id, attempts, addedAt: timeOf(id), error: last?.error, traceback: last?.traceback || undefined, ...found });
}

/**
 * A job ends in the same transaction that writes its result. So it is found in one place, if the space of jobs comes first.
 * @param {Tuplespace} client
 * @param {Spaces} spaces
 * @param {bigint} id
 * @param {bigint} job the job's id; `id` is that of its present tuple
 * @returns {Promise<Omit<import("../index.js").JobState, "id" | "attempts"> | undefined>}
 */
async function find(client, spaces, id, job) {
    /** @type {(part: import("./job.js").Part, ...template: unknown[]) => Promise<{ id: bigint, fields: any } | undefined>} */
    const first = async (part, ...template) => (await client.space(spaces.name(part)).readAll(template, { limit: 1 }))[0];
    const text = any(String);
    const located = await locate(client.store, spaces.name("jobs"), id);
    if (located?.fields[0] === "job") {
        const what = located.fields[1];
        if (!located.isHidden) return { status: "waiting", job: what };
        if (located.reservation) return { status: "delayed", job: what, dueAt: new Date(client.store.servers.wallClock() + located.seconds * 1000) };
        const running = await first("running", id, text, text, text);
        return { status: "running", job: what, ...(running && { startedAt: timeOf(running.id), worker: running.fields[1], progress: running.fields[3] }) };
    }
    const done = await first("results", `${job}`, text);
    if (done) return { status: "done", finishedAt: timeOf(done.id), result: done.fields[1] };
    const failed = await first("failed", `${id}`, text, text);
    return failed && { status: "failed", finishedAt: timeOf(failed.id), job: failed.fields[1], error: failed.fields[2] };
}
