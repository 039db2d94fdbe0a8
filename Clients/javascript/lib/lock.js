import { backoff } from "./backoff.js";
import { later, now, pause, since } from "./clock.js";
import { isCode, retryAfterOf, StarlingError } from "./errors.js";
import { Lease } from "./lease.js";
import { checkOptions } from "./options.js";
import { outlast } from "./outage.js";
import { encodeSeconds, isAnswer, random } from "./session.js";
import { onAbort, unlessAborted } from "./signals.js";
import { any } from "./templates.js";

/** The lock's first lease, in seconds. It is short, so that the lock is soon free again if its writer dies before it learns that it has the lock. */
const FIRST_LEASE = 10;
/** Seconds after which a waiter tries again even without an event, because a proxy may buffer events. */
const RETRY = 10;

/** @typedef {{ timeout?: number, signal?: AbortSignal }} Options */
/** @typedef {{ token: bigint, lease: Lease, forget: () => void, isReleased: boolean }} Holding */

/**
 * A distributed lock, as docs/programming/recipes.md describes it. The holder writes `["lock", name, holder]` to the space `locks`, with a lease. The tuple's
 * id is the fencing token.
 */
export class Lock {
    #store;
    #locks;
    #name;
    #holder;
    #seconds;
    #holding = /** @type {Holding | undefined} */ (undefined);
    #never = new AbortController().signal;

    /**
     * @param {import("./store.js").Store} store
     * @param {import("./space.js").Space} locks
     * @param {string} name
     * @param {string} holder
     * @param {number} lease seconds
     */
    constructor(store, locks, name, holder = random(), lease = 10) {
        encodeSeconds("lease", lease);
        this.#store = store;
        this.#locks = locks;
        this.#name = name;
        this.#holder = holder;
        this.#seconds = lease;
    }

    /** Aborted when the lock is lost, or may be. */
    get signal() {
        return this.#holding?.lease.signal ?? this.#never;
    }

    /** Whether this object certainly still holds the lock. */
    get isHeld() {
        return this.#holding !== undefined && !this.signal.aborted;
    }

    /**
     * @param {Options} options
     * @returns {Promise<bigint | null>}
     */
    async acquire({ timeout = Infinity, signal, ...others } = {}) {
        checkOptions("acquire", others, ["timeout", "signal"]);
        encodeSeconds("timeout", timeout);
        if (this.isHeld) throw new StarlingError("busy", `the lock "${this.#name}" is already held by this object`);
        signal?.throwIfAborted();
        // Start the renewing thread first, because the holder may block the main thread.
        await this.#store.servers.keeper.start();
        const stop = new AbortController();
        const forget = onAbort(signal, () => stop.abort());
        const end = later(timeout, () => stop.abort());
        const template = ["lock", this.#name, any(String)];
        const { servers } = this.#store;
        const waiting = { wait: timeout, signal: stop.signal };
        const take = () => outlast(servers, waiting, () => this.#try(template, signal));
        try {
            if (!(await take())) {
                if (timeout <= 0) return null;
                const events = this.#locks.events(template, { signal: stop.signal });
                // Try again after reading the position, so that no release is missed.
                await outlast(servers, waiting, () => events.start());
                /** @type {Promise<void> | undefined} */
                let free;
                while (!(await take())) {
                    free ??= mayBeFree(events, stop.signal).finally(() => (free = undefined));
                    await Promise.race([free, pause(RETRY, stop.signal)]);
                }
            }
            return this.#holding?.token ?? null;
        } catch (error) {
            signal?.throwIfAborted();
            if (stop.signal.aborted) return null;
            throw error;
        } finally {
            stop.abort();
            end();
            forget();
        }
    }

    /**
     * @param {readonly unknown[]} template
     * @param {AbortSignal} [signal]
     */
    async #try(template, signal) {
        const [first, seconds] = [Math.min(this.#seconds, FIRST_LEASE), this.#seconds];
        let sent = now();
        const writing = this.#locks.writeIfAbsent(["lock", this.#name, this.#holder], template, { lease: first });
        try {
            const written = await unlessAborted(writing, signal);
            if (!written) return false;
            // After a late reply, the lease could end before its first renewal.
            if (seconds > first || since(sent) > first / 3) {
                sent = now();
                if (!(await unlessAborted(this.#locks.renew(written.id, seconds), signal))) return false;
            }
            signal?.throwIfAborted();
            this.#hold(written.id, sent);
            return true;
        } catch (error) {
            // The write may have succeeded, and then no caller would ever release the lock.
            this.#store.cleanUp(async (closing) => {
                const written = await writing;
                if (written) await this.#remove(written.id, closing);
            });
            throw error;
        }
    }

    /**
     * @param {bigint} token
     * @param {import("./clock.js").Moment} sent a time before the lease began
     */
    #hold(token, sent) {
        const renewal = { path: `/v1/spaces/locks/tuples/${token}/renew`, body: `{${encodeSeconds("lease", this.#seconds).slice(1)}}`, gone: "no-match" };
        const explain = (/** @type {unknown} */ cause) => (isCode(cause, "lock-lost") ? /** @type {StarlingError} */ (cause) : this.#lost(cause));
        const lease = new Lease(this.#seconds, sent, renewal, explain, true);
        const { stop } = this.#store.servers.keeper.keep(lease);
        const unclose = this.#store.atClose(() => this.#release(holding));
        const forget = () => {
            stop();
            unclose();
        };
        const holding = (this.#holding = { token, lease, forget, isReleased: false });
        onAbort(lease.signal, () => {
            forget();
            // The tuple is no longer renewed, but its lease may be long.
            if (!holding.isReleased) this.#store.cleanUp((closing) => this.#remove(token, closing));
        });
    }

    /** @param {unknown} [cause] */
    #lost(cause) {
        return new StarlingError("lock-lost", `the lock "${this.#name}" may have another holder: it was not renewed in time, or its tuple was removed`, { cause });
    }

    async release() {
        const holding = this.#holding;
        if (!holding || holding.isReleased) return;
        const { signal } = holding.lease;
        const reason = signal.aborted ? signal.reason : this.#lost();
        if (!(await this.#release(holding))) throw reason;
    }

    /**
     * @param {Holding} holding
     * @returns {Promise<boolean>} whether the lock was held until now
     */
    async #release(holding) {
        if (holding.isReleased) return true;
        const wasHeld = !holding.lease.signal.aborted;
        holding.isReleased = true;
        holding.forget();
        holding.lease.lose(new StarlingError("lock-lost", `the lock "${this.#name}" was released`));
        try {
            // The lease may have ended while the release was on its way.
            return ((await this.#locks.remove(holding.token)) || holding.lease.age > this.#seconds) && wasHeld;
        } catch (error) {
            // Otherwise the lock would stay held until its lease ends.
            this.#store.cleanUp((closing) => this.#remove(holding.token, closing, error));
            if (isAnswer(error) && !isCode(error, "session-expired")) throw error;
            return wasHeld;
        }
    }

    /**
     * Removes the lock's tuple, and retries for as long as its lease may last.
     * @param {bigint} token
     * @param {AbortSignal} closing
     * @param {unknown} [problem] why the last attempt failed
     */
    async #remove(token, closing, problem) {
        for (const began = now(), next = backoff(); since(began) < this.#seconds; ) {
            if (problem) await pause(next(retryAfterOf(problem)), closing, { mayEnd: true });
            try {
                return await this.#locks.remove(token);
            } catch (error) {
                if (isCode(error, "not-allowed")) return false;
                problem = error;
            }
        }
    }

    /**
     * @template Result
     * @param {(token: bigint, signal: AbortSignal) => Result | Promise<Result>} work
     * @param {Options} [options]
     * @returns {Promise<Result | null>}
     */
    async use(work, options) {
        const token = await this.acquire(options);
        const holding = this.#holding;
        if (token === null || !holding) return null;
        let result;
        try {
            result = await work(token, holding.lease.signal);
        } catch (error) {
            await this.#release(holding).catch(() => {});
            throw error;
        }
        // If this holding was lost, the object may have acquired the lock again since.
        if (this.#holding !== holding) throw holding.lease.signal.reason;
        await this.release();
        return result;
    }
}

/**
 * Waits until the lock may be free.
 * @param {import("./events.js").Events} events
 * @param {AbortSignal} signal
 */
async function mayBeFree(events, signal) {
    try {
        for await (const { kind } of events) if (kind === "take" || kind === "expire") return;
    } catch (error) {
        // The cluster may no longer keep the events, or a proxy may block them. Another attempt also shows whether the lock is free.
        await pause(Math.max(1, retryAfterOf(error) ?? 0) + Math.random() / 2, signal);
        events.position = undefined;
        // If the cluster is away, the next attempt waits for it or reports that.
        await events.start().catch(() => {});
    }
}
