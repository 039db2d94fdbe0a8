import { backoff } from "./backoff.js";
import { now, pause, since } from "./clock.js";
import { isCode, isOutage, retryAfterOf } from "./errors.js";
import { FULL } from "./replies.js";

/** @typedef {import("./servers.js").Servers} Servers */

/** Seconds after an outage in which no other is logged. Servers that return often answer one request, and not yet the next. */
const SETTLING = 60;

/** The time in which the cluster does not answer one worker. Its requests wait for as long as that takes, and it is logged once. */
export class Outage {
    #log;
    /** @type {import("./clock.js").Moment | undefined} */
    #began;
    #isLogged = false;
    /** @type {import("./clock.js").Moment | undefined} */
    #ended;
    /** False once the worker stops. Its requests then have their usual timeout. */
    isAwaited = true;

    /** @param {(problem: string) => unknown} log */
    constructor(log) {
        this.#log = log;
    }

    /**
     * Notes a failed attempt. Logs the outage when it has lasted for `seconds`.
     * @param {string} problem
     * @param {number} seconds
     */
    goesOn(problem, seconds) {
        this.#began ??= now();
        if (this.#isLogged || since(this.#began) < seconds || (this.#ended && since(this.#ended) < SETTLING)) return;
        this.#isLogged = true;
        this.#log(problem);
    }

    /** Notes that the cluster has answered. */
    ends() {
        if (this.#isLogged) this.#ended = now();
        [this.#began, this.#isLogged] = [undefined, false];
    }

    /**
     * Returns the servers as a worker uses them. Lease time stands still without a leader, so only the cluster can tell that a session of theirs has expired.
     * @param {Servers} servers
     * @returns {Servers}
     */
    through(servers) {
        const { keeper } = servers;
        /** @type {Record<string | symbol, unknown>} */
        const own = {
            outlivesOutages: true,
            ask: (/** @type {string} */ method, /** @type {string} */ path, /** @type {object} */ request) => servers.ask(method, path, { ...request, outage: this }),
            // The client's other sessions still need the thread when the worker ends.
            keeper: { start: () => keeper.start(), keep: (/** @type {import("./lease.js").Lease} */ lease) => keeper.keep(lease), rest() {} },
        };
        return new Proxy(servers, {
            get(target, name) {
                const member = own[name] ?? Reflect.get(target, name);
                return typeof member === "function" ? member.bind(target) : member;
            },
        });
    }
}

/**
 * Runs one step of a wait. If the wait is endless, repeats the step for as long as the cluster is away or overloaded.
 * @template Result
 * @param {Servers} servers
 * @param {{ wait?: number, signal?: AbortSignal }} waiting
 * @param {() => Promise<Result>} step must be safe to repeat
 * @returns {Promise<Result>}
 */
export async function outlast(servers, { wait, signal }, step) {
    // A worker decides itself how long its requests wait.
    if (wait !== Infinity || servers.outlivesOutages) return await step();
    for (let next = backoff(), isFirst = true; ; isFirst = false) {
        try {
            return await step();
        } catch (error) {
            if (!isOutage(error) && !isCode(error, "busy", "too-many", "disk-full", "session-expired", ...FULL)) throw error;
            if (isFirst) servers.logger.warn(`starling: this program waits for the cluster: ${/** @type {Error} */ (error).message}`);
            await pause(next(retryAfterOf(error)), signal);
        }
    }
}
