import { since, steady } from "./clock.js";

const GONE = 2;
const RETRYING = 3;
const sharesMemory = typeof SharedArrayBuffer !== "undefined";
const aborted = /** @type {(this: AbortSignal) => boolean} */ (Object.getOwnPropertyDescriptor(AbortSignal.prototype, "aborted")?.get);

/**
 * Creates a signal that checks whether it should be aborted whenever it is read. So it is correct right after this program or its machine has slept, before any
 * timer fires.
 * @param {() => void} look aborts the signal if necessary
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

/** A session or a lock, which expires at the cluster unless it is renewed in time. `Keeper` renews it. Its signal is aborted when it has expired. */
export class Lease {
    #lost = promptSignal(() => (this.#mustBePrompt || sharesMemory ? this.look() : this.state[GONE] && this.lose()));
    #mustBePrompt;
    #explain;
    /** Whether only the cluster's answer ends the lease, however long ago it was renewed. */
    outlivesOutages = false;

    /**
     * @param {number} seconds
     * @param {import("./clock.js").Moment} sent the send time of the request that created the lease
     * @param {{ path: string, body?: string, gone: string }} renewal the request that renews the lease, and the error code which means that it is gone
     * @param {(cause?: unknown) => Error} explain creates the signal's reason
     * @param {boolean} mustBePrompt Web pages share no memory with their workers, so after a long computation they cannot tell at once whether the lease was
     *     renewed. If true, because two holders would do harm, the lease then counts as lost. Otherwise `Keeper` checks first.
     */
    constructor(seconds, sent, renewal, explain, mustBePrompt = false) {
        this.#mustBePrompt = mustBePrompt;
        this.seconds = seconds;
        this.renewal = renewal;
        this.#explain = explain;
        const bytes = 4 * Float64Array.BYTES_PER_ELEMENT;
        /** The send time of the last renewal, on both clocks; whether the cluster has reported the lease as gone; and until when the thread retries. */
        this.state = new Float64Array(sharesMemory ? new SharedArrayBuffer(bytes) : new ArrayBuffer(bytes));
        this.renewed(sent);
    }

    get signal() {
        return this.#lost.signal;
    }

    /** The seconds since the last successful renewal was sent. */
    get age() {
        return since({ date: this.state[0], steady: this.state[1] });
    }

    /** Whether the thread reaches the cluster and is still trying to renew the lease, so that another request would only add load. */
    get isRetried() {
        return steady() < this.state[RETRYING];
    }

    /** @param {import("./clock.js").Moment} sent the send time of the successful renewal */
    renewed(sent) {
        // The other thread may have renewed it more recently.
        if (!this.state[0] || since(sent) < this.age) this.state.set([sent.date, sent.steady]);
    }

    /** Aborts the signal if the lease must have expired at the cluster. */
    look() {
        if (this.state[GONE] || (this.age > this.seconds && !this.outlivesOutages)) this.lose();
    }

    /** @param {unknown} [cause] */
    lose(cause) {
        if (!aborted.call(this.#lost.signal)) this.#lost.abort(this.#explain(cause));
    }
}
