import { isNode } from "./addresses.js";
import { isCode } from "./errors.js";
import { outlast } from "./outage.js";
import { onAbort } from "./signals.js";

/** @typedef {import("./session.js").Session} Session */
/** @typedef {import("./verbs.js").Fields} Fields */
/** @typedef {(error: unknown, signal?: AbortSignal) => Promise<boolean>} RetryPolicy waits after an error, and says whether to send the request again */

/** The longest timeout that servers accept, in seconds. */
const LONGEST_WAIT = 30 * 86_400;

export const workerName = async () => (isNode ? `${(await import("node:os")).hostname()} ${process.pid}` : globalThis.location?.host || "browser");

/** Holds one job at a time, in a session that it replaces after an expiry. A worker has as many places as its `concurrency` says. */
export class Place {
    /** @type {Session | undefined} */
    session;
    #retryPolicy;

    /**
     * @param {import("./verbs.js").Verbs} verbs
     * @param {RetryPolicy} [retryPolicy] only for the place of a worker
     */
    constructor(verbs, retryPolicy) {
        this.verbs = verbs;
        this.#retryPolicy = retryPolicy;
        this.isOfWorker = retryPolicy !== undefined;
    }

    /**
     * Sends one take. Its reply is also `again` after trouble that may pass.
     * @param {Fields} fields
     * @param {{ wait: number, previous: Fields, signal?: AbortSignal }} waiting `previous`: the last take's reply
     * @returns {Promise<Fields>}
     */
    async take(fields, { wait, previous, signal }) {
        signal?.throwIfAborted();
        const session = await outlast(this.verbs.store.servers, { wait, signal }, () => this.#open(signal));
        // A browser sends only a few waiting requests at once. A job that is there already must not wait behind them.
        const timeout = !isNode && previous.status !== "none" ? 0 : wait > LONGEST_WAIT ? Infinity : wait;
        const forget = onAbort(signal, () => this.abandon());
        try {
            const reply = await this.verbs.send("take", { ...fields, timeout }, (path, body) => session.supersede(path, body, { wait: timeout, signal }));
            signal?.throwIfAborted();
            return reply;
        } catch (error) {
            if (isCode(error, "session-expired") || (await this.#retryPolicy?.(error, signal))) return { status: "again" };
            throw error;
        } finally {
            forget();
        }
    }

    /**
     * Sends a verb that ends a job. After an expiry, the job's ticket stays valid in a new session until another take reaches the job.
     * @param {string} verb
     * @param {Fields} fields
     * @param {() => Fields | undefined} [next] returns the arguments of a take to send with it
     * @returns {Promise<Fields>}
     */
    async end(verb, fields, next) {
        // Closing the client gives up a job that was taken by hand.
        while (!this.session?.isEnded) {
            const session = await this.#open();
            try {
                return await this.verbs.send(verb, { ...fields, next: next?.() }, (path, body) => session.supersede(path, body));
            } catch (error) {
                if (!isCode(error, "session-expired") && !(await this.#retryPolicy?.(error))) throw error;
            }
        }
        return { status: "lost" };
    }

    /** @param {AbortSignal} [signal] */
    async #open(signal) {
        if (this.session?.lost.aborted) this.discard();
        return (this.session ??= await this.verbs.store.borrow(signal));
    }

    /** Gives back a session that holds no job. */
    leave() {
        if (this.session) this.verbs.store.giveBack(this.session);
        this.session = undefined;
    }

    /** Ends the session. If its job has begun, the next take counts a death. */
    discard() {
        if (this.session) this.verbs.store.discard(this.session);
        this.session = undefined;
    }

    /** Ends the session, after releasing any job that a take has begun or set aside. That release also ends a take that is still on its way. */
    abandon() {
        const { session, verbs } = this;
        if (session) verbs.store.discardAfter(session, verbs.send("release", {}, (path, body) => session.supersede(path, body)));
        this.session = undefined;
    }
}
