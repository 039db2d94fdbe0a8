import { logFailure } from "./attempts.js";
import { writeAll } from "./bulk.js";
import { clear, deleteJob } from "./deleting.js";
import { isCode, PermanentError, StarlingError } from "./errors.js";
import { HeldJob } from "./held-job.js";
import { locate } from "./hidden.js";
import { jobOf, jobsByTuple, retrying, tupleOf } from "./job-ids.js";
import { countsOf, stateOf } from "./job-state.js";
import { JOB_OPTIONS, jobId, jobTuple, KEPT, Spaces, withJSON } from "./job.js";
import { checkOptions } from "./options.js";
import { Outage } from "./outage.js";
import { Schedules } from "./schedules.js";
import { Taker } from "./taker.js";
import { any, idOf } from "./templates.js";
import { untilTerminated } from "./termination.js";
import { Work } from "./work.js";

/** @typedef {import("./held.js").Held} Held */
/** @typedef {{ timeout?: number, signal?: AbortSignal }} Waiting */
/** @typedef {{ delay?: number, at?: Date | number }} Later */
/** @typedef {import("./job.js").JobOptions & Later} Options */

/** The maximum number of jobs in one transaction. */
const AT_ONCE = 500;
const ADDING = [...JOB_OPTIONS, "delay", "at"];
const WAITING = ["timeout", "signal"];

/** A work queue that loses no job when a worker or server dies. `job.js` describes its tuples, and index.d.ts documents its methods. */
export class Queue {
    #client;
    #spaces;
    #schedules;
    #taker;
    #works = /** @type {Set<Work>} */ (new Set());

    /**
     * @param {import("./client.js").Client} client
     * @param {string} name
     */
    constructor(client, name) {
        this.#client = client;
        this.#spaces = new Spaces(name);
        this.#schedules = new Schedules(client, this.#spaces);
        this.#taker = new Taker(client, this.#spaces, this.#schedules);
        this.jobs = this.#space("jobs");
        this.results = this.#space("results");
    }

    /** @param {import("./job.js").Part} part */
    #space(part) {
        return this.#client.space(this.#spaces.name(part));
    }

    // MARK: Adding

    /**
     * @param {string} job
     * @param {Options} options
     */
    async add(job, { delay, at, ...options } = {}) {
        checkOptions("add", options, ADDING);
        const write = { write: { space: this.jobs, tuple: jobTuple(this.#spaces.queue, job, options), delay, at } };
        if (options.unique === undefined) return await this.#written([{ steps: [write] }]);
        const space = this.#spaces.name("control");
        const there = { guard: { read: { space, template: ["unique", options.unique, any(BigInt)] } } };
        return await this.#written([there, { steps: [write, { write: { space, tuple: ["unique", options.unique, idOf(1)] } }] }]);
    }

    /**
     * Runs the transaction. Returns the id of the new job, or of the job that already has the unique key.
     * @param {import("./transactions.js").Alternative[]} alternatives
     * @returns {Promise<bigint>}
     */
    async #written(alternatives) {
        const done = await this.#client.run(alternatives);
        const [guard, job] = done?.results ?? [];
        return guard ? await jobOf(this.#client, this.#spaces, BigInt(guard.fields[2])) : job.id;
    }

    /**
     * @param {readonly string[]} jobs
     * @param {Options} options
     */
    async addAll(jobs, { delay, at, ...options } = {}) {
        checkOptions("addAll", options, ADDING);
        if (!Array.isArray(jobs)) throw new StarlingError("malformed", `addAll takes an array of jobs, not ${typeof jobs}`);
        if (options.unique !== undefined) throw new StarlingError("malformed", "jobs that are added at once cannot have the same unique key: add them one by one");
        const written = await writeAll(this.#client.store, this.jobs.name, jobs.map((job) => jobTuple(this.#spaces.queue, job, options)), { delay, at, atOnce: AT_ONCE });
        return written.map(({ id }) => id);
    }

    /**
     * @param {string} job
     * @param {Waiting} options
     * @returns {Promise<string | null>}
     */
    async ask(job, { timeout = 60, signal, ...others } = {}) {
        checkOptions("ask", others, WAITING);
        const { id } = await this.jobs.writeTuple(jobTuple(this.#spaces.queue, job), { lease: timeout, signal });
        const answered = { guard: { take: { space: this.results, template: [`${id}`, any(String)] } } };
        const givenUp = { guard: { read: { space: this.#spaces.name("failed"), template: [`${id}`, any(String), any(String)] } } };
        const done = await this.#client.run([answered, givenUp], { timeout, signal });
        const fields = done?.results[0].fields;
        if (done?.alternative === 1) throw new StarlingError("job-failed", fields[2]);
        return fields?.[1] ?? null;
    }

    // MARK: Results and failures

    /**
     * @param {bigint | string} id
     * @param {Waiting} [options]
     * @returns {Promise<string | null>}
     */
    async result(id, options) {
        return (await this.results.read([`${jobId(id)}`, any(String)], options))?.[1] ?? null;
    }

    /**
     * @param {bigint | string} id
     * @returns {Promise<string | null>}
     */
    async progress(id) {
        return (await this.#space("running").read([await this.#tuple(id), any(String), any(String), any(String)]))?.[3] ?? null;
    }

    /** @param {bigint | string} id */
    async state(id) {
        return await stateOf(this.#client, this.#spaces, jobId(id));
    }

    async counts() {
        return await countsOf(this.#client, this.#spaces);
    }

    /** Returns the jobs that have used all their attempts, the oldest first. */
    async failed() {
        const found = [];
        const jobs = await jobsByTuple(this.#client, this.#spaces);
        for (let after = /** @type {bigint | undefined} */ (undefined); ; ) {
            const page = await this.#space("failed").readAll([any(String), any(String), any(String)], { after });
            for (const { fields } of page) found.push(withJSON({ id: jobs.get(BigInt(fields[0])) ?? BigInt(fields[0]), job: fields[1], error: fields[2] }));
            if (page.next === undefined) return found;
            after = page.next;
        }
    }

    /**
     * @param {bigint | string} id
     * @returns {Promise<bigint | null>}
     */
    async retry(id) {
        const { first, again } = await retrying(this.#client, this.#spaces, jobId(id));
        try {
            return (await this.#client.run(again)) && first;
        } catch (error) {
            if (isCode(error, "statement-failed")) return null;
            throw error;
        }
    }

    /** @param {bigint | string} id */
    async delete(id) {
        return await deleteJob(this.#client, this.#spaces, await this.#tuple(id));
    }

    /** @param {bigint | string} job */
    async cancel(job) {
        const id = await this.#tuple(job);
        if (!(await locate(this.#client.store, this.#spaces.name("jobs"), id))) return false;
        if (!(await deleteJob(this.#client, this.#spaces, id))) await this.#space("control").writeTuple(["cancel", id], { lease: KEPT.running });
        return true;
    }

    /** @param {bigint | string} id */
    async #tuple(id) {
        return await tupleOf(this.#client, this.#spaces, jobId(id));
    }

    async clear() {
        return await clear(this.#client, this.#spaces);
    }

    // MARK: Schedules and pauses

    /**
     * @param {string} name
     * @param {string} cron
     * @param {string} job
     * @param {import("./job.js").JobOptions & { zone?: string }} [options]
     */
    async schedule(name, cron, job, options) {
        checkOptions("schedule", options, [...JOB_OPTIONS, "zone"]);
        await this.#schedules.set(name, cron, job, options);
    }

    /** @param {string} name */
    async unschedule(name) {
        return await this.#schedules.remove(name);
    }

    async schedules() {
        return await this.#schedules.all();
    }

    async pause() {
        await this.#space("control").writeIfAbsent(["paused"], ["paused"]);
    }

    async resume() {
        await this.#space("control").takeAll(["paused"]);
    }

    // MARK: Working

    /** @param {Waiting} [options] */
    async take(options) {
        checkOptions("take", options, WAITING);
        while (true) {
            const held = await this.#taker.take(options);
            if (held?.hasDiedAlone && held.job.attempts) logFailure(this.#client.logger, await held.countDeath(held.job.attempts));
            if (!held?.isOver) return held;
        }
    }

    /**
     * @param {Held} job
     * @param {string} [result]
     */
    async finish(job, result) {
        const held = this.#ours(job);
        try {
            return await held.store(result);
        } catch (error) {
            if (held.isLost) return false;
            if (!held.isOver) await held.release().catch(() => {});
            throw error;
        }
    }

    /**
     * @param {Held} job
     * @param {unknown} error
     * @param {number} attempts
     * @param {AbortSignal} [signal]
     */
    async fail(job, error, attempts, signal) {
        const held = this.#ours(job);
        try {
            const most = error instanceof PermanentError ? 1 : (held.job.attempts ?? attempts);
            return (await held.fail(error, most, signal?.aborted ? [0] : undefined)).retryIn !== null;
        } catch (problem) {
            if (held.isLost) return true;
            throw problem;
        }
    }

    /**
     * Wraps a job as a `HeldJob`, because the program may have taken it directly from the space.
     * @param {Held} job
     */
    #ours(job) {
        return job instanceof HeldJob ? job : new HeldJob(this.#client, job.hold, this.#spaces, { id: `${job.id}`, tuple: job.fields });
    }

    /**
     * @param {import("./work.js").Make} make
     * @param {import("./work.js").Rules} [rules]
     */
    async work(make, rules = {}) {
        checkOptions("work", rules, [...WAITING, "attempts", "concurrency", "limit", "keep", "backoff", "onFailure"]);
        const { logger, store } = this.#client;
        const outage = new Outage((problem) => logger.warn(`starling: the worker of queue "${this.#spaces.queue}" waits for the cluster: ${problem}`));
        const client = this.#client.during(outage);
        const work = new Work(new Taker(client, this.#spaces, new Schedules(client, this.#spaces), rules.concurrency), make, rules, logger, outage);
        this.#works.add(work);
        const close = async () => {
            work.stop();
            await client.close();
        };
        const forget = store.atClose(close);
        try {
            return await untilTerminated(() => work.stop(), () => work.run());
        } finally {
            this.#works.delete(work);
            forget();
            store.cleanUp(close);
        }
    }

    /** Makes all `work` calls of this object end after their running jobs. */
    stop() {
        for (const work of this.#works) work.stop();
    }
}
