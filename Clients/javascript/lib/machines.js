import { isNode } from "./addresses.js";
import { later, now, since } from "./clock.js";
import { direct } from "./direct.js";
import { Pulse } from "./pulse.js";

/** Seconds between lookups of the names while requests fail, and while they succeed. */
const AFTER_FAILURE = 1;
const REFRESH = 30;
/** Seconds without a lookup after which requests wait for the next one: the addresses may belong to other hosts by then. */
const STALE = 90;
/** Seconds that requests wait for a lookup if addresses are known. The dead machine may have been a name server, too. */
const LOOKUP = 0.25;

/**
 * One server. Without `ip`, the platform's `fetch` resolves its address.
 * @typedef {{ address: string, ip?: string, fetch: import("./direct.js").Fetch, pulse: Pulse }} Machine
 */

/** The machines behind a list of addresses, and the one that requests go to. In Node, each IP address of a name is a machine. */
export class Machines {
    /** @type {Machine[]} */
    all;
    #addresses;
    #headers;
    #tlsName;
    #current;
    #looked = now();
    /** @type {Promise<void> | undefined} */
    #lookup;
    #usesNames = isNode;
    /** Called when the list has changed. */
    changed = () => {};

    /**
     * @param {string[]} addresses
     * @param {Record<string, string>} headers
     * @param {string} [tlsName] the name for which all certificates must be valid, if it is not the host of each address
     */
    constructor(addresses, headers, tlsName) {
        this.#tlsName = tlsName;
        this.#addresses = addresses;
        this.#headers = headers;
        this.all = addresses.map((address) => this.#machineAt(address));
        this.#current = this.all[0];
    }

    get addresses() {
        return this.#addresses;
    }

    /** All machines, beginning with the one that requests go to. */
    get inTurn() {
        const index = this.all.indexOf(this.#current);
        return [...this.all.slice(index), ...this.all.slice(0, index)];
    }

    /** @param {string[]} addresses the known ones and more. New names are looked up in the background */
    know(addresses) {
        const added = addresses.filter((address) => !this.#addresses.includes(address));
        this.#addresses = addresses;
        this.all = [...this.all, ...added.map((address) => this.#machineAt(address))];
        for (const address of added) this.#lookUp(address);
    }

    /** @returns {Machine | Promise<Machine>} the machine for the next request */
    choose() {
        const age = since(this.#looked);
        const { isSilent } = this.#current.pulse;
        if (age < (isSilent ? AFTER_FAILURE : REFRESH)) return this.#current;
        if (isSilent || age >= STALE) return this.lookUpBriefly().then(() => this.#current);
        this.lookUp();
        return this.#current;
    }

    /** @param {Machine} machine gets the next requests */
    prefer(machine) {
        if (this.all.includes(machine)) this.#current = machine;
    }

    /**
     * Sends later requests to the next machine that is not silent, or to the next one if all are.
     * @param {Machine} machine
     */
    leave(machine) {
        // Another request may have moved on already.
        if (machine !== this.#current) return;
        const order = [...this.inTurn.slice(1), machine];
        this.#current = order.find(({ pulse }) => !pulse.isSilent) ?? order[0];
        if (since(this.#looked) >= AFTER_FAILURE) this.lookUp();
    }

    /**
     * Lets the platform's `fetch` resolve all names, because it may know a proxy or a certificate authority that direct connections lack.
     * @returns {boolean} whether that changes anything
     */
    stopUsingNames() {
        if (this.#tlsName || !this.all.some(({ ip }) => ip)) return false;
        this.#usesNames = false;
        this.#replace(this.#addresses.map((address) => this.#machine(address)));
        return true;
    }

    /** Undoes `stopUsingNames`, from the next lookup on. */
    useNames() {
        this.#usesNames = isNode;
    }

    /** Looks all names up again. A name keeps its machines if its lookup fails. */
    lookUp() {
        this.#lookup ??= Promise.all(this.#addresses.map((address) => this.#lookUp(address))).then(() => {
            this.#looked = now();
            this.#lookup = undefined;
        });
        return this.#lookup;
    }

    /** @returns {Promise<void>} like `lookUp`, but a slow lookup continues in the background */
    lookUpBriefly() {
        return new Promise((resolve) => {
            const end = later(LOOKUP, resolve);
            this.lookUp().then(end).then(resolve);
        });
    }

    /** @param {string} address */
    async #lookUp(address) {
        const { hostname } = new URL(address);
        if (this.#tlsName || !this.#usesNames || /^(localhost|[\d.]+|\[.*\])$/.test(hostname)) return;
        try {
            const [dns, fetchAt] = await Promise.all([import("node:dns"), loadDirect()]);
            const ips = await addressesOf(dns.default, hostname);
            if (!this.#usesNames || !ips.length) return;
            const known = this.all.filter((machine) => machine.address === address);
            const found = ips.map((ip) => known.find((machine) => machine.ip === ip) ?? this.#machine(address, ip, fetchAt(ip)));
            // Name servers shuffle their answers, but the machines must keep their order.
            const own = [...known.filter((machine) => found.includes(machine)), ...found.filter((machine) => !known.includes(machine))];
            if (own.length !== known.length || own.some((machine) => !known.includes(machine))) {
                this.#replace(this.all.flatMap((machine) => (machine === known[0] ? own : known.includes(machine) ? [] : [machine])));
            }
        } catch {
            // `fetch` reports the reason if a name has never been found.
        }
    }

    /** @param {Machine[]} machines */
    #replace(machines) {
        this.all = machines;
        if (!machines.includes(this.#current) || this.#current.pulse.isSilent) {
            const usable = machines.filter(({ pulse }) => !pulse.isSilent);
            this.#current = usable.find(({ address }) => address === this.#current.address) ?? usable[0] ?? machines[0];
        }
        this.changed();
    }

    /**
     * Returns the machine of an address before any lookup. With a name for TLS, its host counts as one of that name's IP addresses.
     * @param {string} address
     */
    #machineAt(address) {
        if (!this.#tlsName) return this.#machine(address);
        const { hostname, port } = new URL(address);
        const host = hostname.replace(/^\[|\]$/g, "");
        const sending = loadDirect().then((fetchAt) => fetchAt(host));
        return this.#machine(`https://${this.#tlsName}${port && `:${port}`}`, host, async (url, init) => (await sending)(url, init));
    }

    /**
     * @param {string} address
     * @param {string} [ip]
     * @param {import("./direct.js").Fetch} send
     * @returns {Machine}
     */
    #machine(address, ip, send = (url, init) => fetch(url, init)) {
        // A browser must use a route that the cluster also serves to other origins.
        const [path, method] = isNode ? ["/livez", "GET"] : ["/v1/cluster", "HEAD"];
        const pulse = new Pulse(async (signal) => (await send(address + path, { method, headers: this.#headers, signal })).body?.cancel());
        return { address, ip, fetch: send, pulse };
    }
}

/** Imports Node's modules only when they are needed, because browsers lack them. */
const loadDirect = async () => direct(...(await Promise.all([import("node:http"), import("node:https"), import("node:zlib")])));

/**
 * Returns the IP addresses of a name. IPv6 and IPv4 alternate, because one of them may not work here at all (RFC 8305, section 4).
 * @param {typeof import("node:dns").default} dns
 * @param {string} hostname
 * @returns {Promise<string[]>}
 */
function addressesOf(dns, hostname) {
    return new Promise((done, fail) => {
        dns.lookup(hostname, { all: true }, (error, found) => {
            if (error) return fail(error);
            const places = found.map((one, index) => ({ ...one, place: found.slice(0, index).filter(({ family }) => family === one.family).length }));
            done([...new Set(places.sort((one, other) => one.place - other.place).map(({ address }) => address))]);
        });
    });
}
