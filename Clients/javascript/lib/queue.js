import { pieces } from "./bulk.js";
import { countDown } from "./clock.js";
import { isCode, PermanentError, StarlingError } from "./errors.js";
import { logFailure, tellNotice } from "./failures.js";
import { HeldJob } from "./held-job.js";
import { checkedJob, checkedOptions, checkedResult, JOB_OPTIONS, jobId, withJSON } from "./job.js";
import { checkOptions } from "./options.js";
import { Outage } from "./outage.js";
import { Place, workerName } from "./place.js";
import { encodeSeconds } from "./session.js";
import { any } from "./templates.js";
import { checkedLater } from "./transactions.js";
import { Verbs } from "./verbs.js";
import { finalState } from "./waiting.js";
import { Work } from "./work.js";

/** @typedef {import("./held.js").Held | HeldJob} Held */
/** @typedef {import("./verbs.js").Fields} Fields */
/** @typedef {{ timeout?: number, signal?: AbortSignal }} Waiting */
/** @typedef {{ delay?: number, at?: Date | number }} Later */
/** @typedef {import("./job.js").JobOptions & Later} Options */

/** The attempts of a job that is taken by hand, and has no limit of its own. */
const UNLIMITED = 2 ** 31 - 1;
const ADDING = [...JOB_OPTIONS, "delay", "at"];
const WAITING = ["timeout", "signal"];

/** A work queue that loses no job when a worker or server dies. index.d.ts documents its methods. */
export class Queue {
    #client;
    #verbs;
    #workers;

    /**
     * @param {import("./client.js").Client} client
     * @param {string} name
     * @param {import("./workers.js").Workers} workers the client's
     */
    constructor(client, name, workers) {
        this.#client = client;
        this.#workers = workers;
        this.#verbs = new Verbs(client, name);
        this.jobs = this.#space("jobs");
        this.results = this.#space("results");
    }

    /** @param {string} part */
    #space(part) {
        return this.#client.space(`${this.#verbs.queue} ${part}`);
    }

    // MARK: Adding

    /**
     * @param {string} job
     * @param {Options} options
     */
    async add(job, { delay, at, ...options } = {}) {
        checkOptions("add", options, ADDING);
        const fields = { job: checkedJob(job), ...checkedOptions(this.#verbs.queue, options), ...checkedLater({ delay, at }) };
        return BigInt((await this.#verbs.send("add", fields)).id);
    }

    /**
     * @param {readonly string[]} jobs
     * @param {Options} options
     */
    async addAll(jobs, { delay, at, ...options } = {}) {
        checkOptions("addAll", options, ADDING);
        if (!Array.isArray(jobs)) throw new StarlingError("malformed", `addAll takes an array of jobs, not ${typeof jobs}`);
        if (options.unique !== undefined) throw new StarlingError("malformed", "jobs that are added at once cannot have the same unique key: add them one by one");
        const fields = { ...checkedOptions(this.#verbs.queue, options), ...checkedLater({ delay, at }) };
        const ids = /** @type {bigint[]} */ ([]);
        // The cluster stores the options with each job.
        for (const piece of pieces(Array.from(jobs, checkedJob), (job) => JSON.stringify([job, fields]))) {
            ids.push(...(await this.#verbs.send("add", { jobs: piece, ...fields })).ids.map(BigInt));
        }
        return ids;
    }

    /**
     * @param {string} job
     * @param {Waiting} options
     * @returns {Promise<string | null>}
     */
    async ask(job, { timeout = 60, signal, ...others } = {}) {
        checkOptions("ask", others, WAITING);
        const { id } = await this.jobs.writeTuple(["job", checkedJob(job)], { lease: timeout, signal });
        const answered = { guard: { take: { space: this.results, template: [`${id}`, any(String)] } } };
        const givenUp = { guard: { read: { space: this.#space("failed"), template: [`${id}`, any(String), any(String)] } } };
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
        return (await this.results.read([jobId(id), any(String)], options))?.[1] ?? null;
    }

    /**
     * @param {bigint | string} id
     * @param {Waiting} [options]
     * @returns {Promise<string | null>}
     */
    async wait(id, options) {
        checkOptions("wait", options, WAITING);
        const { status, result, error } = await finalState(this.#client, this.#verbs, jobId(id), options ?? {});
        if (status === "failed") throw new StarlingError("job-failed", error);
        if (status === "unknown") throw new StarlingError("job-unknown", `there is no job ${id}: it was deleted, or its result has expired`);
        return result ?? null;
    }

    /**
     * @param {bigint | string} id
     * @returns {Promise<string | null>}
     */
    async progress(id) {
        return (await this.state(id)).progress ?? null;
    }

    /**
     * @param {bigint | string} id
     * @returns {Promise<import("../index.js").JobState>}
     */
    async state(id) {
        const { status, attempts, added_at, started_at, finished_at, due_in, tuple: _tuple, ...texts } = await this.#verbs.send("state", { id: jobId(id) });
        const dueAt = due_in === undefined ? undefined : this.#client.store.servers.wallClock() / 1000 + due_in;
        const times = Object.entries({ addedAt: added_at, startedAt: started_at, finishedAt: finished_at, dueAt }).filter(([, time]) => time !== undefined);
        const dates = Object.fromEntries(times.map(([name, time]) => [name, new Date(Math.round(time * 1000))]));
        return withJSON({ ...texts, id: BigInt(id), status, attempts, ...dates });
    }

    async counts() {
        const { waiting, delayed, running, failed, paused } = await this.#verbs.send("counts");
        return { waiting, delayed, running, failed, isPaused: paused };
    }

    /** Returns the jobs that have used all their attempts, the oldest first. */
    async failed() {
        const found = [];
        for await (const { jobs } of this.#verbs.pages("failed")) for (const { id, job, error } of jobs) found.push(withJSON({ id: BigInt(id), job, error }));
        return found;
    }

    /**
     * @param {bigint | string} id
     * @returns {Promise<bigint | null>}
     */
    async retry(id) {
        const reply = await this.#verbs.send("retry", { id: jobId(id) });
        return reply.status === "done" ? BigInt(reply.id) : null;
    }

    /** @param {bigint | string} id */
    async delete(id) {
        return (await this.#verbs.send("delete", { id: jobId(id) })).status === "done";
    }

    /** @param {bigint | string} job */
    async cancel(job) {
        return (await this.#verbs.send("cancel", { id: jobId(job) })).status === "done";
    }

    async clear() {
        let [deleted, refused] = [0, 0];
        for await (const page of this.#verbs.pages("clear")) [deleted, refused] = [deleted + page.deleted, refused + page.refused];
        if (refused) throw new StarlingError("not-allowed", `other users have delayed ${refused} of the jobs: ask an admin to run \`starling queue clear\``, { status: 403 });
        return deleted;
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
        await this.#verbs.send("schedule", { name, cron: String(cron), zone: options?.zone, job: checkedJob(job), ...checkedOptions(this.#verbs.queue, options) });
    }

    /** @param {string} name */
    async unschedule(name) {
        return (await this.#verbs.send("unschedule", { name })).status === "done";
    }

    async schedules() {
        const found = [];
        for (let after = /** @type {bigint | undefined} */ (undefined); ; ) {
            const page = await this.#space("control").readAll(["schedule", any(String), any(String), any(String), any(String), any(Object)], { after });
            for (const { id, fields: [, name, cron, zone, job, options] } of page) found.push(withJSON({ id, name, cron, zone, job, options }));
            if (page.next === undefined) return found;
            after = page.next;
        }
    }

    async pause() {
        await this.#verbs.send("pause");
    }

    async resume() {
        await this.#verbs.send("resume");
    }

    // MARK: Working

    /** @param {Waiting} [options] */
    async take(options) {
        checkOptions("take", options, WAITING);
        const { timeout = Infinity, signal } = options ?? {};
        encodeSeconds("timeout", timeout);
        const [place, fields] = [new Place(this.#verbs), { worker: await workerName(), attempts: UNLIMITED }];
        const left = countDown(this.#client.store.servers, timeout);
        try {
            for (let reply = /** @type {Fields} */ ({}); reply.status !== "none" || left(); ) {
                reply = await place.take(fields, { wait: left(), previous: reply, signal });
                signal?.throwIfAborted();
                if (reply.status === "job") return new HeldJob(place, reply);
                if (reply.notice) await tellNotice(this.#verbs, reply.notice, (failure) => logFailure(this.#client.logger, failure));
            }
        } catch (error) {
            place.abandon();
            throw error;
        }
        place.leave();
        return null;
    }

    /**
     * @param {Held} job
     * @param {string} [result]
     */
    async finish(job, result) {
        try {
            result = checkedResult(result);
        } catch (error) {
            await job.release().catch(() => {});
            throw error;
        }
        return (await this.#end(job, (held) => held.store(result ?? ""))) === "done";
    }

    /**
     * @param {Held} job
     * @param {unknown} error
     * @param {number} attempts
     * @param {AbortSignal} [signal]
     */
    async fail(job, error, attempts, signal) {
        const most = attempts > 1 ? Math.min(Math.ceil(attempts), UNLIMITED) : 1;
        const fields = { attempts: most, permanent: error instanceof PermanentError, delay: signal?.aborted ? 0 : undefined };
        return (await this.#end(job, (held) => held.fail(error, fields))) !== "failed";
    }

    /**
     * Ends a job that was taken by hand, and returns the reply's status.
     * @param {Held} job
     * @param {(held: HeldJob) => Promise<Fields>} end
     */
    async #end(job, end) {
        try {
            const reply = await (job instanceof HeldJob ? end(job) : job.end(() => this.#adopt(job, end)));
            if (reply?.refusal) throw reply.refusal;
            return reply?.status;
        } catch (error) {
            if (isCode(error, "session-expired")) return "lost";
            throw error;
        }
    }

    /**
     * Begins and ends a job that the program has taken directly from its space.
     * @param {import("./held.js").Held} job
     * @param {(held: HeldJob) => Promise<Fields>} end
     * @returns {Promise<Fields>}
     */
    async #adopt({ id, hold: { session, sequence } }, end) {
        const taken = await this.#verbs.send("adopt", { id: `${id}`, worker: await workerName() }, (path, body) => session.change("POST", path, body));
        if (taken.status !== "job") throw new StarlingError("malformed", `tuple ${id} is no job of queue "${this.#verbs.queue}"`);
        session.forget(sequence);
        const held = new HeldJob(new Place(this.#verbs), taken, session);
        // The program has no handle of the adopted job, with which it could choose another ending.
        return await end(held).catch(async (refusal) => ({ ...(await held.fail(refusal, {})), refusal }));
    }

    /**
     * @param {import("./work.js").Make} make
     * @param {import("./work.js").Rules} [rules]
     */
    async work(make, rules = {}) {
        checkOptions("work", rules, [...WAITING, "attempts", "concurrency", "limit", "keep", "backoff", "grace", "onFailure"]);
        const { logger, store } = this.#client;
        const outage = new Outage((problem) => logger.warn(`starling: the worker of queue "${this.#verbs.queue}" waits for the cluster: ${problem}`));
        const client = this.#client.during(outage);
        const work = new Work(new Verbs(client, this.#verbs.queue), make, rules, outage);
        return await this.#workers.run(work, () => store.cleanUp(() => client.close()));
    }

    /** Stops the client's workers of this queue. */
    stop() {
        this.#workers.stop(this.#verbs.queue);
    }
}
