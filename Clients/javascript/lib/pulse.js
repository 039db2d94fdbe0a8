import { isNode } from "./addresses.js";
import { later, now, since } from "./clock.js";

/** Seconds without a response until the client probes a server. A browser has only six connections to a server without HTTP/2. */
const QUIET = isNode ? 0.5 : 2;
/** The timeout of a probe, in seconds. After that the server counts as silent. A server that is known to be slow gets longer. */
const PROBE_TIMEOUT = isNode ? 0.6 : 3;
const LONGEST_PROBE_TIMEOUT = 5;
/** Bytes per second on the slowest supported link: half of 500 kbit/s. */
const SLOW_LINK = 30_000;
/** A probe may be queued after large requests, so they extend its timeout up to this many seconds. Clients must leave a dead server within 5. */
const WHILE_SENDING = 3;

/** Distinguishes a slow server from one that is frozen or disconnected. */
export class Pulse {
    #ask;
    #heard = now();
    #probeTimeout = PROBE_TIMEOUT;
    #isSilent = false;
    /** The start time of the unanswered probe. */
    #asked = /** @type {import("./clock.js").Moment | undefined} */ (undefined);
    /** The callbacks to run when the server falls silent, one for each waiting request. */
    #waiting = /** @type {Set<() => void>} */ (new Set());
    /** @type {any} */
    #timer;
    #looked = now();
    /** The total size of the requests in flight. */
    #bytes = 0;

    /** @param {(signal: AbortSignal) => Promise<unknown>} ask probes the server, and fails if it does not respond */
    constructor(ask) {
        this.#ask = ask;
    }

    /** Whether the server has stopped answering. Reading this probes a silent server again. */
    get isSilent() {
        if (this.#isSilent) this.#question();
        return this.#isSilent;
    }

    /** The seconds that a slow link needs for the requests in flight. */
    get sendingTime() {
        return this.#bytes / SLOW_LINK;
    }

    /** Records that the server has sent something. */
    heard() {
        this.#heard = now();
        this.#isSilent = false;
    }

    /**
     * @param {() => void} giveUp called if the server falls silent
     * @param {number} bytes the size of the request
     * @returns {() => void} to call when the response has arrived
     */
    watch(giveUp, bytes = 0) {
        if (!this.#waiting.size) {
            this.#heard = this.#looked = now();
            this.#timer = setInterval(() => this.#look(), QUIET * 250);
            this.#timer.unref?.(); // The timer must not keep Node running.
        }
        this.#waiting.add(giveUp);
        this.#bytes += bytes;
        return () => {
            this.#bytes -= bytes;
            if (this.#waiting.delete(giveUp) && !this.#waiting.size) clearInterval(this.#timer);
        };
    }

    #look() {
        // If this program was blocked, responses may be waiting in its event loop.
        const isLate = since(this.#looked) > QUIET;
        this.#looked = now();
        if (isLate) this.#asked &&= now();
        else if (this.#asked && since(this.#asked) > Math.max(this.#probeTimeout, Math.min(this.sendingTime, WHILE_SENDING))) this.#missed(this.#asked);
        else if (since(this.#heard) > QUIET) this.#question();
    }

    #question() {
        if (this.#asked) return;
        const began = (this.#asked = now());
        const stop = new AbortController();
        const end = later(LONGEST_PROBE_TIMEOUT, () => stop.abort(), { mayEnd: true });
        this.#ask(stop.signal)
            .then(
                () => {
                    this.#probeTimeout = Math.min(Math.max(PROBE_TIMEOUT, 3 * since(began)), LONGEST_PROBE_TIMEOUT);
                    this.heard();
                },
                () => this.#missed(began),
            )
            .finally(() => {
                end();
                this.#asked = undefined;
            });
    }

    /** @param {import("./clock.js").Moment} asked the start time of the unanswered probe */
    #missed(asked) {
        if (since(this.#heard) < since(asked)) return;
        this.#isSilent = true;
        const waiting = [...this.#waiting];
        this.#waiting.clear();
        clearInterval(this.#timer);
        for (const giveUp of waiting) giveUp();
    }
}
