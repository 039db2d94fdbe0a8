import { isNode } from "./addresses.js";
import { later, now, since } from "./clock.js";

/** Seconds without an answer until a server is asked for a sign of life. A browser has only six connections to a server without HTTP/2. */
const QUIET = isNode ? 0.5 : 2;
/** Seconds until a server that does not give one counts as silent. One that is known to be slow gets longer. */
const PATIENCE = isNode ? 0.6 : 3;
const LONGEST_PATIENCE = 5;
/** Bytes a second on the slowest link that we allow for: half of 500 kbit/s. */
const SLOW_LINK = 30_000;
/** The question may be stuck behind large requests, so they extend the patience, up to this many seconds. Clients must leave a dead server within 5. */
const WHILE_SENDING = 3;

/** Tells a server that takes its time from one that is frozen, or whose cable is cut. */
export class Pulse {
    #ask;
    #heard = now();
    #patience = PATIENCE;
    #isSilent = false;
    /** When the question was asked that has no answer yet. */
    #asked = /** @type {import("./clock.js").Moment | undefined} */ (undefined);
    /** What to call when the server falls silent: one for each request that waits for its answer. */
    #waiting = /** @type {Set<() => void>} */ (new Set());
    /** @type {any} */
    #timer;
    #looked = now();
    /** The size of the requests that have no answer yet. */
    #bytes = 0;

    /** @param {(signal: AbortSignal) => Promise<unknown>} ask asks the server for a sign of life, and fails if none comes */
    constructor(ask) {
        this.#ask = ask;
    }

    /** Whether the server has not answered lately. Whoever wants to know makes it be asked again. */
    get isSilent() {
        if (this.#isSilent) this.#question();
        return this.#isSilent;
    }

    /** The seconds that a slow link needs for the requests that have no answer yet. */
    get sendingTime() {
        return this.#bytes / SLOW_LINK;
    }

    /** The server has said something. */
    heard() {
        this.#heard = now();
        this.#isSilent = false;
    }

    /**
     * @param {() => void} giveUp called if the server falls silent
     * @param {number} bytes the size of the request
     * @returns {() => void} to call when its answer is there
     */
    watch(giveUp, bytes = 0) {
        if (!this.#waiting.size) {
            this.#heard = this.#looked = now();
            this.#timer = setInterval(() => this.#look(), QUIET * 250);
            this.#timer.unref?.(); // of Node, which may end
        }
        this.#waiting.add(giveUp);
        this.#bytes += bytes;
        return () => {
            this.#bytes -= bytes;
            if (this.#waiting.delete(giveUp) && !this.#waiting.size) clearInterval(this.#timer);
        };
    }

    #look() {
        // If this program was held up itself, answers may lie there.
        const isLate = since(this.#looked) > QUIET;
        this.#looked = now();
        if (isLate) this.#asked &&= now();
        else if (this.#asked && since(this.#asked) > Math.max(this.#patience, Math.min(this.sendingTime, WHILE_SENDING))) this.#missed(this.#asked);
        else if (since(this.#heard) > QUIET) this.#question();
    }

    #question() {
        if (this.#asked) return;
        const began = (this.#asked = now());
        const stop = new AbortController();
        const end = later(LONGEST_PATIENCE, () => stop.abort(), { mayEnd: true });
        this.#ask(stop.signal)
            .then(
                () => {
                    this.#patience = Math.min(Math.max(PATIENCE, 3 * since(began)), LONGEST_PATIENCE);
                    this.heard();
                },
                () => this.#missed(began),
            )
            .finally(() => {
                end();
                this.#asked = undefined;
            });
    }

    /** @param {import("./clock.js").Moment} asked when the question was asked that has no answer */
    #missed(asked) {
        if (since(this.#heard) < since(asked)) return;
        this.#isSilent = true;
        const waiting = [...this.#waiting];
        this.#waiting.clear();
        clearInterval(this.#timer);
        for (const giveUp of waiting) giveUp();
    }
}
