import { isNode } from "./addresses.js";
import { now, pause, since } from "./clock.js";
import { isCode } from "./errors.js";
import { AT_ONCE, HeldJob } from "./held-job.js";
import { Held } from "./held.js";
import { KEPT, PRIORITIES } from "./job.js";
import { keepReporting } from "./reporting.js";
import { encodeSeconds } from "./session.js";
import { unlessAborted } from "./signals.js";
import { any, bind, bound, idOf } from "./templates.js";
import { encodeTransaction, Holding } from "./transactions.js";
import { decode } from "./values.js";

/** Seconds after which a worker checks whether a paused queue was resumed. */
const PAUSED = 2;
/** The longest wait of the second stage, in seconds. */
const HOLDING = 1;
/** The longest text of a job that is copied to its running record in a separate request. */
const COPIED = 16_384;
/** The longest text of a job that can overtake others. The request repeats it. */
const OVERTAKING = 100_000;
/** Indices into the alternatives. */
const PAUSE = 0;
const TICK = 1;
const URGENT = 5;
/** The index of the first alternative of each priority. */
const FIRST = /** @type {Record<string, number>} */ ({ high: 2, normal: 3, low: 5 });

/** @typedef {import("./transactions.js").Alternative} Alternative */
/** @typedef {{ timeout?: number, signal?: AbortSignal }} Waiting */

const workerName = async () => (isNode ? `${(await import("node:os")).hostname()} ${process.pid}` : globalThis.location?.host || "browser");

/**
 * Takes the jobs of a queue, the most urgent first, and runs its schedules when they are due.
 *
 * A waiting transaction outlives its worker until the session ends. So a worker goes through three stages, and a dead one neither keeps jobs from the others for
 * long, nor uses up their attempts:
 *
 * 1. It looks for a job that is there already, and starts it in the same request.
 * 2. It waits for a short time, holds a job, and starts it when it has arrived.
 * 3. It waits until there is a job, and leaves it in the queue. All idle workers wake up then, so this stage is only for quiet times.
 */
export class Taker {
    #client;
    #spaces;
    #schedules;
    #turns = 0;
    #name = "";
    #concurrency;
    /** The newest job that was put back, by its priority or undefined without options. And the priorities of those that none has overtaken. */
    #newest = /** @type {Map<string | undefined, bigint>} */ (new Map());
    #owed = /** @type {(string | undefined)[]} */ ([]);

    /**
     * @param {import("./client.js").Tuplespace} client
     * @param {import("./job.js").Spaces} spaces
     * @param {import("./schedules.js").Schedules} schedules
     */
    constructor(client, spaces, schedules, concurrency = 1) {
        this.#concurrency = concurrency;
        this.#client = client;
        this.#spaces = spaces;
        this.#schedules = schedules;
    }

    /**
     * @param {Waiting} waiting
     * @returns {Promise<HeldJob | null>} null if no job arrives within the timeout
     */
    async take({ timeout = Infinity, signal } = {}) {
        encodeSeconds("timeout", timeout);
        this.#name ||= await workerName();
        const began = now();
        const left = () => Math.max(0, timeout - since(began));
        while (true) {
            const hold = (await this.#overtake(signal)) ?? (await this.#look(signal)) ?? (left() ? await this.#ask(false, Math.min(HOLDING, left()), signal) : null);
            const job = hold && (await this.received(hold));
            if (job) return job;
            if (hold?.reply.json.alternative === TICK) continue;
            if (left() === 0) return null;
            if (hold) await pause(Math.min(PAUSED, left()), signal);
            else if (!(await this.#watch(left(), signal))) return null;
        }
    }

    /**
     * Tells admins of this worker.
     * @param {AbortSignal} ended
     */
    async keepReporting(ended) {
        await keepReporting(this.#client, this.#spaces.name("control"), await workerName(), ended);
    }

    /**
     * Notes a job that has failed or was put off, so that a newer one comes next.
     * @param {HeldJob} held
     */
    notePutBack({ fields: [, , priority], tupleId }) {
        if (tupleId > (this.#newest.get(priority) ?? 0n)) this.#newest.set(priority, tupleId);
        this.#owed.push(priority);
    }

    /**
     * After a job was put back, holds the next one that is newer than all such jobs. They return to their old places, so a few of them could otherwise keep a
     * worker busy for ever. Resolves to null if it is the turn of the oldest job.
     * @param {AbortSignal} [signal]
     */
    async #overtake(signal) {
        if (!this.#owed.length) return null;
        const [jobs, priority] = [this.#spaces.name("jobs"), this.#owed.pop()];
        const rest = priority ? [priority, any(Object)] : [];
        const [next] = await this.#client.space(jobs).readAll(["job", any(String), ...rest], { limit: 1, after: this.#newest.get(priority), signal });
        if (!next || next.fields[1].length > OVERTAKING) return null;
        const alternatives = this.#alternatives(false);
        alternatives.splice(FIRST[priority ?? "normal"], 0, { guard: new Holding(jobs, ["job", next.fields[1], ...rest]), steps: [] });
        return await this.#client.store.hold("/v1/statements", encodeTransaction(alternatives, 0), { signal });
    }

    /**
     * Takes and starts a job that is there already.
     * @param {AbortSignal} [signal]
     */
    async #look(signal) {
        signal?.throwIfAborted();
        // The request goes on after an abort. If its session just ended, the job would return with its running record, as if its worker had died.
        const looking = this.#ask(true, 0);
        try {
            return await unlessAborted(looking, signal);
        } catch (error) {
            if (signal?.aborted) this.#client.store.cleanUp(async () => await this.#putBack(await looking));
            signal?.throwIfAborted();
            if (!isCode(error, "statement-failed", "tuple-too-large", "too-large")) throw error;
            // A large job leaves no room for the steps that start it.
            return await this.#ask(false, 0, signal);
        }
    }

    /**
     * Releases a job that arrived after its take was aborted.
     * @param {import("./store.js").Hold | null} hold
     */
    async #putBack(hold) {
        const job = hold && (await this.received(hold));
        await job?.release();
    }

    /**
     * @param {boolean} begins
     * @param {number} wait seconds
     * @param {AbortSignal} [signal]
     */
    async #ask(begins, wait, signal) {
        signal?.throwIfAborted();
        return await this.#client.store.hold("/v1/statements", encodeTransaction(this.#alternatives(begins), wait), { wait, signal });
    }

    /**
     * Waits until there is a job or a tick. Resolves to false if none arrives in time.
     * @param {number} wait seconds
     * @param {AbortSignal} [signal]
     */
    async #watch(wait, signal) {
        const kinds = [["tick", any(BigInt), any(BigInt)], ["job", any(String)], ...PRIORITIES.map((priority) => ["job", any(String), priority, any(Object)])];
        const alternatives = kinds.map((template) => ({ guard: { read: { space: this.#spaces.name("jobs"), template } } }));
        try {
            return (await this.#client.run(alternatives, { timeout: wait, signal })) !== null;
        } catch (error) {
            // This process may have slept.
            if (isCode(error, "session-expired")) return true;
            throw error;
        }
    }

    /**
     * Starts a job anew, as this worker's only one.
     * @param {HeldJob} held
     */
    async beginAlone({ hold, tupleId: id, job: { what } }) {
        await hold.session.change("POST", "/v1/statements", encodeTransaction([{ steps: this.#beginning(id, what.length <= COPIED ? what : "", true) }]));
    }

    /** The name of the queue. */
    get queue() {
        return this.#spaces.queue;
    }

    /**
     * Waits a moment until aborted takes have released their jobs, and for the worker's last report.
     * @param {Promise<unknown>} reporting
     */
    async settle(reporting) {
        this.#client.store.cleanUp(() => reporting);
        await this.#client.store.settle();
    }

    /** Returns only the first alternatives, to keep the request small. The next `take` looks for the others. */
    urgent() {
        return this.#alternatives(true).slice(PAUSE, URGENT);
    }

    /**
     * Returns the steps that start a job.
     * @param {unknown} id
     * @param {unknown} copy of the job's text. It only tells people what the worker does
     */
    #beginning(id, copy, isAlone = this.#concurrency === 1) {
        // The name tells the next worker whether the job was alone when this one died.
        const worker = isAlone ? this.#name : `${this.#name} (${this.#concurrency}${AT_ONCE}`;
        const space = this.#spaces.name("running");
        return [
            // This tuple exists if the job's previous worker has died.
            { "take-if-any": { space, template: [id, any, any, any] } },
            { write: { space, tuple: [id, worker, copy, ""], lease: KEPT.running } },
        ];
    }

    /**
     * Starts a job that its session already holds.
     * @param {import("./session.js").Session} session
     * @param {{ id: string, tuple: any[] }} found
     */
    async #begin(session, { id, tuple: [, what] }) {
        const body = encodeTransaction([{ steps: this.#beginning(BigInt(id), what.length <= COPIED ? what : "") }]);
        return (await session.change("POST", "/v1/statements", body)).json.results;
    }

    /**
     * Returns the alternatives in order of priority. Plain jobs and jobs of normal priority with options alternate, so that neither kind starves.
     * A schedule that is due comes before all jobs, so that no backlog stops it.
     * @param {boolean} begins whether to include the steps that start the job
     * @returns {Alternative[]}
     */
    #alternatives(begins) {
        const [jobs, control] = [this.#spaces.name("jobs"), this.#spaces.name("control")];
        const steps = begins ? this.#beginning(idOf(0), bound("what")) : [];
        const job = (/** @type {unknown[]} */ ...options) => ({ guard: new Holding(jobs, ["job", bind("what", String), ...options]), steps });
        const [plain, normal] = [job(), job("normal", any(Object))];
        // The id of a new tuple contains the cluster's time.
        const tick = { guard: new Holding(jobs, ["tick", any(BigInt), any(BigInt)]), steps: [{ write: { space: control, tuple: ["now"], lease: 1 } }] };
        const paused = { guard: { read: { space: control, template: ["paused"] } } };
        return [paused, tick, job("high", any(Object)), ...(this.#turns++ % 2 ? [normal, plain] : [plain, normal]), job("low", any(Object))];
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
                const begun = results.length > 1 ? results : await this.#begin(hold.session, found);
                return new HeldJob(this.#client, hold, this.#spaces, found, begun[1] ? String(decode(begun[1].tuple)[1]) : undefined);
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
