import { backoff } from "./backoff.js";
import { pause } from "./clock.js";
import { isCode, retryAfterOf } from "./errors.js";
import { onAbort } from "./signals.js";
import { startThread } from "./thread.js";

/** Seconds between two looks at what is kept. */
const LOOK = 0.1;
/** Seconds after which anything is renewed. The thread's timers cannot count more than 24 days. */
const LONGEST = 86_400;

/** @typedef {import("./lease.js").Lease} Lease */

/**
 * Renews leases in time. A thread of its own does it, so that they live while this one computes. Should the thread fail, or its requests, this one does it.
 */
export class Keeper {
    #servers;
    /** @type {import("./thread.js").Thread | undefined} */
    #thread;
    /** @type {Promise<void> | undefined} */
    #starting;
    #kept = /** @type {Map<number, Lease>} */ (new Map());
    /** Those that this thread renews just now. */
    #renewing = /** @type {Set<Lease>} */ (new Set());
    #last = 0;
    #isResting = false;
    /** @type {any} */
    #timer;

    /** @param {import("./servers.js").Servers} servers */
    constructor(servers) {
        this.#servers = servers;
        servers.machines.changed = () => this.#introduce();
    }

    /** To call before anything is kept: what computes without a pause would hold up the thread's start. */
    start() {
        this.#isResting = false;
        if (this.#starting) return this.#starting;
        /** @type {import("./thread.js").Thread | undefined} */
        let started;
        this.#starting = startThread(
            ({ id, state }) => {
                const lease = this.#kept.get(id);
                if (lease && lease.state !== state) lease.state.set(state);
                lease?.look();
            },
            () => {
                // There may be another one by now.
                if (this.#thread === started) this.#thread = undefined;
            },
        ).then((thread) => {
            this.#thread = started = thread;
            this.#introduce();
        });
        return this.#starting;
    }

    /** Tells the thread the machines, beginning with the one that answers. */
    #introduce() {
        const { machines, headers } = this.#servers;
        this.#thread?.post({ machines: machines.inTurn.map(({ address, ip }) => ({ address, ip })), headers });
    }

    /**
     * @param {Lease} lease
     * @returns {{ stop: () => void, limit: (seconds: number) => void }} `limit`: the thread stops after so long, even if this one computes for ever
     */
    keep(lease) {
        const id = ++this.#last;
        this.#kept.set(id, lease);
        this.#thread?.post({ add: { id, ...lease.renewal, every: Math.min(lease.seconds / 3, LONGEST), state: lease.state } });
        if (!this.#timer) {
            this.#timer = setInterval(() => this.#look(), LOOK * 1000);
            this.#timer.unref?.(); // of Node, which may end
        }
        const stop = () => {
            forget();
            if (!this.#kept.delete(id)) return;
            this.#thread?.post({ remove: id });
            if (this.#kept.size) return;
            clearInterval(this.#timer);
            this.#timer = undefined;
            if (this.#isResting) this.#end();
        };
        const forget = onAbort(lease.signal, stop);
        return { stop, limit: (seconds) => this.#thread?.post({ limit: { id, seconds } }) };
    }

    #look() {
        for (const [id, lease] of this.#kept) {
            // It may have been renewed while this thread was held up, and the news may lie there.
            if (this.#isDue(lease) && !this.#renewing.has(lease)) this.#renew(id, lease);
            else lease.look();
        }
    }

    /** @param {Lease} lease */
    #isDue(lease) {
        return lease.age > lease.seconds / (this.#thread ? 2 : 3) && !lease.isRetried;
    }

    /**
     * @param {number} id
     * @param {Lease} lease
     */
    async #renew(id, lease) {
        this.#renewing.add(lease);
        const { path, body, gone } = lease.renewal;
        const next = backoff();
        for (let seconds = lease.seconds / 6; this.#kept.has(id) && this.#isDue(lease); ) {
            try {
                lease.renewed(await this.#servers.hurry(path, body, seconds));
                break;
            } catch (error) {
                if (isCode(error, gone)) lease.lose(error);
                if (isCode(error, "late")) seconds *= 2;
                await pause(next(retryAfterOf(error), this.#servers.machines.all.length), undefined, { mayEnd: true });
            }
        }
        this.#renewing.delete(lease);
    }

    /** Ends the thread as soon as nothing is kept. */
    rest() {
        this.#isResting = true;
        if (!this.#kept.size) this.#end();
    }

    #end() {
        this.#thread?.stop();
        this.#thread = this.#starting = undefined;
    }
}
