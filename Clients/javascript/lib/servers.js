import { isNode, withMembers } from "./addresses.js";
import { attempt } from "./attempt.js";
import { backoff } from "./backoff.js";
import { now, pause, since } from "./clock.js";
import { StarlingError } from "./errors.js";
import { greet } from "./greeting.js";
import { Keeper } from "./keeper.js";
import { Machines } from "./machines.js";
import { isLater, PASSING, read, said } from "./replies.js";
import { texts } from "./signals.js";
import { Turns } from "./turns.js";

/** Seconds after which a server that says nothing is given up for another one. They double each time, because the server or the link may be slow. */
const ATTEMPT = 5;
/** Seconds that a repeated request gets even if its time is nearly over. */
const LAST_ATTEMPT = 1;
/** Seconds for which one request waits. Then it is asked again: its server may hang. Browsers have only six connections to a server without HTTP/2. */
export const WAIT = isNode ? 20 : 5;
/** Requests that wait at once; the other connections are for those that do not. */
const WAITING = isNode ? Infinity : 3;
/** Requests at once that do not wait: more would only be slower, and be given up. */
const WORKING = isNode ? 32 : 6;

const UNREACHABLE = isNode
    ? "Is the cluster running? This client needs the HTTP address of a server, at port 7480 and not 7460; where pages have a certificate, name it as in STARLING_WEB=https://starling.example"
    : "A page can ask the server that it came from, also by a proxy, and others only with a valid token";

/** @typedef {import("./replies.js").Reply} Reply */
/** @typedef {import("./attempt.js").Outcome} Outcome */
/** @typedef {import("./machines.js").Machine} Machine */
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
    #position = "";
    #waiting = new Turns(WAITING);
    #working = new Turns(WORKING);

    /**
     * @param {string[]} addresses such as `http://127.0.0.1:7480`
     * @param {{ token?: string, requestTimeout: number }} settings
     */
    constructor(addresses, { token, requestTimeout }) {
        this.requestTimeout = requestTimeout;
        /** @type {Record<string, string>} */
        this.headers = token ? { Authorization: `Bearer ${token}` } : {};
        this.machines = new Machines(addresses, this.headers);
        this.keeper = new Keeper(this);
    }

    /** The latest place in the one order of all changes that a server has told. */
    get position() {
        return this.#position;
    }

    get addresses() {
        return this.machines.addresses;
    }

    /**
     * Asks all servers at once who they are, so that what is wrong is said before any work begins. Goes on with the one that answers first.
     * @param {string} [cluster] the id of the one that is meant
     */
    async meet(cluster) {
        const { machines, headers, requestTimeout: timeout } = this;
        // One name that is slow to look up must not hold up the others.
        await (this.addresses.length === 1 ? machines.lookUp() : machines.lookUpBriefly());
        const { machine, json } = await greet(machines.all, headers, { timeout }).catch(async (/** @type {AggregateError} */ { errors }) => {
            const busy = errors.find(({ outcome }) => outcome.reply?.retryAfter !== undefined);
            if (busy) throw this.#failure(busy.outcome, busy.machine.address, false);
            const problems = new Set(errors.map(({ machine, outcome }) => `${machine.address}: ${outcome.problem}`));
            const other = machines.stopUsingNames() && (await greet(machines.all, headers, { timeout, isLastTry: true }).catch(() => {}));
            if (other) return other;
            throw new StarlingError("unreachable", `no server answers (${[...problems].join("; ")}). ${UNREACHABLE}`);
        });
        if (cluster && cluster !== json.cluster_id) {
            const message = `${machine.address} is of cluster ${json.cluster_id}, and the client file of cluster ${cluster}: name the other one's client file`;
            throw new StarlingError("other-cluster", message);
        }
        machines.prefer(machine);
        // Browsers would not let a page ask the others.
        if (isNode) machines.know(withMembers(this.addresses, json.members));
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
     * Tries once to renew something.
     * @param {string} path
     * @param {string | undefined} body
     * @param {number} seconds for the answer
     * @returns {Promise<import("./clock.js").Moment>} when the request was sent that did it
     * @throws {StarlingError} `late` if the server lives and has not answered in time
     */
    async hurry(path, body, seconds) {
        const [machine, sent] = [await this.machines.choose(), now()];
        const { reply, problem, isLate, isSilent } = await attempt(machine, path, this.#init("POST", { body }), { seconds });
        if (reply && !PASSING.has(reply.status)) {
            this.#accepted(reply, machine.address, false);
            return sent;
        }
        this.machines.leave(machine);
        throw new StarlingError(isLate && !isSilent ? "late" : "unreachable", problem, { retryAfter: reply?.retryAfter });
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
    async #ask(method, path, { wait = 0, attempt: first = ATTEMPT, signal, ...content }) {
        const started = now();
        const remaining = () => wait + this.requestTimeout - since(started);
        let init = this.#init(method, content);
        let [limit, next, mayBeDone] = [Math.min(first, ATTEMPT), backoff(), false];
        for (let failures = 0; ; ) {
            const machine = await this.machines.choose();
            const left = Math.max(0, wait - since(started));
            // A request that may have arrived must be repeated as it was. Any other one waits only for the time that is left.
            if (failures && wait && !mayBeDone) init = { ...init, body: content.body?.replace(/,"timeout":[\d.e+-]+}$/, `,"timeout":${left}}`) };
            const most = left > WAIT ? WAIT : Math.max(remaining(), left + (failures ? LAST_ATTEMPT : limit));
            const send = () => attempt(machine, path, init, { seconds: Math.min(left + limit, most), most, signal });
            const outcome = await (left > 0 ? this.#waiting.take(send, signal) : send());
            const { reply, isLate, isSilent } = outcome;
            if (reply && isLater(reply.position, this.#position)) this.#position = reply.position;
            if (reply && !PASSING.has(reply.status)) return this.#accepted(reply, machine.address, mayBeDone);
            this.machines.leave(machine);
            mayBeDone ||= outcome.mayBeDone && method !== "GET";
            if (isLate && !isSilent) {
                if (left > WAIT) {
                    // The request has only waited for a tuple.
                    next = backoff();
                    continue;
                }
                limit *= 2;
            }
            const count = this.machines.all.length;
            // Each server gets its chance, however long this process was held up.
            if (++failures < count && !reply && remaining() <= 0) continue;
            const seconds = next(reply?.retryAfter, count);
            const isLast = seconds >= remaining();
            if (seconds) await pause(Math.max(0, Math.min(seconds, remaining())), signal);
            if (isLast) throw this.#failure(outcome, machine.address, mayBeDone);
        }
    }

    /**
     * An event stream, piece by piece.
     * @param {Machine} machine
     * @param {string} path
     * @param {AbortController} connection aborted when the server falls silent
     * @returns {AsyncGenerator<string>}
     */
    async *stream(machine, path, connection) {
        const { address, fetch, pulse } = machine;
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
            this.machines.leave(machine);
        } catch (error) {
            this.machines.leave(machine);
            throw error;
        } finally {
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
        const { status, json, retryAfter } = reply;
        if (json && status < 300) return reply;
        if (status !== 401) throw new StarlingError(json?.code ?? "unexpected", json ? said(reply) : `${address}: ${said(reply)}`, { status, mayBeDone, retryAfter });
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
        const details = { status: reply?.status, retryAfter: reply?.retryAfter, mayBeDone };
        if (mayBeDone) return new StarlingError("outcome-unknown", `${message}. It may have been done`, details);
        return new StarlingError(reply?.json?.code ?? "unreachable", message, details);
    }
}
