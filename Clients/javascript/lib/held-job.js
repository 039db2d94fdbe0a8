import { later, now, since } from "./clock.js";
import { isCode, StarlingError } from "./errors.js";
import { cancellation, describe, tracebackOf } from "./failures.js";
import { checkedResult, withJSON, writesResult } from "./job.js";
import { promptSignal } from "./lease.js";
import { FULL } from "./replies.js";
import { isAnswer, isOverload } from "./session.js";
import { onAbort } from "./signals.js";
import { encodeStep } from "./transactions.js";
import { whole } from "./values.js";

/** @typedef {import("./transactions.js").Step} Step */
/** @typedef {import("./verbs.js").Fields} Fields */
/** @typedef {Step | { result: unknown }} Ending a step, or the job's result after the last step */

/** Seconds between two checks of whether a running job was cancelled. */
const WATCHING = 1;
/** The delay of a job whose failure the cluster refuses to record, in seconds. */
const REFUSED = 300;

const loss = () => new StarlingError("session-expired", "the job has returned to its queue, because its session has ended");

/**
 * Whether the cluster would always refuse this ending of a job, but may accept another.
 * @param {unknown} error
 */
export const isFinalRefusal = (error) => isAnswer(error) && !isCode(error, ...FULL);

/** A job that this program is working on. */
export class HeldJob {
    #place;
    #session;
    #ticket;
    #keep;
    #hasDroppedProgress = false;
    /** The cluster's reply to the job's ending, once that has begun. A refused ending leaves none. */
    ending = /** @type {Promise<Fields> | undefined} */ (undefined);
    /** The result that was last sent. */
    result = /** @type {string | undefined} */ (undefined);

    /**
     * @param {import("./place.js").Place} place
     * @param {Fields} taken the reply of a take, and the worker's `keep`
     * @param {import("./session.js").Session} session the one that holds the job
     */
    constructor(place, { ticket, id, job, priority, options, attempt, keep }, session = /** @type {any} */ (place.session)) {
        this.#place = place;
        this.#session = session;
        this.#ticket = ticket;
        this.#keep = keep;
        this.id = BigInt(id);
        /** Whether the result is filed under another id, as for a later step of a chain. */
        this.hasOtherId = (options?.id ?? id) !== id;
        this.fields = /** @type {any} */ (options ? ["job", job, priority, options] : ["job", job]);
        this.attempt = /** @type {number} */ (attempt);
        this.headers = /** @type {Record<string, string>} */ (Object.fromEntries(Object.entries(options?.headers ?? {}).filter(([, text]) => typeof text === "string")));
        this.signal = session.lost;
    }

    /** Whether the job's session may have expired. Any take could then reach the job, and count a death. */
    get isExposed() {
        return !this.#session.isFresh;
    }

    /**
     * From now on, aborts the signal if the job is cancelled, late or with another worker.
     * @param {number} [seconds] the time limit
     * @param {AbortSignal} [grace] ends the attempt with its reason
     * @returns {() => void} to call when the attempt is over
     */
    watch(seconds = Infinity, grace = undefined) {
        const [began, session] = [now(), this.#session];
        const end = () => controller.abort(new StarlingError("job-late", `it took longer than its limit of ${seconds} s`));
        const controller = promptSignal(() => {
            if (since(began) > seconds) end();
        });
        this.signal = controller.signal;
        // The timer keeps Node running, because the job may wait for something that never happens. It may fire slightly early, and nothing checks again later,
        // so it ends the attempt without reading the clocks.
        const stop = later(seconds, end);
        const forgetGrace = onAbort(grace, () => controller.abort(grace?.reason));
        let isWatched = true;
        const look = async () => {
            const reply = await this.#place.verbs.send("check", { ticket: this.#ticket }).catch(() => undefined);
            if (!isWatched) return;
            // An ending that is on its way may be refused.
            if (this.ending) stopLooking = later(WATCHING, look);
            else if (reply?.status === "cancelled") controller.abort(cancellation());
            else if (reply?.status === "lost") controller.abort(loss());
            else stopLooking = later(WATCHING, look);
        };
        let stopLooking = later(WATCHING, look);
        // If this thread is blocked forever, the session expires and the job returns.
        if (seconds < Infinity) session.keepFor(seconds);
        return () => {
            isWatched = false;
            forgetGrace();
            stop();
            stopLooking();
            if (seconds < Infinity) session.keepFor(Infinity);
        };
    }

    /**
     * Reports the job's progress, which `queue.progress` returns. It is an arrow function, so that callers can destructure it.
     * @param {string} text
     */
    progress = async (text) => {
        const { verbs } = this.#place;
        try {
            await verbs.send("progress", { ticket: this.#ticket, progress: whole(String(text)) });
        } catch (error) {
            // The jobs of a queue that has filled the memory must not fail for this.
            if (!isCode(error, ...FULL)) throw error;
            if (!this.#hasDroppedProgress) verbs.logger.warn(`starling: the progress of job ${this.id} is not stored: ${describe(error)}`);
            this.#hasDroppedProgress = true;
        }
    };

    async acknowledge() {
        await this.finish();
    }

    /** @param {...Ending} steps */
    async finish(...steps) {
        await this.#finish(steps, []);
    }

    /** @param {...Ending} steps */
    async finishUnlessDone(...steps) {
        return await this.#finish(steps, ["statement-failed"]);
    }

    /**
     * @param {Step[]} given the steps, and perhaps the result
     * @param {string[]} done codes of errors after which the job ends without its steps
     */
    async #finish(given, done) {
        const hasResult = Object.keys(given.at(-1) ?? {}).join() === "result";
        const steps = hasResult ? given.slice(0, -1) : given;
        const [encoded, own] = [steps.map(encodeStep), hasResult ? checkedResult(given.at(-1)?.result) : undefined];
        const { verbs } = this.#place;
        const result = own ?? (writesResult(steps, verbs.queue) ? undefined : "");
        const { status, refusal } = await this.#end(() =>
            this.#sendFinish({ steps: encoded, result }).catch(async (refusal) => {
                if (!isCode(refusal, ...done)) throw refusal;
                return { ...(await this.#sendFinish({ result: own ?? "" })), refusal };
            }),
        );
        if (status === "lost") throw loss();
        if (status !== "duplicate") return !refusal;
        if (own) verbs.logger.warn(`starling: the result of job ${this.id} is dropped, because its id already has a result`);
        if (done.length || !steps.length) return false;
        throw new StarlingError("statement-failed", `job ${this.id} has ended without its steps, because its id already has a result`, { status: 409 });
    }

    /**
     * Puts the job back. This does not count as a failed attempt.
     * @param {number} [delay] seconds
     */
    async release(delay) {
        await this.#end(() => this.#send("release", { delay }));
    }

    /**
     * Ends the job, and stores its result.
     * @param {string} result
     * @param {() => Fields | undefined} [next] returns the arguments of a take to send with it
     */
    async store(result, next) {
        return await this.#end(() => this.#sendFinish({ result }, next));
    }

    /**
     * @param {{ result?: string, steps?: string[] }} fields
     * @param {() => Fields | undefined} [next]
     */
    #sendFinish(fields, next) {
        this.result = fields.result;
        return this.#send("finish", { ...fields, keep: this.#keep }, next);
    }

    /**
     * Counts a failed attempt. If the cluster refuses that for good, the job returns much later, and the reply has that `refusal`.
     * @param {unknown} error
     * @param {Fields} fields more arguments of `fail`
     */
    async fail(error, fields) {
        return await this.#end(() => this.#fail(error, fields));
    }

    /**
     * @param {unknown} error
     * @param {Fields} fields
     */
    async #fail(error, fields) {
        try {
            return await this.#send("fail", { error: describe(error), traceback: tracebackOf(error), ...fields });
        } catch (refusal) {
            if (!isFinalRefusal(refusal)) throw refusal;
            this.#place.verbs.logger.error(`starling: the failure of job ${this.id} cannot be recorded: ${describe(refusal)}`);
            const reply = await this.#send("release", { delay: REFUSED });
            return reply.status === "done" ? { status: "retry", retry_in: REFUSED, refusal } : reply;
        }
    }

    /**
     * Describes the failure of this attempt.
     * @param {unknown} error
     * @param {Fields} reply of `fail`
     * @returns {import("./failures.js").JobFailure}
     */
    failure(error, { attempt = this.attempt, retry_in: retryIn = null, cancelled }) {
        const { id, fields, headers } = this;
        return withJSON({ queue: this.#place.verbs.queue, id, job: fields[1], headers, attempt, error: cancelled ? cancellation() : error, retryIn });
    }

    /**
     * @param {string} verb
     * @param {Fields} [fields]
     * @param {() => Fields | undefined} [next]
     */
    #send(verb, fields, next) {
        return this.#place.end(verb, { ticket: this.#ticket, ...fields }, next);
    }

    /**
     * Ends the job, unless that has begun already. After a refusal, the job is still held.
     * @param {() => Promise<Fields>} send
     * @returns {Promise<Fields>}
     */
    async #end(send) {
        if (this.ending) return {};
        this.ending = send().catch((error) => {
            // After an outage, the next take counts a death, so that no run is free.
            if (isAnswer(error) || isOverload(error)) this.ending = undefined;
            else this.#place.discard();
            throw error;
        });
        const reply = await this.ending;
        if (!this.#place.isOfWorker) this.#place.leave();
        return reply;
    }
}
