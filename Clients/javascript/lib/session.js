import { backoff } from "./backoff.js";
import { now, pause } from "./clock.js";
import { isCode, retryAfterOf, StarlingError } from "./errors.js";
import { Lease } from "./lease.js";
import { PASSING } from "./replies.js";
import { encode, encodeTuple } from "./values.js";

/** @typedef {import("./servers.js").Servers} Servers */
/** @typedef {import("./servers.js").Reply} Reply */
/** @typedef {{ wait?: number, signal?: AbortSignal }} Waiting */

/** A text that nobody else will draw. */
export const random = () => Array.from({ length: 3 }, () => Math.random().toString(36).slice(2)).join("-");

/**
 * A session at the cluster (docs/programming/http.md, Sessions): each request that changes something has a number, and is done once however often it is
 * sent. What it takes is hidden until it is acknowledged.
 */
export class Session {
    #servers;
    #path;
    #next = 1;
    /** Numbers whose replies the cluster has to keep: of requests under way, and of tuples that are held. */
    #needed = /** @type {Set<number>} */ (new Set());
    /** Takes of which no answer came: how to ask again, by their numbers. */
    #unclear = /** @type {Map<number, () => Promise<unknown>>} */ (new Map());
    #lease;
    /** @type {ReturnType<import("./keeper.js").Keeper["keep"]> | undefined} */
    #kept;

    /**
     * @param {Servers} servers
     * @param {string} id
     * @param {number} timeout seconds
     * @param {import("./clock.js").Moment} opened when the request was sent that opened it
     */
    constructor(servers, id, timeout, opened) {
        this.#servers = servers;
        this.id = id;
        this.timeout = timeout;
        this.#path = `/v1/sessions/${id}`;
        const renewal = { path: `${this.#path}/keep-alive`, gone: "session-expired" };
        this.#lease = new Lease(timeout, opened, renewal, (cause) =>
            cause instanceof StarlingError && cause.status === undefined ? cause : expired("the session has ended, because the cluster heard nothing of it for too long", cause),
        );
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
        // What is done in it may compute without a pause.
        await servers.keeper.start();
        return new Session(servers, json.session, timeout, opened);
    }

    /** Aborted when the session has ended at the cluster, or must have: what it held is another's. */
    get lost() {
        return this.#lease.signal;
    }

    /** Whether it can be used, though nothing kept it for a while. */
    get isFresh() {
        return !this.lost.aborted && this.#lease.age < this.timeout / 2;
    }

    /**
     * Does something once.
     * @param {string} method
     * @param {string} path
     * @param {string} [body]
     * @param {Waiting & { finishing?: number }} options `finishing`: a held tuple that is gone when this is done, as one
     */
    async change(method, path, body, { finishing = 0, ...waiting } = {}) {
        const sequence = this.#nextAfter(finishing);
        try {
            return await this.#send(sequence, method, path, body, waiting);
        } catch (error) {
            // Perhaps it is held still.
            if (finishing) this.#needed.add(finishing);
            // It may wait still, and take something that nobody would get.
            if (waiting.wait && !isAnswer(error)) this.#unclear.set(sequence, () => this.#send(sequence, method, path, body, {}));
            throw error;
        } finally {
            if (!this.#unclear.has(sequence)) this.#needed.delete(sequence);
        }
    }

    /**
     * The next number. The request that has it acknowledges the take of a held tuple, if that is given.
     * @param {number} finishing
     */
    #nextAfter(finishing) {
        if ([...this.#needed].some((number) => number < finishing)) {
            throw new StarlingError("busy", "this session has older work: finish that first, or open a session for each worker");
        }
        this.#needed.delete(finishing);
        return this.#next++;
    }

    /**
     * Takes a tuple, which is hidden until `acknowledge` or `release` with its number; null if none matched in time. After any error nobody knows
     * whether it holds one, until `withdraw` or `end`.
     * @param {string} path
     * @param {string} body
     * @param {Waiting & { finishing?: number }} options as for `change`
     */
    async hold(path, body, { finishing = 0, ...waiting }) {
        const sequence = this.#nextAfter(finishing);
        try {
            return { sequence, reply: await this.#send(sequence, "POST", path, body, waiting) };
        } catch (error) {
            if (!isAnswer(error)) this.#unclear.set(sequence, () => this.#send(sequence, "POST", path, body, {}));
            else this.#needed.delete(sequence);
            if (finishing) this.#needed.add(finishing);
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
     */
    async #send(sequence, method, path, body, waiting) {
        this.#needed.add(sequence);
        const headers = {
            "Starling-Sequence": `${sequence}`,
            "Starling-Acknowledged": `${Math.min(...this.#needed) - 1}`,
            ...(!path.startsWith(this.#path) && { "Starling-Session": this.id }),
        };
        return await this.#ask(method, path, { body, headers, ...waiting });
    }

    /** @param {number} sequence of what `hold` returned: the tuple is gone for good */
    async acknowledge(sequence) {
        await this.#ask("POST", `${this.#path}/acknowledge`, { body: `{"sequences":[${sequence}]}` });
        this.#needed.delete(sequence);
    }

    /**
     * Returns a tuple to its place.
     * @param {number} sequence of what `hold` returned
     * @param {number} delay seconds until it is there again
     */
    async release(sequence, delay = 0) {
        const release = (/** @type {string} */ later) => this.change("POST", `${this.#path}/release`, `{"sequence":${sequence}${later}}`);
        try {
            await release(delay ? encodeSeconds("delay", delay) : "");
        } catch (error) {
            // The servers may be too old for that, or have too many that come later. It must not stay hidden.
            if (!delay || !isAnswer(error) || isExpired(error)) throw error;
            await release("");
        }
        this.#needed.delete(sequence);
    }

    /**
     * A request that might have taken something has not.
     * @param {number} sequence of what `hold` returned
     */
    forget(sequence) {
        this.#needed.delete(sequence);
    }

    /**
     * Returns what this session holds and nobody works on: whatever takes got of which no answer came, and a tuple whose end failed. Goes on until the
     * cluster has said that it is done.
     * @param {number} [held] the number of its take
     */
    async withdraw(held) {
        const unclear = [...this.#unclear];
        this.#unclear.clear();
        for (const [sequence, again] of unclear) {
            // The take may wait at the cluster, or arrive there only now. So it is asked for its answer, and cancelled until that is there.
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
     * Repeats a request until the cluster has answered, whatever it says, or this session is over.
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

    /** @param {readonly FailureTuple[]} failure what the cluster writes if the session ends by its timeout */
    async leave(failure) {
        await this.change("PUT", `${this.#path}/failure`, `{"failure":${encodeFailure(failure)}}`);
    }

    /** Ends it: what waits gets nothing, and what it holds returns. */
    async end() {
        this.letGo();
        try {
            await this.#ask("DELETE", this.#path);
        } catch (error) {
            if (!isExpired(error)) throw error;
        }
        this.#lease.lose(expired("this session was ended"));
    }

    /** Keeps it from now on, whatever else is sent. */
    keep() {
        this.#kept ??= this.#servers.keeper.keep(this.#lease);
    }

    /**
     * Keeps it only for so long, should this thread compute for ever.
     * @param {number} seconds
     */
    keepFor(seconds) {
        this.#kept?.limit(seconds);
    }

    /** Leaves it to its requests to keep it. */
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
 * Whether the cluster has said this, so that nothing is open.
 * @param {unknown} error
 */
const isAnswer = (error) => error instanceof StarlingError && error.status !== undefined && !PASSING.has(error.status);

/**
 * @param {string} message
 * @param {unknown} [cause]
 */
const expired = (message, cause) => new StarlingError("session-expired", `${message}: what it held is back in its place`, { cause });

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
 * A member of a request's body, behind others; nothing if it is absent.
 * @param {string} name
 * @param {number} [seconds] `Infinity` is for ever
 */
export function encodeSeconds(name, seconds) {
    if (seconds === undefined) return "";
    if (typeof seconds !== "number" || !(seconds >= 0)) throw new StarlingError("malformed", `${name} is a number of seconds from 0, or Infinity, not ${String(seconds)}`);
    return `,"${name}":${seconds === Infinity ? "null" : seconds}`;
}
