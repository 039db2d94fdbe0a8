import { waitFor } from "./backoff.js";
import { texts } from "./signals.js";

/** @typedef {{ status: number, json: any, position: string, retryAfter?: number }} Reply a server's response; `retryAfter` only under overload */

/** Statuses after which the same request may succeed, perhaps at another server. */
export const PASSING = new Set([408, 429, 502, 503, 504]);
/** Refusals for lack of room. They have the status 503, but a session remembers them, so only a request with a new number can succeed. */
export const FULL = ["limit-reached", "too-many-spaces", "too-many-waiters"];

/**
 * @param {Response} response
 * @param {AbortSignal} signal
 * @param {() => void} [arrived] called for each piece of the body
 * @returns {Promise<Reply>}
 */
export async function read(response, signal, arrived) {
    let text = "";
    if (response.body) {
        for await (const piece of texts(response.body, signal)) {
            text += piece;
            arrived?.();
        }
    }
    // Other content comes from a proxy or another program.
    const { status, headers } = response;
    let json = headers.get("Content-Type")?.startsWith("application/json") ? JSON.parse(text) : undefined;
    if (status >= 300 && !(typeof json?.error === "string" && /^[a-z-]+$/.test(json.code ?? ""))) json = undefined;
    return { status, json, position: headers.get("Starling-Position") ?? "", retryAfter: waitFor(status, headers.get("Retry-After"), json) };
}

/**
 * Returns the error message of a response.
 * @param {Reply} reply
 */
export const said = ({ status, json }) => json?.error ?? `this does not answer as a Starling server does (status ${status})`;

/**
 * Returns the reason why a request failed, preferably the system's error code.
 * @param {any} error
 */
export const reason = (error) => String(error?.cause?.code ?? error?.cause?.message ?? error?.message ?? error);

/**
 * @param {string} position
 * @param {string} other
 */
export function isLater(position, other) {
    const [index, ordinal] = position.split(".").map(Number);
    const [otherIndex, otherOrdinal] = other.split(".").map(Number);
    return position !== "" && (other === "" || index > otherIndex || (index === otherIndex && ordinal > otherOrdinal));
}
