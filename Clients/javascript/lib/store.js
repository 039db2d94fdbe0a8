import { backoff } from "./backoff.js";
import { now, pause, since } from "./clock.js";
import { isCode } from "./errors.js";
import { outlast } from "./outage.js";
import { WAIT } from "./servers.js";
import { Session } from "./session.js";
import { unlessAborted } from "./signals.js";

/** @typedef {import("./errors.js").StarlingError} StarlingError */
/** @typedef {import("./servers.js").Servers} Servers */
/** @typedef {import("./session.js").Waiting} Waiting */
/** @typedef {{ session: Session, sequence: number, reply: import("./servers.js").Reply }} Hold */

/** The operations that spaces need from a client: reads, changes that run exactly once, and holds. */
export class Store {
    /** The session for all requests that neither wait nor hold a tuple. */
    #shared = /** @type {Session | undefined} */ (undefined);
    /** @type {Promise<Session> | undefined} */
    #opening;
    /** The idle sessions. Each held tuple and each waiting request has its own session, so that ending the session cancels only that one. */
    #idle = /** @type {Session[]} */ ([]);
    #busy = /** @type {Set<Session>} */ (new Set());
    /** Cleanup that continues in the background after its caller has stopped waiting. */
    #cleanups = /** @type {Set<Promise<unknown>>} */ (new Set());
    #closing = new AbortController();
    /** The functions that `close` must call. */
    #atClose = /** @type {Set<() => Promise<unknown>>} */ (new Set());

    /**
     * @param {Servers} servers
     * @param {number} sessionTimeout seconds
     */
    constructor(servers, sessionTimeout) {
        this.servers = servers;
        this.sessionTimeout = sessionTimeout;
    }

    /**
     * Sends a request that changes nothing. Resolves to null if nothing matches in time.
     * @param {string} path
     * @param {(seconds: number) => string} body returns the body for a request with this timeout
     * @param {Waiting & { consistency?: string }} options
     */
    async read(path, body, { wait = 0, consistency, signal }) {
        const { position } = this.servers;
        const query = consistency && (position || consistency !== "sequential") ? `?consistency=${encodeURIComponent(consistency)}` : "";
        const headers = query && position ? { "Starling-Position": position } : undefined;
        const began = now();
        while (true) {
            const seconds = Math.min(WAIT, Math.max(0, wait - since(began)));
            try {
                return await outlast(this.servers, { wait, signal }, () => this.servers.ask("POST", path + query, { body: body(seconds), headers, wait: seconds, signal }));
            } catch (error) {
                if (!isCode(error, "no-match")) throw error;
                if (since(began) >= wait) return null;
            }
        }
    }

    /**
     * Runs a change exactly once.
     * @param {string} method
     * @param {string} path
     * @param {string} [body]
     * @param {Waiting & { key?: string }} options
     */
    async change(method, path, body, { key, ...waiting } = {}) {
        if (key !== undefined) return await outlast(this.servers, waiting, () => this.servers.ask(method, path, { body, headers: { "Idempotency-Key": key }, ...waiting }));
        if (waiting.wait) return await this.#wait((session) => session.change(method, path, body, waiting), waiting);
        for (const next = backoff(); ; await pause(next(), waiting.signal)) {
            const session = await unlessAborted(Promise.resolve(this.shared()), waiting.signal);
            try {
                return await session.change(method, path, body, waiting);
            } catch (error) {
                // The session may have expired while this process slept. Then nothing was done, so retry in a new session.
                const isUndone = isCode(error, "session-expired") && !(/** @type {StarlingError} */ (error).mayBeDone);
                if (!isUndone || session === (await this.shared())) throw error;
            }
        }
    }

    /**
     * @template Result
     * @param {(session: Session) => Promise<Result>} body
     * @param {Waiting} waiting
     */
    async #wait(body, waiting) {
        const session = await outlast(this.servers, waiting, () => this.borrow(waiting.signal));
        try {
            const result = await body(session);
            this.giveBack(session);
            return result;
        } catch (error) {
            if (isCode(error, "no-match")) this.giveBack(session);
            else this.discard(session);
            throw error;
        }
    }

    /**
     * Takes a tuple, and hides it. The caller must give the session back, or discard it.
     * @param {string} path
     * @param {string} body
     * @param {Waiting} waiting
     * @returns {Promise<Hold | null>}
     */
    async hold(path, body, waiting) {
        for (const next = backoff(); ; await pause(next(), waiting.signal)) {
            const session = await outlast(this.servers, waiting, () => this.borrow(waiting.signal));
            try {
                const held = await session.hold(path, body, waiting);
                if (held) return { session, ...held };
                this.giveBack(session);
                return null;
            } catch (error) {
                this.discard(session);
                // An expired session returns its held tuples, so a take is safe to repeat.
                if (!isCode(error, "session-expired") || this instanceof SessionStore) throw error;
            }
        }
    }

    /** @returns {Session | Promise<Session>} */
    shared() {
        if (this.#shared?.isFresh) return this.#shared;
        this.#opening ??= this.#open()
            .then((session) => (this.#shared = session))
            .finally(() => (this.#opening = undefined));
        return this.#opening;
    }

    /**
     * @param {AbortSignal} [signal]
     * @returns {Promise<Session>} a session that is kept alive until it is given back or discarded
     */
    async borrow(signal) {
        const last = this.#idle.pop();
        // The other idle sessions are even older.
        if (!last?.isFresh) this.#idle = [];
        const session = last?.isFresh ? last : await this.#open(signal);
        this.#busy.add(session);
        session.keep();
        return session;
    }

    /** @param {Session} session */
    giveBack(session) {
        session.letGo();
        if (this.#busy.delete(session)) this.#idle.push(session);
    }

    /**
     * Ends a session, which releases its tuple and cancels its waiting request.
     * @param {Session} session
     * @param {number} [_held] the number of the take whose tuple it holds
     */
    discard(session, _held) {
        // If this fails, the session soon expires.
        if (this.#busy.delete(session)) this.cleanUp(() => session.end());
    }

    /**
     * Ends a session after its last request.
     * @param {Session} session
     * @param {Promise<unknown>} request
     */
    discardAfter(session, request) {
        this.cleanUp(() => request.finally(() => this.#busy.delete(session) && session.end()));
    }

    /** @param {AbortSignal} [signal] */
    #open(signal) {
        return Session.open(this.servers, this.sessionTimeout, [], signal);
    }

    /**
     * Runs cleanup in the background. `close` waits a while for it.
     * @param {(signal: AbortSignal) => Promise<unknown>} work
     */
    cleanUp(work) {
        const done = work(this.#closing.signal)
            .catch(() => {})
            .finally(() => this.#cleanups.delete(done));
        this.#cleanups.add(done);
    }

    /**
     * Waits for the background cleanup.
     * @param {number} seconds the maximum
     */
    async settle(seconds = 2) {
        const [done, late] = [Promise.all(this.#cleanups), new AbortController()];
        await Promise.race([done, pause(seconds, late.signal).catch(() => {})]);
        late.abort();
    }

    /**
     * Registers a function for `close` to call.
     * @param {() => Promise<unknown>} end
     * @returns {() => void} a function that cancels the registration
     */
    atClose(end) {
        this.#atClose.add(end);
        return () => void this.#atClose.delete(end);
    }

    /** Ends all sessions, so that their held tuples return. */
    async close() {
        await Promise.allSettled([...this.#atClose].map((end) => end()));
        await this.settle(this.servers.requestTimeout);
        this.#closing.abort();
        this.#closing = new AbortController();
        const sessions = [...this.#busy, ...this.#idle, ...(this.#shared ? [this.#shared] : [])];
        this.#busy.clear();
        this.#idle = [];
        this.#shared = undefined;
        await Promise.allSettled(sessions.filter((session) => !session.lost.aborted).map((session) => session.end()));
        this.servers.keeper.rest();
    }
}

/** A store that runs all requests in one session. */
export class SessionStore extends Store {
    /**
     * @param {Servers} servers
     * @param {Session} session
     */
    constructor(servers, session) {
        super(servers, session.timeout);
        this.session = session;
        session.keep();
    }

    shared() {
        return this.session;
    }

    async borrow() {
        return this.session;
    }

    giveBack() {}

    /**
     * @param {Session} session
     * @param {number} [held]
     */
    discard(session, held) {
        this.cleanUp(() => session.withdraw(held));
    }

    async close() {
        await this.session.end();
    }
}
