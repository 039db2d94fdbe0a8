import { since, steady } from "./clock.js";

const GONE = 2;
const RETRYING = 3;
const sharesMemory = typeof SharedArrayBuffer !== "undefined";
const aborted = /** @type {(this: AbortSignal) => boolean} */ (Object.getOwnPropertyDescriptor(AbortSignal.prototype, "aborted")?.get);

/**
 * Makes a signal that looks whether it should be aborted whenever somebody reads it. So whoever does that after this program or its machine has slept gets
 * the truth at once, before any timer had a chance.
 * @param {() => void} look aborts it if need be
 */
export function promptSignal(look) {
    const controller = new AbortController();
    const { signal } = controller;
    Object.defineProperties(signal, {
        aborted: { get: () => (aborted.call(signal) || look(), aborted.call(signal)) },
        throwIfAborted: { value: () => (look(), AbortSignal.prototype.throwIfAborted.call(signal)) },
    });
    return controller;
}

/** Something at the cluster that ends unless it is renewed in time: a session, or a lock's tuple. `Keeper` renews it. Its signal is aborted when it is over. */
export class Lease {
    #lost = promptSignal(() => (this.#mustBePrompt || sharesMemory ? this.look() : this.state[GONE] && this.lose()));
    #mustBePrompt;
    #explain;

    /**
     * @param {number} seconds
     * @param {import("./clock.js").Moment} sent when the request was sent that began it
     * @param {{ path: string, body?: string, gone: string }} renewal the request that renews it, and the code of the error that says that it is gone
     * @param {(cause?: unknown) => Error} explain the reason of its signal
     * @param {boolean} mustBePrompt Pages share no memory with their threads. After a long computation they cannot tell at once whether a thread has renewed
     *     this meanwhile. Then it counts as lost if two holders would do harm, and else only when `Keeper` has found out.
     */
    constructor(seconds, sent, renewal, explain, mustBePrompt = false) {
        this.#mustBePrompt = mustBePrompt;
        this.seconds = seconds;
        this.renewal = renewal;
        this.#explain = explain;
        const bytes = 4 * Float64Array.BYTES_PER_ELEMENT;
        /** When the last request was sent that renewed it, by both clocks; whether the cluster said that it is gone; until when the thread retries. */
        this.state = new Float64Array(sharesMemory ? new SharedArrayBuffer(bytes) : new ArrayBuffer(bytes));
        this.renewed(sent);
    }

    get signal() {
        return this.#lost.signal;
    }

    /** Seconds since a request was sent that renewed it. */
    get age() {
        return since({ date: this.state[0], steady: this.state[1] });
    }

    /** Whether the thread reaches the cluster and is still trying to renew it, so that another request would only add load. */
    get isRetried() {
        return steady() < this.state[RETRYING];
    }

    /** @param {import("./clock.js").Moment} sent when the request was sent that renewed it */
    renewed(sent) {
        // Another thread may know more.
        if (!this.state[0] || since(sent) < this.age) this.state.set([sent.date, sent.steady]);
    }

    /** Ends it here, if it must have ended at the cluster. */
    look() {
        if (this.state[GONE] || this.age > this.seconds) this.lose();
    }

    /** @param {unknown} [cause] */
    lose(cause) {
        if (!aborted.call(this.#lost.signal)) this.#lost.abort(this.#explain(cause));
    }
}
