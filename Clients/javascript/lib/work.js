import { countDown, later, now, pause, since } from "./clock.js";
import { isCode, PermanentError, RetryLater, StarlingError } from "./errors.js";
import { logFailure, tellNotice, withAddedId } from "./failures.js";
import { HeldJob, isFinalRefusal } from "./held-job.js";
import { checkCount, checkedResult, checkKeep, checkSeconds, pauses } from "./job.js";
import { Place, workerName } from "./place.js";
import { FULL } from "./replies.js";
import { keepReporting } from "./reporting.js";
import { encodeSeconds, isAnswer } from "./session.js";
import { onAbort, unlessAborted } from "./signals.js";

/** The minimum seconds that an idle place waits while other places are busy, because their jobs may fail and return. */
const OTHERS_BUSY = 0.25;
/** Seconds by which a failed job may return later than planned. */
const LATE = 1;
/** The longest delay of a returning job for which a worker with a timeout waits, in seconds. */
const SOON = 300;
/** Seconds between two requests that the cluster refuses for now, and the seconds without such a refusal after which the next one is logged again. */
const REFUSED = 1;
const SETTLING = 60;

/** @typedef {import("./verbs.js").Fields} Fields */
/** @typedef {{ error: unknown, permanent: boolean }} Failed */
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
 * @property {number} [grace] seconds that jobs may go on after `stop`
 * @property {(failure: import("./failures.js").JobFailure) => unknown} [onFailure]
 */

/** Takes and runs the jobs of a queue, several at a time, until none arrives or it is stopped. */
export class Work {
    #verbs;
    #make;
    #rules;
    #logger;
    #stopping = new AbortController();
    #grace = new AbortController();
    /** Cancels the timer of the grace, once the worker was asked to stop. */
    #forgetGrace = /** @type {(() => void) | undefined} */ (undefined);
    /** The last report of a stop, once the worker expects to be killed. */
    #reported = /** @type {Promise<unknown> | undefined} */ (undefined);
    #done = 0;
    #outage;
    #running = /** @type {Set<HeldJob>} */ (new Set());
    /** The arguments of each take. */
    #taking = /** @type {Fields} */ ({});
    /** @type {import("./clock.js").Moment | undefined} */
    #refused;
    /** The time of the last failure, and the seconds from then until all failed jobs have returned. */
    #resting = { from: now(), seconds: 0 };
    /** @type {{ error: unknown } | undefined} */
    #failure;

    /**
     * @param {import("./verbs.js").Verbs} verbs
     * @param {Make} make
     * @param {Rules} rules
     * @param {import("./outage.js").Outage} outage
     */
    constructor(verbs, make, { timeout = Infinity, concurrency = 1, ...rules }, outage) {
        if (typeof make !== "function") throw new StarlingError("malformed", `work takes a function that returns a job's result, not ${typeof make}`);
        encodeSeconds("timeout", timeout);
        encodeSeconds("grace", rules.grace);
        checkCount("attempts", rules.attempts);
        checkCount("concurrency", concurrency);
        checkSeconds("limit", rules.limit);
        checkKeep(rules.keep);
        if (rules.onFailure !== undefined && typeof rules.onFailure !== "function") throw new StarlingError("malformed", "onFailure must be a function");
        this.#logger = verbs.logger;
        this.#outage = outage;
        this.#verbs = verbs;
        this.queue = verbs.queue;
        this.#make = make;
        this.#rules = { ...rules, timeout, concurrency, backoff: pauses(rules.backoff) };
    }

    /** Stops taking jobs, tells the cluster, and begins the grace. Resolves when the cluster was told, and never rejects. */
    stop() {
        this.#stopTaking();
        if (this.#running.size) this.#forgetGrace ??= later(this.#rules.grace ?? Infinity, () => this.#grace.abort(new StarlingError("worker-stopped", "its worker stops")));
        return this.expectKill();
    }

    /** Tells the cluster that this worker's death must cost its jobs no attempt, including those that it takes later. */
    expectKill() {
        return (this.#reported ??= this.#reportStop());
    }

    async #reportStop() {
        if (!this.#running.size) return;
        // If this fails, as with servers of 0.4.0, the worker's death counts as a crash.
        const sending = this.#verbs.send("stopping", { worker: this.#taking.worker }).catch(() => {});
        this.#verbs.store.cleanUp(() => sending);
        await sending;
    }

    /** `run` ends after the running jobs. */
    #stopTaking() {
        this.#stopping.abort();
        this.#outage.isAwaited = false;
    }

    /** @returns {Promise<number>} the number of stored results */
    async run() {
        const { signal, concurrency, attempts, limit } = this.#rules;
        this.#taking = { worker: await workerName(), concurrency, attempts, limit };
        // A program that calls `work` in a loop must let the other workers end.
        if (this.#stopping.signal.aborted) await pause(0);
        signal?.throwIfAborted();
        const forget = onAbort(signal, () => {
            this.#fail(signal?.reason);
            this.stop();
        });
        const ended = new AbortController();
        const reporting = keepReporting(this.#verbs, this.#taking.worker, ended.signal);
        try {
            await Promise.all(Array.from({ length: concurrency }, () => this.#workUntilStopped()));
        } finally {
            forget();
            this.#forgetGrace?.();
            ended.abort();
        }
        this.#verbs.store.cleanUp(() => reporting);
        // Wait for aborted takes, so that no job stays hidden if the program exits now.
        await this.#verbs.store.settle();
        if (this.#failure) throw this.#failure.error;
        return this.#done;
    }

    /**
     * Ends the work with an error, after the running jobs.
     * @param {unknown} error
     */
    #fail(error) {
        this.#failure ??= { error };
        this.#stopTaking();
    }

    async #workUntilStopped() {
        const place = new Place(this.#verbs, this.#retryPolicy());
        try {
            for (let taken = await this.#next(place); taken; ) taken = await this.#next(place, await this.#do(place, taken));
            place.leave();
        } catch (error) {
            place.abandon();
            this.#fail(error);
        }
    }

    /**
     * Lets a place wait for free memory, or for the upgrade of old servers. After `stop`, it waits only for the usual timeout.
     * @returns {import("./place.js").RetryPolicy}
     */
    #retryPolicy() {
        let left = this.#verbs.store.servers.requestTimeout;
        return async (error, signal) => {
            if (!isCode(error, "unsupported", ...FULL) || (this.#stopping.signal.aborted && (left -= REFUSED) < 0)) return false;
            const isNews = !this.#refused || since(this.#refused) > SETTLING;
            this.#refused = now();
            if (isNews) this.#logger.warn(`starling: the worker of queue "${this.#verbs.queue}" waits: ${/** @type {Error} */ (error).message}`);
            // Nothing announces free memory, or the end of an upgrade.
            await pause(REFUSED, signal);
            return true;
        };
    }

    /** False while a take could reach one of this worker's own jobs, and count its death. */
    get #mayTake() {
        return !this.#stopping.signal.aborted && ![...this.#running].some((held) => held.isExposed);
    }

    /**
     * @param {Place} place
     * @param {Fields} reply of the take that came with the last result
     * @returns {Promise<Fields | null>} the reply with a job, or null if the work is over
     */
    async #next(place, reply = { status: "again" }) {
        const { signal } = this.#stopping;
        // Keep waiting while jobs are running or awaiting a retry, because they may return to the queue.
        const expected = () => Math.max(this.#resting.seconds - since(this.#resting.from), this.#running.size ? OTHERS_BUSY : 0);
        try {
            for (let left = countDown(this.#verbs.store.servers, this.#rules.timeout); reply.status !== "job"; ) {
                if (reply.notice) await tellNotice(this.#verbs, reply.notice, (failure) => this.#report(failure, true));
                if (reply.status === "none" && !left()) {
                    if (!expected()) return null;
                    left = countDown(this.#verbs.store.servers, this.#rules.timeout);
                }
                // The last take may have set a job aside.
                if (!this.#mayTake) place.abandon();
                // Another place must deliver its job first. That is so rare that it needs no signal.
                while (!this.#mayTake) await pause(OTHERS_BUSY, signal);
                reply = await place.take(this.#taking, { wait: Math.max(left(), expected()), previous: reply, signal });
            }
            return reply;
        } catch (error) {
            if (!signal.aborted) throw error;
            place.abandon();
            return null;
        }
    }

    /**
     * Calls the function, and ends the job.
     * @param {Place} place
     * @param {Fields} taken
     * @returns {Promise<Fields | undefined>} the reply of the next take, if one came with the result
     */
    async #do(place, taken) {
        const [held, { attempts, limit }] = [new HeldJob(place, { ...taken, keep: this.#rules.keep }), taken];
        if (this.#stopping.signal.aborted) return void (await held.release());
        this.#running.add(held);
        // A report covers only the jobs that run at that time.
        this.#reported &&= this.#reportStop();
        try {
            let outcome = await this.#call(held, limit);
            // The function may not have waited for its own ending.
            const refusal = await held.ending?.then(() => undefined, (error) => error);
            if (refusal && "result" in outcome) outcome = { error: refusal, permanent: false };
            if (held.ending) await this.#awaitOwnEnding(held, outcome, attempts);
            else if ("result" in outcome) return await this.#store(held, outcome.result);
            else if (this.#grace.signal.aborted && outcome.error === this.#grace.signal.reason) await this.#giveBack(held);
            else if (outcome.error instanceof RetryLater) await this.#putOff(held, outcome.error);
            else await this.#countFailure(held, outcome, attempts);
            return undefined;
        } catch (error) {
            // The function has run, so a release would give it a free attempt.
            place.discard();
            throw error;
        } finally {
            this.#running.delete(held);
        }
    }

    /**
     * @param {HeldJob} held
     * @param {number} [limit] seconds
     * @returns {Promise<{ result: string } | Failed>}
     */
    async #call(held, limit) {
        const end = held.watch(limit, this.#grace.signal);
        let hasReturned = false;
        try {
            // A function cannot be cancelled. But its attempt ends, so that other jobs get their turn.
            const result = await unlessAborted((async () => await this.#make(held.fields[1], held))(), held.signal);
            held.signal.throwIfAborted();
            hasReturned = true;
            if (!held.ending) return { result: checkedResult(result) };
            return { result: typeof result === "string" ? result : "" };
        } catch (error) {
            // If the function has done its work, another attempt would give an invalid result again.
            return { error, permanent: hasReturned || error instanceof PermanentError || isCode(error, "job-cancelled") };
        } finally {
            end();
        }
    }

    /**
     * Goes on after a function that has finished or released its job itself.
     * @param {HeldJob} held
     * @param {{ result: string } | Failed} outcome
     * @param {number} [attempts]
     */
    async #awaitOwnEnding(held, outcome, attempts) {
        const reply = await held.ending?.catch(() => undefined);
        if (reply?.status === "lost") return this.#logLoss(held);
        if ("result" in outcome) {
            if (outcome.result && outcome.result !== held.result) {
                this.#logger.warn(`starling: the return value of job ${held.id} is dropped, because its function has ended the job. Use finish(...steps, { result })`);
            }
            return void this.#done++;
        }
        if (isCode(outcome.error, "worker-stopped")) return;
        // A job whose ending got no answer has returned to the queue.
        await this.#report(held.failure(outcome.error, reply ?? { retry_in: 0 }), held.hasOtherId);
        if (!attempts || !(isAnswer(outcome.error) || isCode(outcome.error, "job-late"))) throw outcome.error;
    }

    /**
     * @param {HeldJob} held
     * @param {string} result
     */
    async #store(held, result) {
        const next = () => (this.#mayTake ? this.#taking : undefined);
        let reply;
        try {
            reply = await held.store(result, next);
        } catch (error) {
            if (!isFinalRefusal(error)) throw error;
            // The function has done its work, and another attempt would meet the same refusal.
            return void (await this.#countFailure(held, { error, permanent: true }));
        }
        if (reply.status === "done") this.#done++;
        else if (reply.status === "lost") this.#logLoss(held);
        else this.#logger.warn(`starling: the result of job ${held.id} is dropped, because its id already has a result`);
        return reply.next;
    }

    /** @param {HeldJob} held */
    async #giveBack(held) {
        await held.release();
        this.#logger.warn(`starling: job ${held.id} of queue "${this.#verbs.queue}" returns to its queue, because its worker stops`);
    }

    /**
     * @param {HeldJob} held
     * @param {RetryLater} retry
     */
    async #putOff(held, retry) {
        await held.release(retry.seconds);
        const reply = await held.ending;
        if (reply?.status === "lost") this.#logLoss(held);
        else if (reply?.cancelled) await this.#report(held.failure(retry, reply), held.hasOtherId);
        else this.#expectBack(retry.seconds);
    }

    /**
     * @param {HeldJob} held
     * @param {Failed} outcome
     * @param {number} [attempts] the job's limit, or else the worker's. Without one, an error that is not permanent ends the work
     */
    async #countFailure(held, { error, permanent }, attempts) {
        const reply = await held.fail(error, { permanent, attempts, backoff: this.#rules.backoff });
        if (reply.status === "lost") return this.#logLoss(held);
        const isLast = permanent || reply.cancelled;
        // A job whose failure cannot be recorded returns, too. The worker does not wait for that.
        if (reply.status === "retry" && !isLast && reply.attempt < (attempts ?? 0)) this.#expectBack(reply.retry_in);
        if (!attempts && !isLast) this.#fail(error);
        await this.#report(held.failure(error, reply), held.hasOtherId);
    }

    /**
     * Notes that a job returns. A worker with a timeout waits only for those that come soon.
     * @param {number} seconds
     */
    #expectBack(seconds) {
        if (seconds > SOON) return;
        this.#resting = { from: now(), seconds: Math.max(seconds && seconds + LATE, this.#resting.seconds - since(this.#resting.from)) };
    }

    /**
     * Logs a failed attempt, and calls the program's hook.
     * @param {import("./failures.js").JobFailure} failure
     * @param {boolean} mayBeLaterStep of a chain
     */
    async #report(failure, mayBeLaterStep) {
        if (mayBeLaterStep) failure = await withAddedId(this.#verbs, failure);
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
