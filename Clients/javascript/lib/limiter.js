import { now, since } from "./clock.js";
import { isCode, StarlingError } from "./errors.js";
import { checkSeconds } from "./job.js";
import { checkOptions } from "./options.js";
import { outlast } from "./outage.js";
import { any, bind, bound } from "./templates.js";

const SPACE = "limits";
/** The maximum number of permits that one transaction can write. */
const MOST_CALLS = 900;
/** Seconds without a call after which a limiter is removed. */
const IDLE = 86_400;
/** The number of limiters that one call checks. With more than one, the idle ones become fewer. */
const SWEPT = 2;

/** @typedef {import("./transactions.js").Step} Step */

/** @type {(step: string) => (...template: unknown[]) => any} */
const matching = (step) => (...template) => ({ [step]: { space: SPACE, template } });
const [take, takeIfAny, read, absent] = ["take", "take-if-any", "read", "absent"].map(matching);
/** @type {(tuple: unknown[], delay?: number) => Step} */
const write = (tuple, delay) => ({ write: { space: SPACE, tuple, delay } });
/** @type {(count: number, step: Step) => Step[]} */
const times = (count, step) => Array(Math.max(0, count)).fill(step);

/**
 * A rate limiter that all machines share. It serves waiting callers in order. Its first call makes its rate that of the name. docs/programming/recipes.md
 * describes its tuples.
 */
export class Limiter {
    #client;
    #name;
    #rate;
    #isSet = false;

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
        this.#name = name;
        this.#rate = [calls, seconds];
    }

    /**
     * Waits until the next call is allowed.
     * @param {{ timeout?: number, signal?: AbortSignal }} options
     * @returns {Promise<boolean>} false if the timeout ends first
     */
    async wait({ timeout = Infinity, signal, ...others } = {}) {
        checkOptions("wait", others, ["timeout", "signal"]);
        const began = now();
        // A repetition may waste a permit, but never exceeds the rate.
        return await outlast(this.#client.store.servers, { wait: timeout, signal }, async () => {
            let allowed = (await this.#take(0, signal, true)) || undefined;
            while (allowed === undefined) {
                await this.#settle();
                allowed = await this.#take(Math.max(0, timeout - since(began)), signal);
            }
            return allowed;
        });
    }

    /**
     * Uses a permit. Resolves to undefined if the rate has yet to be set, or a debt to be paid.
     * @param {number} timeout
     * @param {AbortSignal} [signal]
     * @param {boolean} sweeps if any limiter is due for its check, do that instead, and resolve to undefined
     */
    async #take(timeout, signal, sweeps = false) {
        const name = this.#name;
        const [wanted, found] = this.#isSet ? [[bind("calls"), bind("seconds")], [bound("calls"), bound("seconds")]] : [this.#rate, this.#rate];
        const steps = [read("limit", name, ...wanted), absent("debt", name), write(["permit", name, ...found], this.#rate[1])];
        const due = sweeps ? [{ guard: read("idle", any(String)) }] : [];
        const done = await this.#do([...due, { guard: take("permit", name, any, any), steps }], { timeout, signal });
        if (!done) return done === null ? false : undefined;
        if (done.alternative < due.length) return void (await this.#sweep());
        [this.#rate, this.#isSet] = [/** @type {any} */ (done.results[1]).fields.slice(2), true];
        return true;
    }

    /** Sets this limiter's rate, unless it has done so and the name still has one. */
    async #settle() {
        const name = this.#name;
        while (true) {
            const limits = await this.#find(["limit", name, any, any]);
            const [calls, seconds] = limits[0]?.fields.slice(2) ?? [0, 0];
            const old = limits.length ? [take("limit", name, calls, any)] : [];
            if (limits.length > 1) {
                // Earlier releases made a limiter for each rate.
                await this.#run([...old, read("limit", name, any, any), ...times(calls, write(["debt", name]))]);
            } else if (limits.length && (this.#isSet || (calls === this.#rate[0] && seconds === this.#rate[1]))) {
                [this.#rate, this.#isSet] = [[calls, seconds], true];
                return await this.#pay(name);
            } else {
                const more = this.#rate[0] - calls;
                const change = [...times(more, write(["permit", name, ...this.#rate])), ...times(-more, write(["debt", name]))];
                const limit = [absent("limit", name, any, any), write(["limit", name, ...this.#rate])];
                if (await this.#run([...old, ...limit, ...change, takeIfAny("idle", name), write(["idle", name], IDLE)])) this.#isSet = true;
            }
        }
    }

    /**
     * Removes a permit for each debt, as far as there are some.
     * @param {string} name
     */
    async #pay(name) {
        while ((await this.#find(["debt", name])).length && (await this.#run([take("debt", name), take("permit", name, any, any)])));
    }

    /** Removes limiters that nobody has used since their last check. */
    async #sweep() {
        for (const { id, fields: [, name] } of await this.#find(["idle", any(String)], SWEPT)) {
            await this.#pay(name);
            const [limits, permits] = [await this.#find(["limit", name, any, any]), await this.#find(["permit", name, any, any])];
            if (limits.length === 1 && permits.length && permits[0].id < id) {
                // This fails if a permit is in use.
                const every = times(limits[0].fields[2], take("permit", name, any, any));
                await this.#run([take("idle", name), take("limit", name, any, any), absent("debt", name), ...every]);
            }
            await this.#run([write(["idle", name], IDLE)], take("idle", name));
        }
    }

    /**
     * Returns the newest matches.
     * @param {unknown[]} template
     */
    async #find(template, limit = 2) {
        return await this.#client.space(SPACE).readAll(template, { limit, order: "newest" });
    }

    /**
     * @param {Step[]} steps
     * @param {any} [guard]
     */
    async #run(steps, guard) {
        return await this.#do([{ guard, steps }]);
    }

    /**
     * Resolves to null if no guard matches, and to undefined if a step fails.
     * @param {import("./transactions.js").Alternative[]} alternatives
     * @param {{ timeout?: number, signal?: AbortSignal }} [options]
     */
    async #do(alternatives, options) {
        try {
            return await this.#client.run(alternatives, options);
        } catch (error) {
            if (!isCode(error, "statement-failed")) throw error;
            return undefined;
        }
    }
}
