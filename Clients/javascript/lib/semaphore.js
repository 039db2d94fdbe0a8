import { onAbort } from "./signals.js";

/** A semaphore that admits its callers in the order of their arrival. */
export class Semaphore {
    #free;
    #queue = /** @type {Set<() => void>} */ (new Set());

    /** @param {number} count */
    constructor(count) {
        this.#free = count;
    }

    /**
     * @template Result
     * @param {() => Promise<Result>} body
     * @param {AbortSignal} [signal] ends the wait for a turn
     */
    async take(body, signal) {
        if (this.#free > 0) this.#free--;
        else await this.#turn(signal);
        try {
            return await body();
        } finally {
            const [next] = this.#queue;
            if (next) next();
            else this.#free++;
        }
    }

    /**
     * @param {AbortSignal} [signal]
     * @returns {Promise<void>}
     */
    #turn(signal) {
        return new Promise((resolve, reject) => {
            signal?.throwIfAborted();
            const begin = () => {
                this.#queue.delete(begin);
                forget();
                resolve();
            };
            const forget = onAbort(signal, () => {
                if (this.#queue.delete(begin)) reject(signal?.reason);
            });
            this.#queue.add(begin);
        });
    }
}
