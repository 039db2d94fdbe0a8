import { backoff } from "./backoff.js";
import { now, pause } from "./clock.js";
import { isCode, isOutage, retryAfterOf, StarlingError } from "./errors.js";
import { Lease } from "./lease.js";
import { FULL, PASSING } from "./replies.js";
import { encode, encodeTuple } from "./values.js";

/** @typedef {import("./servers.js").Servers} Servers */
/** @typedef {import("./servers.js").Reply} Reply */
/** @typedef {{ wait?: number, signal?: AbortSignal }} Waiting */

/** Returns a random, practically unique string. */
export const random = () => Array.from({ length: 3 }, () => Math.random().toString(36).slice(2)).join("-");

/**
 * A session at the cluster (docs/programming/http.md, Sessions). Each request that changes something has a sequence number, and runs once however often it is
 * sent. A taken tuple stays hidden until it is acknowledged.
 */
export class Session {
    #servers;
    #path;
    #next = 1;
    /** The sequence numbers whose replies the cluster must keep, because they are in flight or hold a tuple. */
    #needed = /** @type {Set<number>} */ (new Set());
    /** The takes that got no reply, by sequence number, each with a function that sends it again. */
    #unclear = /** @type {Map<number, () => Promise<unknown>>} */ (new Map());
    /** The requests in flight that finish a held tuple, by the sequence number of its take. */
    #finishing = /** @type {Map<number, Promise<unknown>>} */ (new Map());
    #lease;
    /** @type {ReturnType<import("./keeper.js").Keeper["keep"]> | undefined} */
    #kept;
    /** Whether this program has ended the session. */
    isEnded = false;

    /**
     * @param {Servers} servers
     * @param {string} id
     * @param {number} timeout seconds
     * @param {import("./clock.js").Moment} opened the send time of the request that opened the session
     */
    constructor(servers, id, timeout, opened) {
        this.#servers = servers;
        this.id = id;
        this.timeout = timeout;
        this.#path = `/v1/sessions/${id}`;
        const renewal = { path: `${this.#path}/keep-alive`, gone: "session-expired" };
        this.#lease = new Lease(timeout, opened, renewal, (cause) =>
            cause instanceof StarlingError && cause.status === undefined ? cause : expired("the session has ended, because the cluster received no heartbeat for too long", cause),
        );
        this.#lease.outlivesOutages = servers.outlivesOutages;
    }

    /**
     * @param {Servers} servers
     * @param {number} timeout seconds
     * @param {readonly FailureTuple[]} failure
     * @param {AbortSignal} [signal]
     */
    static async open(servers, timeout, failure = [], signal) {
        const body = `{"timeout":${Number(timeout)}${failure.length ? `,"failure":${encodeFailure(failure)}` : ""}}`;
        const opened = now();
        const { json } = await servers.ask("POST", "/v1/sessions", { body, signal, headers: { "Idempotency-Key": random() } });
        // Start the renewing thread first, because the session's user may block the main thread.
        await servers.keeper.start();
        return new Session(servers, json.session, timeout, opened);
    }

    /** Aborted when the session has expired at the cluster, or must have. Other clients may then have its tuples. */
    get lost() {
        return this.#lease.signal;
    }

    /** Whether the session is recent enough to use, although it was not kept alive. */
    get isFresh() {
        return !this.lost.aborted && this.#lease.age < this.timeout / 2;
    }

    /**
     * Runs a request exactly once.
     * @param {string} method
     * @param {string} path
     * @param {string} [body]
     * @param {Waiting & { finishing?: number }} options `finishing`: the sequence number of a held tuple that the same request acknowledges
     */
    async change(method, path, body, { finishing = 0, ...waiting } = {}) {
        if (finishing) return await this.#finish(finishing, method, path, body);
        const sequence = this.#next++;
        try {
            return await this.#send(sequence, method, path, body, waiting);
        } catch (error) {
            // The request may still be waiting, and take a tuple that no caller would receive.
            if (waiting.wait && !isAnswer(error)) this.#unclear.set(sequence, () => this.#send(sequence, method, path, body, {}));
            throw error;
        } finally {
            if (!this.#unclear.has(sequence)) this.#needed.delete(sequence);
        }
    }

    /**
     * Sends a request in a session that has only one at a time. The next one acknowledges it even without a reply, so that it cannot take effect later.
     * @param {string} path
     * @param {string} body
     * @param {Waiting} waiting
     */
    supersede(path, body, waiting = {}) {
        const sequence = this.#next++;
        const reply = this.#send(sequence, "POST", path, body, waiting);
        this.#needed.delete(sequence);
        return reply;
    }

    /**
     * Sends a request that acknowledges a held tuple. No other request does that before this one has succeeded, because it may be refused.
     * @param {number} held
     * @param {string} method
     * @param {string} path
     * @param {string} [body]
     */
    #finish(held, method, path, body) {
        const older = [...this.#finishing].filter(([number]) => number < held).map(([, request]) => request);
        const request = Promise.allSettled(older).then(async () => {
            if ([...this.#needed].some((number) => number < held)) {
                throw new StarlingError("busy", "this session has older work: finish that first, or open a session for each worker");
            }
            const sequence = this.#next++;
            const reply = await this.#send(sequence, method, path, body, {}, held).finally(() => this.#needed.delete(sequence));
            this.#needed.delete(held);
            return reply;
        });
        this.#finishing.set(held, request);
        return request.finally(() => this.#finishing.delete(held));
    }

    /**
     * Takes a tuple, which stays hidden until `acknowledge` or `release` is called with its sequence number. Resolves to null if nothing matches in time. After
     * an error the session may hold a tuple, until `withdraw` or `end`.
     * @param {string} path
     * @param {string} body
     * @param {Waiting} waiting
     */
    async hold(path, body, waiting) {
        const sequence = this.#next++;
        try {
            return { sequence, reply: await this.#send(sequence, "POST", path, body, waiting) };
        } catch (error) {
            if (!isAnswer(error)) this.#unclear.set(sequence, () => this.#send(sequence, "POST", path, body, {}));
            else this.#needed.delete(sequence);
            if (isCode(error, "no-match")) return null;
            throw error;
        }
    }

    /**
     * @param {number} sequence
     * @param {string} method
     * @param {string} path
     * @param {string | undefined} body
     * @param {Waiting} waiting
     * @param {number} [acknowledged] by default, all requests before the oldest one that is needed
     */
    async #send(sequence, method, path, body, waiting, acknowledged) {
        this.#needed.add(sequence);
        const headers = {
            "Starling-Sequence": `${sequence}`,
            "Starling-Acknowledged": `${acknowledged ?? Math.min(...this.#needed) - 1}`,
            ...(!path.startsWith(this.#path) && { "Starling-Session": this.id }),
        };
        return await this.#ask(method, path, { body, headers, ...waiting });
    }

    /** @param {number} sequence the number that `hold` returned. Its tuple is removed permanently */
    async acknowledge(sequence) {
        await this.#ask("POST", `${this.#path}/acknowledge`, { body: `{"sequences":[${sequence}]}` });
        this.#needed.delete(sequence);
    }

    /**
     * Puts a held tuple back in its place.
     * @param {number} sequence the number that `hold` returned
     */
    async release(sequence) {
        await this.change("POST", `${this.#path}/release`, `{"sequence":${sequence}}`);
        this.#needed.delete(sequence);
    }

    /**
     * Forgets a take that no longer holds its tuple.
     * @param {number} sequence the number that `hold` returned
     */
    forget(sequence) {
        this.#needed.delete(sequence);
    }

    /**
     * Releases the tuples that this session holds by accident: those of unanswered takes, and one that could not be ended. Retries until the cluster confirms
     * it.
     * @param {number} [held] the sequence number of the tuple that could not be ended
     */
    async withdraw(held) {
        const unclear = [...this.#unclear];
        this.#unclear.clear();
        for (const [sequence, again] of unclear) {
            // The take may be waiting at the cluster, or still be on its way. So send it again, and keep cancelling it until its reply arrives.
            const answer = this.#insist(again);
            for (let isThere = false, next = backoff(); !isThere; ) {
                await this.#insist(() => this.change("POST", `${this.#path}/cancel`, `{"sequence":${sequence}}`));
                isThere = await Promise.race([answer.then(() => true), pause(0.1 + next()).then(() => false)]);
            }
            await this.#insist(() => this.release(sequence));
        }
        if (held) await this.#insist(() => this.release(held));
    }

    /**
     * Repeats a request until the cluster has answered, even with an error, or the session has ended.
     * @param {() => Promise<unknown>} request
     */
    async #insist(request) {
        for (const next = backoff(); !this.lost.aborted; ) {
            try {
                return void (await request());
            } catch (error) {
                if (isAnswer(error)) return;
                await pause(next(retryAfterOf(error)));
            }
        }
    }

    /** @param {readonly FailureTuple[]} failure the tuples that the cluster writes if the session times out */
    async leave(failure) {
        await this.change("PUT", `${this.#path}/failure`, `{"failure":${encodeFailure(failure)}}`);
    }

    /** Ends the session: its waiting requests find nothing, and its held tuples return. */
    async end() {
        this.isEnded = true;
        this.letGo();
        try {
            await this.#ask("DELETE", this.#path);
        } catch (error) {
            if (!isExpired(error)) throw error;
        }
        this.#lease.lose(expired("this session was ended"));
    }

    /** Keeps the session alive with heartbeats from now on. */
    keep() {
        this.#kept ??= this.#servers.keeper.keep(this.#lease);
    }

    /**
     * Limits how long the heartbeats continue, in case the main thread is blocked forever.
     * @param {number} seconds
     */
    keepFor(seconds) {
        this.#kept?.limit(seconds);
    }

    /** Stops the heartbeats. Only requests keep the session alive after that. */
    letGo() {
        this.#kept?.stop();
        this.#kept = undefined;
    }

    /**
     * @param {string} method
     * @param {string} path
     * @param {import("./servers.js").Request} [request]
     */
    async #ask(method, path, request) {
        const sent = now();
        try {
            const reply = await this.#servers.ask(method, path, request);
            this.#lease.renewed(sent);
            return reply;
        } catch (error) {
            if (isExpired(error)) this.#lease.lose(error);
            throw error;
        }
    }
}

/** @param {unknown} error */
const isExpired = (error) => isCode(error, "session-expired");

/**
 * Whether the cluster has refused a request for now, and nothing was done.
 * @param {unknown} error
 */
export const isOverload = (error) => error instanceof StarlingError && error.status !== undefined && !isAnswer(error) && !isOutage(error) && !error.mayBeDone;

/**
 * Whether the error is the cluster's final answer, so that the request's outcome is known.
 * @param {unknown} error
 */
export const isAnswer = (error) => error instanceof StarlingError && error.status !== undefined && (!PASSING.has(error.status) || FULL.includes(error.code));

/**
 * @param {string} message
 * @param {unknown} [cause]
 */
const expired = (message, cause) => new StarlingError("session-expired", `${message}: its held tuples are back in their places`, { cause });

/** @typedef {{ space: string | { name: string }, tuple: readonly unknown[], lease?: number }} FailureTuple */

/** @param {readonly FailureTuple[]} failure */
function encodeFailure(failure) {
    const tuples = failure.map(({ space, tuple, lease }) => {
        const name = encode(typeof space === "string" ? space : space.name, "space");
        return `{"space":${name},"tuple":${encodeTuple(tuple)}${encodeSeconds("lease", lease)}}`;
    });
    return `[${tuples.join()}]`;
}

/**
 * Encodes a member of a request's body, with a leading comma. Returns an empty string if the value is undefined.
 * @param {string} name
 * @param {number} [seconds] `Infinity` means forever
 */
export function encodeSeconds(name, seconds) {
    if (seconds === undefined) return "";
    if (typeof seconds !== "number" || !(seconds >= 0)) throw new StarlingError("malformed", `${name} must be a number of seconds from 0, or Infinity, not ${String(seconds)}`);
    return `,"${name}":${seconds === Infinity ? "null" : seconds}`;
}
