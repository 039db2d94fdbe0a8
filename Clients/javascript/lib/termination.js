import { isNode } from "./addresses.js";
import { later } from "./clock.js";

/** Seconds that a program has to clean up after its last work has returned. */
const CLEANING = 10;

/** The `stop` functions of the running work, to call at the first SIGTERM. */
const works = /** @type {Map<object, () => void>} */ (new Map());
let wasTold = false;

/**
 * Lets work finish its running jobs when the program gets SIGTERM. The signal takes its usual effect if the program has not ended some seconds after that, or if it
 * starts more work. A second one ends it at once. This does nothing if the program has its own handler.
 * @template Result
 * @param {() => void} stop
 * @param {() => Promise<Result>} work
 * @returns {Promise<Result>}
 */
export async function untilTerminated(stop, work) {
    if (!isNode) return await work();
    if (wasTold && !works.size) process.exit(128 + 15);
    // This listener must come first. Otherwise Node would remove a `once` listener of the program before `handle` can see it.
    if (!works.size) process.prependOnceListener("SIGTERM", handle);
    const key = {};
    works.set(key, stop);
    try {
        return await work();
    } finally {
        works.delete(key);
        if (!works.size) {
            process.removeListener("SIGTERM", handle);
            if (wasTold) later(CLEANING, () => process.kill(process.pid, "SIGTERM"), { mayEnd: true });
        }
    }
}

function handle() {
    // Node has removed this listener, so a second signal has its usual effect. Any remaining listener is the program's own.
    if (process.listenerCount("SIGTERM") > 0) return;
    wasTold = true;
    for (const stop of works.values()) stop();
}
