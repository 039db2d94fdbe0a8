import { base, isNode } from "./addresses.js";
import { pause } from "./clock.js";
import { Counter } from "./counter.js";
import { isCode, StarlingError } from "./errors.js";
import { Limiter } from "./limiter.js";
import { Lock } from "./lock.js";
import { checkOptions } from "./options.js";
import { Queue } from "./queue.js";
import { isAway, MEETING, Servers } from "./servers.js";
import { Session } from "./session.js";
import { Space } from "./space.js";
import { SessionStore, Store } from "./store.js";
import { decodeResults, encodeTransaction } from "./transactions.js";
import { Workers } from "./workers.js";

/** @typedef {import("./transactions.js").Alternative} Alternative */
/** @typedef {import("./session.js").FailureTuple} FailureTuple */
/** @typedef {import("./addresses.js").Found} Found */
/** @typedef {Record<"warn" | "error", (message: string, ...details: any[]) => unknown>} Logger */

/** The spaces and transactions of a client or of one session. */
export class Tuplespace {
    /** @param {Store} store */
    constructor(store) {
        this.store = store;
    }

    /** @param {string} name */
    space(name) {
        return new Space(this.store, name);
    }

    /**
     * @param {Alternative | readonly Alternative[]} alternatives
     * @param {{ timeout?: number, key?: string, signal?: AbortSignal }} options
     */
    async run(alternatives, { timeout = 0, ...options } = {}) {
        checkOptions("run", options, ["timeout", "key", "signal"]);
        const body = encodeTransaction(/** @type {readonly Alternative[]} */ ([alternatives].flat()), timeout);
        try {
            return decodeResults((await this.store.change("POST", "/v1/statements", body, { wait: timeout, ...options })).json);
        } catch (error) {
            if (isCode(error, "no-match")) return null;
            throw error;
        }
    }
}

/** A client of one cluster. Create one with `connect`. */
export class Client extends Tuplespace {
    #workers = new Workers();

    /**
     * @param {Store} store
     * @param {Logger} logger
     */
    constructor(store, logger = console) {
        super(store);
        this.logger = logger;
    }

    /** @param {string} name */
    queue(name) {
        return new Queue(this, name, this.#workers);
    }

    /**
     * @param {string} name
     * @param {{ holder?: string, lease?: number }} options
     */
    lock(name, { holder, lease, ...others } = {}) {
        checkOptions("lock", others, ["holder", "lease"]);
        return new Lock(this.store, this.space("locks"), name, holder, lease);
    }

    /**
     * @param {string} name
     * @param {{ candidate?: string, lease?: number }} options
     */
    election(name, { candidate, lease, ...others } = {}) {
        checkOptions("election", others, ["candidate", "lease"]);
        return this.lock(`leader of ${name}`, { holder: candidate, lease });
    }

    /** @param {string} name */
    counter(name) {
        return new Counter(this, name);
    }

    /**
     * @param {string} name
     * @param {number} calls
     * @param {number} seconds
     */
    limiter(name, calls, seconds) {
        return new Limiter(this, name, calls, seconds);
    }

    /**
     * Returns a client with sessions of its own, whose requests wait for the end of an outage.
     * @param {import("./outage.js").Outage} outage
     */
    during(outage) {
        return new Client(new Store(outage.through(this.store.servers), this.store.sessionTimeout), this.logger);
    }

    /** Stops the workers of this client, and waits for them. Then it ends all its sessions, so that its held tuples return to their spaces. */
    async close() {
        await this.#workers.close(() => this.store.close());
    }

    /**
     * Opens a separate session, which stays open until it is ended.
     * @param {{ timeout?: number, leaving?: readonly FailureTuple[] }} options `leaving`: the tuples that the cluster writes if this process dies
     */
    async openSession({ timeout = this.store.sessionTimeout, leaving = [], ...others } = {}) {
        checkOptions("openSession", others, ["timeout", "leaving"]);
        return new TupleSession(this.store.servers, await Session.open(this.store.servers, timeout, leaving));
    }
}

/** An explicit session. Its held tuple returns when it ends, and the cluster writes its failure tuples if the process dies. */
export class TupleSession extends Tuplespace {
    #session;

    /**
     * @param {Servers} servers
     * @param {Session} session
     */
    constructor(servers, session) {
        super(new SessionStore(servers, session));
        this.#session = session;
    }

    /** Aborted when the session has ended at the cluster. */
    get signal() {
        return this.#session.lost;
    }

    /**
     * Replaces the failure tuples.
     * @param {readonly FailureTuple[]} tuples
     */
    async leave(tuples) {
        await this.#session.leave(tuples);
    }

    /** Ends the session without writing its failure tuples. */
    async end() {
        await this.store.close();
    }
}

/**
 * @typedef {object} Settings
 * @property {string | readonly string[]} [address]
 * @property {string} [clientFile]
 * @property {string} [token]
 * @property {number} [requestTimeout]
 * @property {number} [sessionTimeout]
 * @property {Logger} [logger]
 * @property {boolean} [wait]
 */

/**
 * @param {string | Settings} [settings] an address, or an object with settings
 * @returns {Promise<Client>}
 */
export async function connect(settings = {}) {
    const options = typeof settings === "string" ? { address: settings } : settings;
    checkOptions("connect", options, ["address", "clientFile", "token", "requestTimeout", "sessionTimeout", "logger", "wait"]);
    const { addresses, cluster, token, requestTimeout, tlsName } = await find(options);
    const servers = new Servers(addresses, { token: options.token ?? token, requestTimeout: options.requestTimeout ?? requestTimeout ?? 10, tlsName, logger: options.logger });
    for (let isFirst = true; ; isFirst = false) {
        try {
            await servers.meet(cluster);
            break;
        } catch (error) {
            if (options.wait === false || !isAway(error)) throw error;
            if (!options.wait) {
                servers.meetLater(cluster);
                break;
            }
            if (isFirst) (options.logger ?? console).warn(`starling: this program waits for the cluster: ${/** @type {Error} */ (error).message}`);
            await pause(MEETING);
        }
    }
    return new Client(new Store(servers, options.sessionTimeout ?? 30), options.logger);
}

/**
 * @param {Settings} options
 * @returns {Promise<Found>}
 */
async function find(options) {
    const given = [options.address ?? []].flat().map(base);
    if (isNode) return await (await import("./find.js")).findCluster(given, options.clientFile);
    if (given.length) return { addresses: given };
    const { origin } = globalThis.location;
    if (!origin.startsWith("http")) throw new StarlingError("no-cluster", 'this page came from no server: name one, as in connect("https://starling.example")');
    return { addresses: [origin] };
}
