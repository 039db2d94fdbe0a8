import { pause } from "./clock.js";
import { random } from "./session.js";
import { untilTerminated } from "./termination.js";

/** @typedef {import("./work.js").Work} Work */

/** The workers of one client. */
export class Workers {
    /** Each running worker, with a promise that resolves when it has returned. */
    #running = /** @type {Map<Work, Promise<void>>} */ (new Map());
    /** @type {Promise<void> | undefined} */
    #closing;
    /** The name of the function that awaits each worker. It appears in the stack of all code that a worker waits for. */
    #frame = `worker-${random()}`;

    /**
     * Runs a worker. It takes no job if the client is closing.
     * @param {Work} work
     * @param {() => void} cleanUp called before the worker counts as returned
     */
    async run(work, cleanUp) {
        let returned = () => {};
        this.#running.set(work, new Promise((resolve) => (returned = resolve)));
        if (this.#closing) work.stop();
        const named = { [this.#frame]: async () => await work.run() };
        try {
            return await untilTerminated(work, named[this.#frame]);
        } finally {
            cleanUp();
            this.#running.delete(work);
            returned();
        }
    }

    /**
     * Stops the workers of one queue, or all. Resolves when they have told the cluster, or have failed to.
     * @param {string} [queue]
     */
    async stop(queue) {
        await Promise.all([...this.#running.keys()].filter((work) => queue === undefined || work.queue === queue).map((work) => work.stop()));
    }

    /**
     * Stops all workers, and calls `end` when they have returned. Overlapping calls share that work.
     *
     * A job's function or `onFailure` would wait for itself. So their call resolves when the stop is reported, and the rest happens in the background.
     * @param {() => Promise<void>} end
     */
    async close(end) {
        const reported = this.stop();
        const closing = (this.#closing ??= Promise.all(this.#running.values()).then(end).finally(() => (this.#closing = undefined)));
        const isForWorker = this.#running.size > 0 && (stack().includes(this.#frame) || (await mayBeAwaitedBy(this.#frame)));
        await (isForWorker ? reported : closing);
    }
}

/**
 * Whether a function of this name waits for the caller, or the engine does not tell. V8 lists the waiting async functions in each stack.
 * `AsyncLocalStorage` would tell it, too, but browsers lack it, and it makes every promise of a program slower in Node 20.
 * @param {string} name
 */
async function mayBeAwaitedBy(name) {
    const waiting = await laterStack();
    return waiting.includes(name) || !waiting.includes(mayBeAwaitedBy.name);
}

/** Returns the stack after all callers have begun to wait. */
async function laterStack() {
    await pause(0);
    return stack();
}

/** Returns the whole stack. */
function stack() {
    const limit = Reflect.get(Error, "stackTraceLimit");
    Reflect.set(Error, "stackTraceLimit", Infinity);
    const { stack: text } = new Error();
    Reflect.set(Error, "stackTraceLimit", limit);
    return String(text);
}
