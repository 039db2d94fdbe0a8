import { backoff } from "./backoff.js";
import { pause } from "./clock.js";
import { isCode, retryAfterOf } from "./errors.js";
import { onAbort } from "./signals.js";
import { startThread } from "./thread.js";

/** Seconds between two checks of the leases. */
const LOOK = 0.1;
/** The longest interval between two renewals, in seconds. The thread's timers cannot exceed 24 days. */
const LONGEST = 86_400;

/** @typedef {import("./lease.js").Lease} Lease */

/**
 * Renews leases in time. It uses a separate thread, so that they stay alive while the main thread computes. If that thread or its requests fail, the main
 * thread renews them.
 */
export class Keeper {
    #servers;
    /** @type {import("./thread.js").Thread | undefined} */
    #thread;
    /** @type {Promise<void> | undefined} */
    #starting;
    #kept = /** @type {Map<number, Lease>} */ (new Map());
    /** The leases that the main thread is renewing right now. */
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

    /** Starts the thread. Call this before `keep`, because a long computation would delay the thread's start. */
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
                // Another thread may have been started by now.
                if (this.#thread === started) this.#thread = undefined;
            },
        ).then((thread) => {
            this.#thread = started = thread;
            this.#introduce();
        });
        return this.#starting;
    }

    /** Sends the machines to the thread, beginning with the one that answers. */
    #introduce() {
        const { machines, headers } = this.#servers;
        this.#thread?.post({ machines: machines.inTurn.map(({ address, ip }) => ({ address, ip })), headers });
    }

    /**
     * @param {Lease} lease
     * @returns {{ stop: () => void, limit: (seconds: number) => void }} `limit`: the renewals end after this time, even if the main thread is blocked
     */
    keep(lease) {
        const id = ++this.#last;
        this.#kept.set(id, lease);
        const hasPosition = this.#servers.position !== "";
        this.#thread?.post({ add: { id, ...lease.renewal, every: Math.min(lease.seconds / 3, LONGEST), state: lease.state, hasPosition } });
        if (!this.#timer) {
            this.#timer = setInterval(() => this.#look(), LOOK * 1000);
            this.#timer.unref?.(); // The timer must not keep Node running.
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
            // The thread may have renewed the lease while the main thread was blocked, and its message may still be queued.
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

    /** Stops the thread as soon as no lease is left. */
    rest() {
        this.#isResting = true;
        if (!this.#kept.size) this.#end();
    }

    #end() {
        this.#thread?.stop();
        this.#thread = this.#starting = undefined;
    }
}
