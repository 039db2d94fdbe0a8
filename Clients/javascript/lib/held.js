import { isCode, StarlingError } from "./errors.js";
import { FULL } from "./replies.js";
import { isAnswer, isOverload } from "./session.js";
import { encodeTransaction } from "./transactions.js";
import { encodeTuple } from "./values.js";

/** A taken tuple that is not acknowledged yet. It is hidden from other clients until it is released or its session expires. */
export class Held {
    #store;
    #path;
    #tuple;
    #isOver = false;
    /** Whether the tuple was still held after a refused `finish`. */
    wasRefused = false;

    /**
     * @param {import("./store.js").Store} store
     * @param {import("./store.js").Hold} hold
     * @param {string} path of its space
     * @param {{ id: string, tuple: any[] }} found
     * @param {any[]} fields the tuple's fields, converted to the types of the template
     */
    constructor(store, hold, path, { id, tuple }, fields) {
        this.#store = store;
        /** The session and the sequence number that hold the tuple. */
        this.hold = hold;
        this.#path = path;
        this.#tuple = tuple;
        this.id = BigInt(id);
        this.fields = /** @type {any} */ (fields);
    }

    /** Aborted when the tuple has returned to its space, because the cluster received no heartbeat from this process for too long. */
    get signal() {
        return this.hold.session.lost;
    }

    /** Removes the tuple permanently. */
    async acknowledge() {
        await this.end(() => this.hold.session.acknowledge(this.hold.sequence));
    }

    /** Puts the tuple back in its place in the space. */
    async release() {
        await this.end(() => this.hold.session.release(this.hold.sequence));
    }

    /**
     * Atomically removes the tuple and runs the steps.
     * @param {...import("./transactions.js").Step} steps
     */
    async finish(...steps) {
        await this.#finish(steps, []);
    }

    /**
     * Like `finish`, for steps that fail if the work was already done. In that case it still removes the tuple.
     * @param {...import("./transactions.js").Step} steps
     */
    async finishUnlessDone(...steps) {
        try {
            await this.#finish(steps, ["statement-failed"]);
            return true;
        } catch (error) {
            if (isCode(error, "statement-failed")) return false;
            throw error;
        }
    }

    /**
     * @param {import("./transactions.js").Step[]} steps
     * @param {string[]} done codes of errors after which the tuple is not put back
     */
    async #finish(steps, done) {
        const body = encodeTransaction([{ steps }]);
        const { session, sequence } = this.hold;
        await this.end(async () => {
            try {
                await session.change("POST", "/v1/statements", body, { finishing: sequence });
            } catch (error) {
                if (isOverload(error)) [this.#isOver, this.wasRefused] = [false, true];
                // The cluster acknowledges the take before it checks whether the steps are allowed. If it has not done so, the next request does. A repeated
                // request gets the same reply, so a failed step was not done by an earlier attempt either.
                const isUndone = error instanceof StarlingError && (!error.mayBeDone || isCode(error, "statement-failed"));
                const isRefused = isUndone && isAnswer(error) && !isCode(error, "session-expired", ...done);
                if (isRefused) await this.#writeBack(/** @type {StarlingError} */ (error));
                throw error;
            }
        });
    }

    /** @param {StarlingError} refusal the error of `finish` */
    async #writeBack(refusal) {
        const { session, sequence } = this.hold;
        try {
            await session.change("POST", `${this.#path}/tuples`, `{"tuple":${encodeTuple(this.#tuple)}}`, { finishing: sequence });
        } catch (cause) {
            // A full cluster has acknowledged nothing, so the tuple is still held.
            if (FULL.includes(refusal.code) && isCode(cause, ...FULL)) throw cause;
            const told = `the tuple may be gone, so write it again. finish failed: ${refusal.message}. Writing it back failed: ${cause}`;
            throw new StarlingError("tuple-lost", told, { cause });
        }
    }

    /**
     * @template Result
     * @param {() => Promise<Result>} last ends the hold, unless it has ended already
     */
    async end(last) {
        if (this.#isOver) return;
        this.#isOver = true;
        const { session } = this.hold;
        try {
            const result = await last();
            this.#store.giveBack(session);
            return result;
        } catch (error) {
            // Release the tuple if the session still holds it.
            if (this.#isOver) this.#store.discard(session, this.hold.sequence);
            throw error;
        }
    }
}
