import { attemptSteps, describe, lastFailedAttempt, LONGEST_PAUSE, pauseAfter } from "./attempts.js";
import { later, now, since } from "./clock.js";
import { isCode, StarlingError } from "./errors.js";
import { Held } from "./held.js";
import { failureSteps, readJob, resultSteps, traces, withJSON } from "./job.js";
import { promptSignal } from "./lease.js";
import { onAbort } from "./signals.js";
import { any, bind, bound, idOf } from "./templates.js";
import { encodeTransaction } from "./transactions.js";

/** @typedef {import("./attempts.js").JobFailure} JobFailure */
/** @typedef {import("./job.js").Spaces} Spaces */
/** @typedef {import("./transactions.js").Step} Step */

/** The end of the name of a worker that runs several jobs at once. */
export const AT_ONCE = " at once)";
/** Seconds between two checks of whether a running job was cancelled. */
const WATCHING = 1;

/** A job that this program is working on. Every way of ending it also removes its record in `NAME running`. */
export class HeldJob extends Held {
    #client;
    #spaces;
    /** @type {AbortSignal | undefined} */
    #limited;
    /** Whether the final steps are the queue's own, rather than steps that the program passed to `finish`. */
    #isOurs = false;
    /** The number of this attempt, starting at 1. */
    attempt = 1;

    /**
     * @param {import("./client.js").Tuplespace} client
     * @param {import("./store.js").Hold} hold
     * @param {Spaces} spaces
     * @param {{ id: string, tuple: any[] }} found
     * @param {string} [lostWorker] the name of the job's previous worker, if it died while it held the job
     */
    constructor(client, hold, spaces, found, lostWorker) {
        super(client.store, hold, `/v1/spaces/${encodeURIComponent(spaces.name("jobs"))}`, found, found.tuple);
        this.#client = client;
        this.#spaces = spaces;
        this.job = readJob(found.tuple);
        /** The headers that the job was added with, such as the id of a trace. */
        this.headers = this.job.headers;
        /** The job's records name its tuple. Programs know a retried job by the id of its first one. */
        this.tupleId = this.id;
        this.id = this.job.first ?? this.id;
        this.hasDied = lostWorker !== undefined;
        /** Whether that worker ran no other job. Only then may this one be to blame. */
        this.hasDiedAlone = this.hasDied && !lostWorker?.endsWith(AT_ONCE);
    }

    /** Aborted when another worker has the job, or the job is cancelled or has exceeded its time limit. In that case the result will be discarded. */
    get signal() {
        return this.#limited ?? super.signal;
    }

    /**
     * Aborts the signal if the job is cancelled, or takes longer than its limit.
     * @param {number} [seconds]
     * @returns {() => void} to call when the attempt is over
     */
    watch(seconds = Infinity) {
        const began = now();
        const lost = super.signal;
        const end = () => controller.abort(lost.aborted ? lost.reason : new StarlingError("job-late", `it took longer than its limit of ${seconds} s`));
        const controller = promptSignal(() => {
            if (lost.aborted || since(began) > seconds) end();
        });
        this.#limited = controller.signal;
        // The timer keeps Node running, because the job may wait for something that never happens. It may fire slightly early, and nothing checks again later,
        // so it ends the attempt without reading the clocks.
        const [forget, stop] = [onAbort(lost, end), seconds < Infinity ? later(seconds, end) : () => {}];
        let isWatched = true;
        const look = async () => {
            if (await this.isCancelled().catch(() => false)) controller.abort(new StarlingError("job-cancelled", "it was cancelled"));
            else if (isWatched) stopLooking = later(WATCHING, look);
        };
        let stopLooking = later(WATCHING, look);
        // If this thread is blocked forever, the session expires and the job returns.
        if (seconds < Infinity) this.hold.session.keepFor(seconds);
        return () => {
            isWatched = false;
            forget();
            stop();
            stopLooking();
            if (seconds < Infinity) this.hold.session.keepFor(Infinity);
        };
    }

    /** Whether somebody has cancelled the job. */
    async isCancelled() {
        return (await this.#client.space(this.#spaces.name("control")).count(["cancel", this.tupleId])) > 0;
    }

    /**
     * Reports the job's progress, which `queue.progress` returns. It is an arrow function, so that callers can destructure it.
     * @param {string} text
     */
    progress = async (text) => {
        const template = [this.tupleId, bind("worker"), bind("what"), any];
        const replace = { step: 0, tuple: [this.tupleId, bound("worker"), bound("what"), text] };
        await this.#client.run([{ guard: { read: { space: this.#spaces.name("running"), template } }, steps: [{ replace }] }]);
    };

    async acknowledge() {
        await this.finish();
    }

    /** @param {...Step} steps */
    async finish(...steps) {
        await super.finish(...steps, ...this.#traces);
    }

    /** @param {...Step} steps */
    async finishUnlessDone(...steps) {
        const isFirst = await super.finishUnlessDone(...steps, ...this.#traces);
        // Another worker finished first, so the transaction did nothing. Remove the job's records.
        if (!isFirst) await this.#client.run([{ steps: this.#traces }]);
        return isFirst;
    }

    get #traces() {
        return traces(this.#spaces, this.tupleId, this.job);
    }

    /** Puts the job back after `delay` seconds. This does not count as a failed attempt. */
    async release(delay = 0) {
        await this.#releaseAfter(delay);
    }

    /** @param {number} delay */
    async #releaseAfter(delay) {
        // The running record now belongs to the job's new worker.
        if (this.isLost) return await this.releaseAfter(0);
        // Keep the unique key, because the job will be waiting again.
        const running = traces(this.#spaces, this.tupleId, { ...this.job, unique: undefined });
        await this.releaseAfter(delay, () => this.hold.session.change("POST", "/v1/statements", encodeTransaction([{ steps: running }])));
    }

    /**
     * Ends the job, and stores its result.
     * @param {unknown} result
     * @param {number} [keep] seconds for which the result stays
     * @returns {Promise<boolean>} false if the job already had a result
     * @throws {TypeError | RangeError | StarlingError} `invalid-tuple` if the result cannot be stored; then the job is still held
     */
    async store(result, keep) {
        const steps = resultSteps(this.#spaces, this.tupleId, this.job, result, keep);
        this.#isOurs = true;
        return await this.finishUnlessDone(...steps);
    }

    /**
     * Like `store`, but also takes the next job, if there is one, in the same request.
     * @param {string} result must be short, because the request repeats it for each kind of job
     * @param {number | undefined} keep
     * @param {import("./taker.js").Taker} taker
     * @returns {Promise<{ isFirst: boolean, next: HeldJob | null }>}
     */
    async storeAndTake(result, keep, taker) {
        const steps = [...resultSteps(this.#spaces, this.tupleId, this.job, result, keep), ...this.#traces];
        this.#isOurs = true;
        const hold = await this.finishAndHold([...taker.urgent().map((kind) => ({ ...kind, steps: [...(kind.steps ?? []), ...steps] })), { steps }]);
        if (hold) return { isFirst: true, next: await taker.received(hold) };
        // The job already has a result, or the next job is too large for the same transaction.
        try {
            await this.#client.run([{ steps }]);
            return { isFirst: true, next: null };
        } catch (error) {
            if (!isCode(error, "statement-failed")) throw error;
            await this.#client.run([{ steps: this.#traces }]);
            return { isFirst: false, next: null };
        }
    }

    /**
     * Marks the job as failed, because its result would be refused again. If that is refused too, retries the job much later.
     * @param {(method: string, path: string, body: string) => Promise<unknown>} change
     * @param {unknown} error
     */
    async putBack(change, error) {
        if (!this.#isOurs) return await super.putBack(change, error);
        const { what, priority, options, unique } = this.job;
        const again = { space: this.#spaces.name("jobs"), tuple: ["job", what, priority, { id: `${this.tupleId}`, ...options }], delay: LONGEST_PAUSE };
        try {
            await change("POST", "/v1/statements", encodeTransaction([{ steps: this.#failure(describe(error)) }]));
        } catch (problem) {
            if (!isCode(problem, "not-allowed", "limit-reached")) throw problem;
            const key = { write: { space: this.#spaces.name("control"), tuple: ["unique", unique, idOf(1)] } };
            const steps = [{ write: again }, ...this.#traces, ...(unique === undefined ? [] : [key])];
            await change("POST", "/v1/statements", encodeTransaction([{ steps }]));
        }
    }

    /**
     * Counts a failed attempt. The job is retried later, unless it has used all its attempts.
     * @param {unknown} error
     * @param {number} attempts
     * @param {readonly number[]} backoff the pauses before retries
     */
    async fail(error, attempts, backoff = this.job.backoff) {
        const failure = await this.#count(error, attempts, backoff);
        if (failure.retryIn !== null) await this.#releaseAfter(failure.retryIn);
        return failure;
    }

    /**
     * Counts the death of the previous worker as a failed attempt. The job is still held, unless that was its last attempt.
     * @param {number} attempts
     */
    async countDeath(attempts) {
        return await this.#count("its worker died", attempts, [0]);
    }

    /** Sets `attempt` from the number of failed attempts. */
    async countAttempts() {
        this.attempt = 1 + ((await lastFailedAttempt(this.#client, this.#spaces, this.tupleId))?.number ?? 0);
    }

    /**
     * Describes the failure of this attempt.
     * @param {unknown} error
     * @param {number | null} retryIn
     * @returns {JobFailure}
     */
    failure(error, retryIn) {
        return withJSON({ queue: this.#spaces.queue, id: this.id, job: this.job.what, headers: this.headers, attempt: this.attempt, error, retryIn });
    }

    /**
     * Records a failed attempt, and marks the job as failed if that was its last one.
     * @param {unknown} error
     * @param {number} attempts
     * @param {readonly number[]} backoff
     */
    async #count(error, attempts, backoff) {
        let failure;
        try {
            await this.countAttempts();
            failure = this.failure(error, this.attempt < attempts ? pauseAfter(this.attempt, backoff) : null);
            // If this session has expired, the next worker counts the attempt.
            await this.hold.session.change("POST", "/v1/statements", encodeTransaction([{ steps: attemptSteps(this.#spaces, failure) }]));
        } catch (problem) {
            // Otherwise the job would stay hidden for as long as this program runs.
            await this.release().catch(() => {});
            throw problem;
        }
        if (failure.retryIn === null) await this.#giveUp(describe(error));
        return failure;
    }

    /** @param {string} reason */
    async #giveUp(reason) {
        // The cluster would acknowledge the largest jobs, but refuse their records, which also contain the id. So these jobs return instead.
        if (new TextEncoder().encode(this.job.what).length > 2 ** 20 - 32) return await this.#releaseAfter(LONGEST_PAUSE);
        this.#isOurs = true;
        await super.finish(...this.#failure(reason));
    }

    /** @param {string} reason */
    #failure(reason) {
        return failureSteps(this.#spaces, this.tupleId, this.job, reason);
    }
}
