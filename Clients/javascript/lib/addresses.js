import { StarlingError } from "./errors.js";

/** @typedef {{ addresses: string[], cluster?: string, token?: string, requestTimeout?: number, tlsName?: string }} Found */

/** Whether this runs in Node, which has files and environment variables, rather than in a browser. */
// @ts-ignore: browsers have no `process`
export const isNode = globalThis.process?.versions?.node !== undefined;

/**
 * Normalizes an address to a URL for `fetch`, without a trailing slash.
 * @param {string} address
 */
export function base(address) {
    try {
        const url = new URL(address.includes("://") ? address : `http://${address}`);
        if (/^https?:$/.test(url.protocol) && !url.username) return url.origin + url.pathname.replace(/\/$/, "");
    } catch {
        // The error is thrown below.
    }
    throw new StarlingError("malformed", `"${address}" is not the address of a server, such as http://localhost:7480`);
}

/**
 * Adds the addresses of all other members, but only if a given address is a member's own. Behind a proxy, the others cannot be reached.
 * @param {string[]} addresses
 * @param {{ http?: string }[]} members
 */
export function withMembers(addresses, members) {
    const [scheme] = addresses[0].split("://");
    // Members always have a port, but `base` omits the scheme's default.
    const defaultPort = scheme === "https" ? /:443$/ : /:80$/;
    const own = members.filter(({ http }) => http).map(({ http }) => `${scheme}://${http}`.replace(defaultPort, ""));
    const known = addresses.map((address) => address.replace("//localhost", "//127.0.0.1"));
    return known.some((address) => own.includes(address)) ? [...addresses, ...own.filter((address) => !known.includes(address))] : addresses;
}
