import { isNode } from "./addresses.js";
import { now, pause, since } from "./clock.js";
import { isCode } from "./errors.js";
import { HeldJob } from "./held-job.js";
import { Held } from "./held.js";
import { KEPT } from "./job.js";
import { any, bind, bound, idOf } from "./templates.js";
import { encodeTransaction, Holding } from "./transactions.js";
import { decode } from "./values.js";

/** Seconds after which a worker checks whether a paused queue was resumed. */
const PAUSED = 2;
/** Indices into the alternatives. */
const PAUSE = 0;
const URGENT = 4;
const TICK = 5;

/** @typedef {import("./transactions.js").Alternative} Alternative */
/** @typedef {{ timeout?: number, signal?: AbortSignal }} Waiting */

/** Takes the jobs of a queue, the most urgent first, and runs its schedules when they are due. */
export class Taker {
    #client;
    #spaces;
    #schedules;
    #turns = 0;
    #worker = "";

    /**
     * @param {import("./client.js").Tuplespace} client
     * @param {import("./job.js").Spaces} spaces
     * @param {import("./schedules.js").Schedules} schedules
     */
    constructor(client, spaces, schedules) {
        this.#client = client;
        this.#spaces = spaces;
        this.#schedules = schedules;
    }

    /**
     * @param {Waiting} waiting
     * @returns {Promise<HeldJob | null>} null if no job arrives within the timeout
     */
    async take({ timeout = Infinity, signal } = {}) {
        this.#worker ||= isNode ? `${(await import("node:os")).hostname()} ${process.pid}` : globalThis.location?.host || "browser";
        const began = now();
        const left = () => Math.max(0, timeout - since(began));
        let isLarge = false;
        while (true) {
            const body = encodeTransaction(this.#alternatives(isLarge), left());
            let hold;
            try {
                hold = await this.#client.store.hold("/v1/statements", body, { wait: left(), signal });
            } catch (error) {
                if (isLarge || !isCode(error, "statement-failed", "tuple-too-large", "too-large")) throw error;
                isLarge = true;
                continue;
            }
            if (!hold) return null;
            const job = await this.received(hold);
            if (job) return job;
            if (hold.reply.json.alternative !== PAUSE) continue;
            if (left() === 0) return null;
            await pause(Math.min(PAUSED, left()), signal);
        }
    }

    /** Waits until aborted takes have released their jobs. */
    async settle() {
        await this.#client.store.settle();
    }

    /** Returns only the first alternatives, to keep the request small. The next `take` looks for the others. */
    urgent() {
        return this.#alternatives(false).slice(PAUSE, URGENT);
    }

    /**
     * Returns the steps that start a job.
     * @param {unknown} id
     * @param {unknown} copy of the job's text. It only tells people what the worker does
     */
    #beginning(id, copy) {
        const space = this.#spaces.name("running");
        return [
            // This tuple exists if the job's previous worker has died.
            { "take-if-any": { space, template: [id, any, any, any] } },
            { write: { space, tuple: [id, this.#worker, copy, ""], lease: KEPT.running } },
        ];
    }

    /**
     * Starts a large job that its session already holds.
     * @param {import("./session.js").Session} session
     * @param {string} id
     */
    async #begin(session, id) {
        const body = encodeTransaction([{ steps: this.#beginning(BigInt(id), "") }]);
        return (await session.change("POST", "/v1/statements", body)).json.results;
    }

    /**
     * Returns the alternatives in order of priority. Plain jobs and jobs of normal priority with options alternate, so that neither kind starves.
     * @param {boolean} isLarge whether the next job leaves no room for the steps that start it, so they follow in a separate request
     * @returns {Alternative[]}
     */
    #alternatives(isLarge) {
        const [jobs, control] = [this.#spaces.name("jobs"), this.#spaces.name("control")];
        const steps = isLarge ? [] : this.#beginning(idOf(0), bound("what"));
        const job = (/** @type {unknown[]} */ ...options) => ({ guard: new Holding(jobs, ["job", bind("what", String), ...options]), steps });
        const [plain, normal] = [job(), job("normal", any(Object))];
        // The id of a new tuple contains the cluster's time.
        const tick = { guard: new Holding(jobs, ["tick", any(BigInt), any(BigInt)]), steps: [{ write: { space: control, tuple: ["now"], lease: 1 } }] };
        const paused = { guard: { read: { space: control, template: ["paused"] } } };
        return [paused, job("high", any(Object)), ...(this.#turns++ % 2 ? [normal, plain] : [plain, normal]), job("low", any(Object)), tick];
    }

    /**
     * Returns the job in a reply. Handles a pause or a tick, and returns null for those.
     * @param {import("./store.js").Hold} hold
     */
    async received(hold) {
        const { store } = this.#client;
        try {
            const { alternative, results } = hold.reply.json;
            if (alternative === PAUSE || !results[0]) {
                hold.session.forget(hold.sequence);
                store.giveBack(hold.session);
                return null;
            }
            const found = { id: results[0].id, tuple: decode(results[0].tuple) };
            if (alternative !== TICK) {
                const begun = results.length > 1 ? results : await this.#begin(hold.session, found.id);
                return new HeldJob(this.#client, hold, this.#spaces, found, begun[1] !== null);
            }
            const tick = new Held(store, hold, `/v1/spaces/${encodeURIComponent(this.#spaces.name("jobs"))}`, found, found.tuple);
            await this.#schedules.due(tick, Number(BigInt(results[1].id) >> 16n));
        } catch (error) {
            store.discard(hold.session, hold.sequence);
            throw error;
        }
        return null;
    }
}
