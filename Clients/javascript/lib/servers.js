import { isNode, withMembers } from "./addresses.js";
import { attempt } from "./attempt.js";
import { backoff } from "./backoff.js";
import { now, pause, since } from "./clock.js";
import { isCode, StarlingError } from "./errors.js";
import { greet } from "./greeting.js";
import { Keeper } from "./keeper.js";
import { Machines } from "./machines.js";
import { FULL, isLater, PASSING, read, said } from "./replies.js";
import { Semaphore } from "./semaphore.js";
import { texts, unlessAborted } from "./signals.js";

/** Seconds without a response after which the client tries another server. They double each time, because the server or the link may be slow. */
const ATTEMPT = 5;
/** The minimum seconds for a retry, even if the request's time is nearly over. */
const LAST_ATTEMPT = 1;
/**
 * The longest wait of one request, in seconds. Then it is sent again, because its server may hang. Browsers have only six connections to a server without
 * HTTP/2.
 */
export const WAIT = isNode ? 20 : 5;
/** The maximum number of waiting requests. The other connections are for requests that do not wait. */
const WAITING = isNode ? Infinity : 3;
/** The maximum number of other requests in flight. More would only be slower, and time out. */
const WORKING = isNode ? 32 : 6;

/** Seconds between two attempts to meet a cluster that is away. */
export const MEETING = 1;

/**
 * Whether `meet` has failed because the cluster is away, and not because the settings are wrong.
 * @param {unknown} error
 */
export const isAway = (error) => isCode(error, "unreachable", "busy", "no-leader");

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
 * @property {number} [wait] seconds that the request may wait for a match, in addition to the timeout
 * @property {number} [attempt] seconds that a server gets to respond, in addition to `wait`
 * @property {AbortSignal} [signal]
 * @property {import("./outage.js").Outage} [outage] for the request of a worker
 */

/** The servers of a cluster. A request goes to one after another until it gets a final response, so it must be safe to repeat. */
export class Servers {
    #position = "";
    /** Whether a server has ever answered, which shows that the settings are right. */
    #hasAnswered = false;
    #waiting = new Semaphore(WAITING);
    #working = new Semaphore(WORKING);
    /** The requests of workers may take as long as an outage, and must not keep others from timing out. */
    #patient = new Semaphore(WORKING);
    /** Set while no server has answered yet. */
    #unmet = /** @type {{ cluster?: string, meeting?: Promise<void> } | undefined} */ (undefined);
    /** See `Outage.through`. */
    outlivesOutages = false;

    /**
     * @param {string[]} addresses such as `http://127.0.0.1:7480`
     * @param {{ token?: string, requestTimeout: number, tlsName?: string, logger?: import("./client.js").Logger }} settings
     */
    constructor(addresses, { token, requestTimeout, tlsName, logger = console }) {
        this.logger = logger;
        this.requestTimeout = requestTimeout;
        /** @type {Record<string, string>} */
        this.headers = token ? { Authorization: `Bearer ${token}` } : {};
        this.machines = new Machines(addresses, this.headers, tlsName);
        this.keeper = new Keeper(this);
    }

    /** Returns the milliseconds since 1970. The client for tests has a clock of its own. */
    wallClock() {
        return Date.now();
    }

    /** The latest position that a server has reported. */
    get position() {
        return this.#position;
    }

    get addresses() {
        return this.machines.addresses;
    }

    /**
     * Contacts all servers at once, so that wrong settings are reported before any work begins. Later requests go to the server that answers first.
     * @param {string} [cluster] the id of the expected cluster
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
            machines.useNames();
            throw new StarlingError("unreachable", `no server answers (${[...problems].join("; ")}). ${UNREACHABLE}`);
        });
        if (cluster && cluster !== json.cluster_id) {
            const message = `${machine.address} belongs to cluster ${json.cluster_id}, but the client file to cluster ${cluster}: use that server's client file`;
            throw new StarlingError("other-cluster", message);
        }
        this.#hasAnswered = true;
        machines.prefer(machine);
        // A browser would not let a page contact the other servers.
        if (isNode) machines.know(withMembers(this.addresses, json.members));
    }

    /**
     * Leaves `meet` to the first request, because the cluster is away.
     * @param {string} [cluster]
     */
    meetLater(cluster) {
        this.#unmet = { cluster };
    }

    /**
     * Catches up on `meet`. The request of a worker repeats it until a server answers.
     * @param {Request} request
     */
    async #meetFor({ outage, signal }) {
        while (this.#unmet) {
            const unmet = this.#unmet;
            unmet.meeting ??= this.meet(unmet.cluster).finally(() => (unmet.meeting = undefined));
            try {
                await unlessAborted(unmet.meeting, signal);
                this.#unmet = undefined;
            } catch (error) {
                if (!outage?.isAwaited || !isAway(error)) throw error;
                outage.goesOn(/** @type {Error} */ (error).message, this.requestTimeout);
                await pause(MEETING, signal);
            }
        }
    }

    /**
     * @param {string} method
     * @param {string} path
     * @param {Request} request
     * @returns {Promise<Reply>}
     * @throws {StarlingError} if the cluster refuses the request, or if no server answers in time
     */
    async ask(method, path, request = {}) {
        if (this.#unmet) await this.#meetFor(request);
        const ask = () => this.#ask(method, path, request);
        return await (request.wait ? ask() : (request.outage ? this.#patient : this.#working).take(ask, request.signal));
    }

    /**
     * Sends one attempt to renew a lease.
     * @param {string} path
     * @param {string | undefined} body
     * @param {number} seconds the timeout
     * @returns {Promise<import("./clock.js").Moment>} the send time of the request
     * @throws {StarlingError} `late` if the server is alive, but has not answered in time
     */
    async hurry(path, body, seconds) {
        const [machine, sent] = [await this.machines.choose(), now()];
        const { reply, problem, isLate, isSilent } = await attempt(machine, path, this.#init("POST", { body }), { seconds });
        if (reply && this.#isFinal(reply)) {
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
    async #ask(method, path, { wait = 0, attempt: first = ATTEMPT, signal, outage, ...content }) {
        const started = now();
        const remaining = () => Math.max(wait + this.requestTimeout - since(started), outage?.isAwaited ? Math.min(WAIT, 2 * limit) + this.requestTimeout : -Infinity);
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
            const isRemembered = content.headers?.["Starling-Sequence"] !== undefined && FULL.includes(reply?.json?.code);
            if (reply && (isRemembered || this.#isFinal(reply))) {
                outage?.ends();
                return this.#accepted(reply, machine.address, mayBeDone && !isRemembered);
            }
            this.machines.leave(machine);
            mayBeDone ||= outcome.mayBeDone && method !== "GET";
            if (isLate && !isSilent) {
                if (left > WAIT) {
                    // The request has only waited for a tuple.
                    next = backoff();
                    outage?.ends();
                    continue;
                }
                limit *= 2;
            }
            outage?.goesOn(`${machine.address}: ${outcome.problem}`, this.requestTimeout);
            const count = this.machines.all.length;
            // Try each server at least once, even if this process was blocked for a long time.
            if (++failures < count && !reply && remaining() <= 0) continue;
            const seconds = next(reply?.retryAfter, count);
            const isLast = !outage?.isAwaited && seconds >= remaining();
            if (seconds) await pause(Math.max(0, Math.min(seconds, remaining())), signal);
            if (isLast) throw this.#failure(outcome, machine.address, mayBeDone);
        }
    }

    /**
     * Yields the text of an event stream, piece by piece.
     * @param {Machine} machine
     * @param {string} path
     * @param {AbortController} connection aborted when the server falls silent
     * @returns {AsyncGenerator<string>}
     */
    async *stream(machine, path, connection) {
        const { address, fetch, pulse } = machine;
        const forget = pulse.watch(() => connection.abort());
        try {
            if (this.#unmet) await this.#meetFor({ signal: connection.signal });
            const response = await fetch(address + path, { headers: this.headers, signal: connection.signal, redirect: "error" });
            if (!response.ok || !response.headers.get("Content-Type")?.startsWith("text/event-stream")) {
                const reply = await read(response, connection.signal);
                if (!this.#isFinal(reply)) throw this.#failure({ reply, problem: said(reply), mayBeDone: false }, address, false);
                this.#accepted(reply, address, false);
                throw new StarlingError("unexpected", `${address} sends no events`);
            }
            for await (const piece of texts(/** @type {ReadableStream<Uint8Array>} */ (response.body), connection.signal)) {
                pulse.heard();
                yield piece;
            }
            // The server is stopping, or a proxy has ended the long request.
            this.machines.leave(machine);
        } catch (error) {
            this.machines.leave(machine);
            throw error;
        } finally {
            forget();
        }
    }

    /**
     * Whether a response ends its request. A proxy's own page shows a wrong address at first, and an outage once the cluster has answered.
     * @param {Reply} reply
     */
    #isFinal({ status, json, position }) {
        if (PASSING.has(status)) return false;
        // Each result has a position, unless a proxy removes it from all of them.
        const isForeign = !json || (status < 300 && !position && this.#position !== "");
        // A request that is too large for the proxy stays so, however long the client waits.
        return !isForeign || !this.#hasAnswered || status === 413;
    }

    /**
     * Returns the reply, or throws if it is an error.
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
            : "this program has no token: sign in with `starling login`, set STARLING_TOKEN, or call connect({ token })";
        throw new StarlingError(json?.code ?? "not-allowed", `${said(reply)}; ${advice}`, { status });
    }

    /**
     * @param {Outcome} last
     * @param {string} address
     * @param {boolean} mayBeDone
     */
    #failure({ reply, problem }, address, mayBeDone) {
        const message = `no server of the cluster did this within ${this.requestTimeout} s; the last one, ${address}: ${problem}`;
        // Callers take any other status for the cluster's final answer.
        const details = { status: reply && PASSING.has(reply.status) ? reply.status : undefined, retryAfter: reply?.retryAfter, mayBeDone };
        if (mayBeDone) return new StarlingError("outcome-unknown", `${message}. It may have been done`, details);
        return new StarlingError(reply?.json?.code ?? "unreachable", message, details);
    }
}
