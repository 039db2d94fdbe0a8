import { logFailure, LONGEST_PAUSE } from "./attempts.js";
import { now, since } from "./clock.js";
import { isCode, isOutage, PermanentError, RetryLater, StarlingError } from "./errors.js";
import { checkCount, checkKeep, checkSeconds, pauses } from "./job.js";
import { encodeSeconds } from "./session.js";
import { onAbort, unlessAborted } from "./signals.js";

/** The minimum seconds that an idle slot waits while other slots are busy, because their jobs may fail and return. */
const OTHERS_BUSY = 0.25;
/** The maximum length of a result whose request also takes the next job. */
const SHORT = 4096;
/** Seconds by which a failed job may return later than planned. */
const LATE = 1;
/** The attempts of a job that has no limit. Each failure of such a job ends a worker. */
const DEFAULT_ATTEMPTS = 5;

const cancellation = () => new StarlingError("job-cancelled", "it was cancelled");

/** @typedef {import("./held-job.js").HeldJob} HeldJob */
/** @typedef {(job: string, held: HeldJob) => unknown} Make */
/**
 * @typedef {object} Rules
 * @property {number} [timeout] seconds without a job until the work ends
 * @property {AbortSignal} [signal] ends the work with an error, after the running jobs
 * @property {number} [attempts]
 * @property {number} [concurrency] jobs at once
 * @property {number} [limit] seconds that one attempt may take
 * @property {number} [keep] seconds for which results stay
 * @property {number | readonly number[]} [backoff] seconds before retries
 * @property {(failure: import("./attempts.js").JobFailure) => unknown} [onFailure]
 */

/** Takes and runs the jobs of a queue, several at a time, until none arrives or it is stopped. */
export class Work {
    #taker;
    #make;
    #rules;
    #logger;
    #stopping = new AbortController();
    #done = 0;
    #busy = 0;
    #outage;
    /** The attempts that are running, and the end of the last one that must run alone. */
    #running = /** @type {Set<Promise<unknown>>} */ (new Set());
    #alone = /** @type {Promise<unknown> | undefined} */ (undefined);
    /** The time of the last failure, and the seconds from then until all failed jobs have returned. */
    #resting = { from: now(), seconds: 0 };
    /** @type {{ error: unknown } | undefined} */
    #failure;

    /**
     * @param {import("./taker.js").Taker} taker
     * @param {Make} make
     * @param {Rules} rules
     * @param {import("./client.js").Logger} logger
     * @param {import("./outage.js").Outage} outage
     */
    constructor(taker, make, { timeout = Infinity, concurrency = 1, ...rules }, logger, outage) {
        if (typeof make !== "function") throw new StarlingError("malformed", `work takes a function that returns a job's result, not ${typeof make}`);
        encodeSeconds("timeout", timeout);
        checkCount("attempts", rules.attempts);
        checkCount("concurrency", concurrency);
        checkSeconds("limit", rules.limit);
        checkKeep(rules.keep);
        if (rules.onFailure !== undefined && typeof rules.onFailure !== "function") throw new StarlingError("malformed", "onFailure must be a function");
        this.#logger = logger;
        this.#outage = outage;
        this.#taker = taker;
        this.#make = make;
        this.#rules = { ...rules, timeout, concurrency, backoff: pauses(rules.backoff) };
    }

    /** Stops taking jobs. `run` ends after the running ones. */
    stop() {
        this.#stopping.abort();
        this.#outage.isAwaited = false;
    }

    /** @returns {Promise<number>} the number of stored results */
    async run() {
        const { signal, concurrency } = this.#rules;
        signal?.throwIfAborted();
        const forget = onAbort(signal, () => this.#fail(signal?.reason));
        const ended = new AbortController();
        const reporting = this.#taker.keepReporting(ended.signal);
        try {
            await Promise.all(Array.from({ length: concurrency }, () => this.#workUntilStopped()));
        } finally {
            forget();
            ended.abort();
        }
        // Wait for aborted takes, so that no job stays hidden if the program exits now.
        await this.#taker.settle(reporting);
        if (this.#failure) throw this.#failure.error;
        return this.#done;
    }

    /**
     * Ends the work with an error, after the running jobs.
     * @param {unknown} error
     */
    #fail(error) {
        this.#failure ??= { error };
        this.stop();
    }

    async #workUntilStopped() {
        try {
            for (let job = await this.#next(); job; job ??= await this.#next()) {
                this.#busy++;
                try {
                    job = await this.#do(job);
                } catch (error) {
                    // The client's other session may learn first that this worker was silent.
                    if (!job || !(job.isLost || isCode(error, "session-expired"))) throw error;
                    this.#logLoss(job);
                    await job.release().catch(() => {});
                    job = null;
                } finally {
                    this.#busy--;
                }
            }
        } catch (error) {
            this.#fail(error);
        }
    }

    /** @returns {Promise<HeldJob | null>} null if the work is over */
    async #next() {
        const stopping = this.#stopping.signal;
        while (!stopping.aborted) {
            const rest = this.#resting.seconds - since(this.#resting.from);
            // Keep waiting while jobs are running or awaiting a retry, because they may return to the queue.
            const timeout = Math.max(this.#rules.timeout, rest, this.#busy ? OTHERS_BUSY : 0);
            try {
                const job = await this.#taker.take({ timeout, signal: stopping });
                if (job && !stopping.aborted) return job;
                await job?.release();
            } catch (error) {
                // A job or tick whose session has expired is back in its place.
                if (isCode(error, "session-expired")) continue;
                if (!stopping.aborted) throw error;
            }
            if (!this.#busy && since(this.#resting.from) >= this.#resting.seconds) return null;
        }
        return null;
    }

    /**
     * @param {HeldJob} held
     * @returns {Promise<HeldJob | null>} the next job, if the same request has taken one
     */
    async #do(held) {
        if (held.hasDied && !(await this.#survives(held))) return null;
        if (this.#rules.concurrency === 1) return await this.#attempt(held);
        while (this.#alone) await this.#alone;
        // The job may have killed its worker. It runs alone, so that another death can be blamed on it.
        const attempt = held.hasDied ? this.#attemptAlone(held, [...this.#running]) : this.#attempt(held);
        const ended = attempt.catch(() => {}).then(() => {
            this.#running.delete(ended);
            if (this.#alone === ended) this.#alone = undefined;
        });
        this.#running.add(ended);
        if (held.hasDied) this.#alone = ended;
        return await attempt;
    }

    /**
     * Counts a death against a job that was alone with its worker.
     * @param {HeldJob} held
     * @returns {Promise<boolean>} whether the job runs again
     */
    async #survives(held) {
        if (await held.isCancelled()) await this.#failed(held, cancellation(), 1);
        else if (held.hasDiedAlone) await this.#report(await held.countDeath(held.job.attempts ?? this.#rules.attempts ?? DEFAULT_ATTEMPTS));
        if (!held.isOver) this.#logger.warn(`starling: job ${held.id} of queue "${this.#taker.queue}" runs again, because its worker died`);
        return !held.isOver;
    }

    /**
     * @param {HeldJob} held
     * @param {Promise<unknown>[]} others
     */
    async #attemptAlone(held, others) {
        await Promise.all(others);
        await this.#taker.beginAlone(held);
        return await this.#attempt(held);
    }

    /**
     * Calls the function, and ends the job.
     * @param {HeldJob} held
     * @returns {Promise<HeldJob | null>} the next job, if the same request has taken one
     */
    async #attempt(held) {
        const attempts = held.job.attempts ?? this.#rules.attempts;
        const end = held.watch(held.job.limit ?? this.#rules.limit);
        let hasReturned = false;
        try {
            // Save the request if the function takes only the job's text.
            if (this.#make.length !== 1) await held.countAttempts();
            const { signal } = held;
            const making = (async () => await this.#make(held.job.what, held))();
            // A function cannot be cancelled. But its attempt ends, so that other jobs get their turn.
            const result = await unlessAborted(making, signal);
            signal.throwIfAborted();
            hasReturned = true;
            return await this.#store(held, result ?? "");
        } catch (error) {
            // If the function has done its work, another attempt would give an invalid result again.
            const isLast = error instanceof PermanentError || isCode(error, "job-cancelled") || (hasReturned && !held.isOver);
            if (isLast || held.isOver || held.isLost) await this.#failed(held, error, isLast ? 1 : attempts);
            else await this.#endWithoutResult(held, error, attempts);
        } finally {
            end();
        }
        return null;
    }

    /**
     * Ends the attempt of a function that has thrown, and that may run again.
     * @param {HeldJob} held
     * @param {unknown} error
     * @param {number | undefined} attempts
     */
    async #endWithoutResult(held, error, attempts) {
        // A short attempt ends before the first check.
        if (await held.isCancelled()) return await this.#failed(held, cancellation(), 1);
        if (!(error instanceof RetryLater)) return await this.#failed(held, error, attempts);
        const { seconds } = error;
        await held.release(seconds);
        this.#taker.notePutBack(held);
        this.#expectBack(seconds);
    }

    /**
     * @param {HeldJob} held
     * @param {unknown} result
     * @returns {Promise<HeldJob | null>} the next job, if the same request has taken one
     */
    async #store(held, result) {
        const { keep } = this.#rules;
        if (held.isOver) this.#done++;
        else if (this.#stopping.signal.aborted || typeof result !== "string" || result.length > SHORT) {
            this.#count(held, await held.store(result, keep));
        } else {
            const { isFirst, next } = await held.storeAndTake(result, keep, this.#taker);
            this.#count(held, isFirst);
            if (!this.#stopping.signal.aborted) return next;
            await next?.release();
        }
        return null;
    }

    /**
     * @param {HeldJob} held
     * @param {boolean} isStored false if there was a result with the same id
     */
    #count(held, isStored) {
        if (isStored) this.#done++;
        else this.#logger.warn(`starling: the result of job ${held.id} is dropped, because its id already has a result`);
    }

    /**
     * @param {HeldJob} held
     * @param {unknown} error
     * @param {number | undefined} attempts
     */
    async #failed(held, error, attempts) {
        if (held.isLost) {
            this.#logLoss(held);
            return await held.release().catch(() => {});
        }
        if (held.isOver) {
            // The worker has stopped during an outage, which is no failure of the job.
            if (isOutage(error)) throw error;
            // The result was refused, and the job was marked as failed.
            const isRefused = error instanceof StarlingError && !error.mayBeDone;
            await held.countAttempts().catch(() => {});
            await this.#report(held.failure(error, isRefused ? null : 0));
            if (isRefused && attempts) return;
            throw error;
        }
        const backoff = attempts === undefined ? [0] : this.#rules.backoff;
        const failure = await held.fail(error, attempts ?? DEFAULT_ATTEMPTS, held.job.backoff.length ? held.job.backoff : backoff);
        if (failure.retryIn !== null) this.#taker.notePutBack(held);
        this.#expectBack(failure.retryIn);
        await this.#report(failure);
        if (attempts === undefined) this.#fail(error);
    }

    /**
     * Notes that a job returns. A worker with a timeout waits only for those that come soon.
     * @param {number | null} seconds
     */
    #expectBack(seconds) {
        if (seconds === null || seconds > LONGEST_PAUSE) return;
        this.#resting = { from: now(), seconds: Math.max(seconds && seconds + LATE, this.#resting.seconds - since(this.#resting.from)) };
    }

    /**
     * Logs a failed attempt, and calls the program's hook.
     * @param {import("./attempts.js").JobFailure} failure
     */
    async #report(failure) {
        logFailure(this.#logger, failure);
        try {
            await this.#rules.onFailure?.(failure);
        } catch (error) {
            this.#logger.error(`starling: onFailure has failed for job ${failure.id} of queue "${failure.queue}"`, error);
        }
    }

    /** @param {HeldJob} held */
    #logLoss(held) {
        this.#logger.warn(`starling: job ${held.id} has returned to its queue, because this worker was silent for too long`);
    }
}
