import { StarlingError } from "./errors.js";
import { checkSeconds } from "./job.js";
import { checkOptions } from "./options.js";

const SPACE = "limits";
/** The maximum number of permits that one transaction can write. */
const MOST_CALLS = 900;

/**
 * A rate limiter that all machines share. It serves waiting callers in order. The space `limits` has a `["limit", name, calls, seconds]`, and one `["permit",
 * name, calls, seconds]` for each call, which is hidden for `seconds` after each use.
 */
export class Limiter {
    #client;
    #rule;
    #isThere = false;

    /**
     * @param {import("./client.js").Tuplespace} client
     * @param {string} name
     * @param {number} calls
     * @param {number} seconds
     */
    constructor(client, name, calls, seconds) {
        if (!Number.isInteger(calls) || calls < 1 || calls > MOST_CALLS) {
            throw new StarlingError("malformed", `calls must be an integer from 1 to ${MOST_CALLS}, not ${String(calls)}: allow fewer calls in a shorter time`);
        }
        checkSeconds("seconds", seconds ?? null);
        this.#client = client;
        this.#rule = [name, calls, seconds];
    }

    /**
     * Waits until the next call is allowed.
     * @param {{ timeout?: number, signal?: AbortSignal }} options
     * @returns {Promise<boolean>} false if the timeout ends first
     */
    async wait({ timeout = Infinity, signal, ...others } = {}) {
        checkOptions("wait", others, ["timeout", "signal"]);
        const [limit, permit] = [["limit", ...this.#rule], ["permit", ...this.#rule]];
        if (!this.#isThere) {
            const permits = Array.from({ length: Number(this.#rule[1]) }, () => ({ write: { space: SPACE, tuple: permit } }));
            await this.#client.run([{ guard: { read: { space: SPACE, template: limit } } }, { steps: [{ write: { space: SPACE, tuple: limit } }, ...permits] }], { signal });
            this.#isThere = true;
        }
        const again = { write: { space: SPACE, tuple: permit, delay: this.#rule[2] } };
        return (await this.#client.run({ guard: { take: { space: SPACE, template: permit } }, steps: [again] }, { timeout, signal })) !== null;
    }
}
