import { isNode } from "./addresses.js";

/** The `stop` functions of the running work, to call at the first SIGTERM. */
const works = /** @type {Map<object, () => void>} */ (new Map());
let wasTold = false;

/**
 * Lets work finish its running jobs when the program gets SIGTERM. After that the signal ends the program; a second one ends it at once. This does nothing if
 * the program has its own handler.
 * @template Result
 * @param {() => void} stop
 * @param {() => Promise<Result>} work
 * @returns {Promise<Result>}
 */
export async function untilTerminated(stop, work) {
    if (!isNode) return await work();
    if (!works.size) process.once("SIGTERM", handle);
    const key = {};
    works.set(key, stop);
    try {
        return await work();
    } finally {
        works.delete(key);
        if (!works.size) {
            process.removeListener("SIGTERM", handle);
            if (wasTold) process.kill(process.pid, "SIGTERM");
        }
    }
}

function handle() {
    // Node has removed this listener, so a second signal has its usual effect. Any remaining listener is the program's own.
    if (process.listenerCount("SIGTERM") > 0) return;
    wasTold = true;
    for (const stop of works.values()) stop();
}
