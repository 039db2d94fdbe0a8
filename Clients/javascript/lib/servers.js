import { isNode, withMembers } from "./addresses.js";
import { later, now, pause, since } from "./clock.js";
import { StarlingError } from "./errors.js";
import { Keeper } from "./keeper.js";
import { Pulse } from "./pulse.js";
import { isLater, PASSING, read, reason, said } from "./replies.js";
import { onAbort, texts } from "./signals.js";
import { Turns } from "./turns.js";

/** Seconds after which a server that says nothing is given up for another one. */
const ATTEMPT = 5;
/** How often an address is greeted whose answers break off. */
const GREETINGS = 4;
/** Seconds for which one request waits. Then it is asked again: its server may hang. Browsers have only six connections to a server without HTTP/2. */
export const WAIT = isNode ? 20 : 5;
/** Requests that wait at once; the other connections are for those that do not. */
const WAITING = isNode ? Infinity : 3;
/** Requests at once that do not wait: more would only be slower, and be given up. */
const WORKING = isNode ? 32 : 6;
/** The request may have been done, for all that the one who answers knows. */
const UNCLEAR = new Set([502, 504]);

const UNREACHABLE = isNode
    ? "Is the cluster running? This client needs the HTTP address of a server, at port 7480 and not 7460; where pages have a certificate, name it as in STARLING_WEB=https://starling.example"
    : "A page can ask the server that it came from, also by a proxy, and others only with a valid token";

/** @typedef {import("./replies.js").Reply} Reply */
/** @typedef {{ reply?: Reply, problem: string, isLate?: boolean, mayBeDone: boolean }} Outcome */
/**
 * @typedef {object} Request
 * @property {string} [body] JSON
 * @property {Record<string, string>} [headers]
 * @property {number} [wait] seconds that the cluster may take for it, beside the time that servers get to answer
 * @property {number} [attempt] seconds that a server gets to answer, beside what the cluster takes
 * @property {AbortSignal} [signal]
 */

/** The servers of a cluster, as one: a request goes to one after the other until it is answered for good. So it must be one that may be repeated. */
export class Servers {
    #current = 0;
    #position = "";
    #pulses = /** @type {Map<string, Pulse>} */ (new Map());
    #waiting = new Turns(WAITING);
    #working = new Turns(WORKING);

    /**
     * @param {string[]} addresses such as `http://127.0.0.1:7480`
     * @param {{ token?: string, requestTimeout: number }} settings
     */
    constructor(addresses, { token, requestTimeout }) {
        this.addresses = addresses;
        this.requestTimeout = requestTimeout;
        /** @type {Record<string, string>} */
        this.headers = token ? { Authorization: `Bearer ${token}` } : {};
        this.keeper = new Keeper(this);
    }

    /** The latest place in the one order of all changes that a server has told. */
    get position() {
        return this.#position;
    }

    get #address() {
        return this.addresses[this.#current % this.addresses.length];
    }

    /**
     * Asks all servers at once who they are, so that what is wrong is said before any work begins. Goes on with the one that answers first.
     * @param {string} [cluster] the id of the one that is meant
     */
    async meet(cluster) {
        const began = now();
        const greetings = this.addresses.map(async (address, index) => {
            // There need not be another address: a busy server may be silent for a moment, and one behind a proxy may die just now.
            for (let attempts = 1; ; attempts++) {
                const { reply, problem, isLate, mayBeDone } = await this.#attempt(address, "/v1/cluster", { headers: this.headers }, ATTEMPT);
                if (reply?.json?.cluster_id) return { index, ...reply.json };
                const mayPass = reply ? PASSING.has(reply.status) : mayBeDone;
                if (isLate ? since(began) >= ATTEMPT : !mayPass || attempts >= GREETINGS) throw `${address}: ${problem}`;
                if (!isLate) await pause(0.05 * attempts);
            }
        });
        const first = await Promise.any(greetings).catch(({ errors }) => {
            throw new StarlingError("unreachable", `no server answers (${errors.join("; ")}). ${UNREACHABLE}`);
        });
        if (cluster && cluster !== first.cluster_id) {
            const message = `${this.addresses[first.index]} is of cluster ${first.cluster_id}, and the client file of cluster ${cluster}: name the other one's client file`;
            throw new StarlingError("other-cluster", message);
        }
        this.#current = first.index;
        // Browsers would not let a page ask the others.
        if (isNode) this.addresses = withMembers(this.addresses, first.members);
    }

    /**
     * @param {string} method
     * @param {string} path
     * @param {Request} request
     * @returns {Promise<Reply>}
     * @throws {StarlingError} what the cluster refuses; what no server answered in time
     */
    async ask(method, path, request = {}) {
        const ask = () => this.#ask(method, path, request);
        return await (request.wait ? ask() : this.#working.take(ask, request.signal));
    }

    /**
     * Renews something at the first server that answers.
     * @param {string} path
     * @param {string | undefined} body
     * @param {number} seconds for each server
     * @returns {Promise<import("./clock.js").Moment>} when the request was sent that did it
     */
    async hurry(path, body, seconds) {
        let problem = "";
        for (const _ of this.addresses) {
            const [address, sent] = [this.#address, now()];
            const outcome = await this.#attempt(address, path, this.#init("POST", { body }), seconds);
            if (outcome.reply && !PASSING.has(outcome.reply.status)) {
                this.#accepted(outcome.reply, address, false);
                return sent;
            }
            problem = outcome.problem;
            this.leave(address);
        }
        throw new StarlingError("unreachable", problem);
    }

    /**
     * @param {string} method
     * @param {Request} request
     * @returns {RequestInit}
     */
    #init(method, { body, headers }) {
        return { method, body, headers: { ...this.headers, ...(body && { "Content-Type": "application/json" }), ...headers } };
    }

    /**
     * @param {string} method
     * @param {string} path
     * @param {Request} request
     */
    async #ask(method, path, { wait = 0, attempt = ATTEMPT, signal, ...content }) {
        const started = now();
        const passed = () => since(started);
        const init = this.#init(method, content);
        let mayBeDone = false;
        for (let failures = 0; ; ) {
            const left = Math.max(0, wait - passed());
            const address = this.#address;
            const seconds = left > WAIT ? WAIT : left + Math.min(attempt, ATTEMPT);
            const send = () => this.#attempt(address, path, init, seconds, signal);
            const outcome = await (left > 0 ? this.#waiting.take(send, signal) : send());
            if (outcome.reply && !PASSING.has(outcome.reply.status)) return this.#accepted(outcome.reply, address, mayBeDone);
            this.leave(address);
            if (outcome.isLate && left > WAIT) continue;
            failures++;
            mayBeDone ||= outcome.mayBeDone && method !== "GET";
            // Each server gets its chance, however long this process was held up.
            if (passed() > wait + this.requestTimeout && failures >= this.addresses.length) throw this.#failure(outcome, address, mayBeDone);
            // Another server may answer at once, and a new leader is found soon.
            const rounds = Math.floor(failures / this.addresses.length);
            if (failures % this.addresses.length === 0) await pause(Math.max(outcome.reply?.retryAfter ?? 0, Math.min(1, 0.05 * 2 ** rounds)), signal);
        }
    }

    /**
     * The next request goes to another server, for this one was of no use.
     * @param {string} [address]
     */
    leave(address = this.#address) {
        // Unless another request has gone on already.
        if (address !== this.#address) return;
        for (let others = this.addresses.length; others > 0; others--) {
            this.#current++;
            if (!this.#pulse(this.#address).isSilent) return;
        }
    }

    /** @param {string} address */
    #pulse(address) {
        let pulse = this.#pulses.get(address);
        if (!pulse) {
            // A browser asks only what the cluster answers to pages of other sites, too.
            const [path, method] = isNode ? ["/livez", "GET"] : ["/v1/cluster", "HEAD"];
            pulse = new Pulse(async (signal) => (await fetch(address + path, { method, headers: this.headers, signal })).body?.cancel());
            this.#pulses.set(address, pulse);
        }
        return pulse;
    }

    /**
     * An event stream, piece by piece.
     * @param {string} path
     * @param {AbortController} connection aborted when the server falls silent
     * @returns {AsyncGenerator<string>}
     */
    async *stream(path, connection) {
        const address = this.#address;
        const pulse = this.#pulse(address);
        const forget = pulse.watch(() => connection.abort());
        try {
            const response = await fetch(address + path, { headers: this.headers, signal: connection.signal, redirect: "error" });
            if (!response.ok) this.#accepted(await read(response, connection.signal), address, false);
            if (!response.headers.get("Content-Type")?.startsWith("text/event-stream")) throw new StarlingError("unexpected", `${address} sends no events`);
            for await (const piece of texts(/** @type {ReadableStream<Uint8Array>} */ (response.body), connection.signal)) {
                pulse.heard();
                yield piece;
            }
            // It stops, or a proxy ends what takes long.
            this.leave(address);
        } catch (error) {
            this.leave(address);
            throw error;
        } finally {
            forget();
        }
    }

    /**
     * @param {string} address
     * @param {string} path
     * @param {RequestInit} init
     * @param {number} seconds
     * @param {AbortSignal} [signal]
     * @returns {Promise<Outcome>}
     */
    async #attempt(address, path, init, seconds, signal) {
        signal?.throwIfAborted();
        const controller = new AbortController();
        const stop = () => controller.abort();
        const forget = onAbort(signal, stop);
        const pulse = this.#pulse(address);
        let late = "";
        const giveUp = (/** @type {string} */ why) => {
            late ||= why;
            stop();
        };
        const unwatch = pulse.watch(() => giveUp("it has fallen silent"));
        // If this process was held up, the answer may lie there: so it is looked for once more.
        let end = later(seconds, () => (end = later(0.001, () => giveUp(`no answer within ${Math.round(seconds)} s`))));
        try {
            const reply = await read(await fetch(address + path, { ...init, signal: controller.signal, redirect: "error" }), controller.signal);
            pulse.heard();
            if (isLater(reply.position, this.#position)) this.#position = reply.position;
            return { reply, problem: said(reply), mayBeDone: UNCLEAR.has(reply.status) };
        } catch (error) {
            signal?.throwIfAborted();
            const problem = late || reason(error);
            return { problem, isLate: late !== "", mayBeDone: problem !== "ECONNREFUSED" };
        } finally {
            end();
            unwatch();
            forget();
        }
    }

    /**
     * The reply, unless it is a refusal.
     * @param {Reply} reply
     * @param {string} address
     * @param {boolean} mayBeDone by an earlier attempt
     */
    #accepted(reply, address, mayBeDone) {
        const { status, json } = reply;
        if (json && status < 300) return reply;
        if (status !== 401) throw new StarlingError(json?.code ?? "unexpected", json ? said(reply) : `${address}: ${said(reply)}`, { status, mayBeDone });
        const advice = this.headers.Authorization
            ? "sign in again with `starling login`, or get another token by `starling admin token create`"
            : "no token was shown: sign in with `starling login`, set STARLING_TOKEN, or call connect({ token })";
        throw new StarlingError(json?.code ?? "not-allowed", `${said(reply)}; ${advice}`, { status });
    }

    /**
     * @param {Outcome} last
     * @param {string} address
     * @param {boolean} mayBeDone
     */
    #failure({ reply, problem }, address, mayBeDone) {
        const message = `no server of the cluster did this within ${this.requestTimeout} s; the last one, ${address}: ${problem}`;
        if (mayBeDone) return new StarlingError("outcome-unknown", `${message}. It may have been done`, { status: reply?.status, mayBeDone });
        return new StarlingError(reply?.json?.code ?? "unreachable", message, { status: reply?.status });
    }
}
