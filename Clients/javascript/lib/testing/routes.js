import { StarlingError } from "../errors.js";
import { normal } from "./matching.js";
import { found } from "./tuples.js";

// The HTTP API of docs/programming/http.md, on tuples in memory. Each function returns the body of the response, or undefined if nothing matches.

/** @typedef {import("./tuples.js").Tuples} Tuples */
/** @typedef {import("./tuples.js").Entry} Entry */
/** @typedef {import("./tuples.js").Holder} Holder */

/**
 * @param {Tuples} tuples
 * @param {string} method
 * @param {string[]} path the parts after /v1
 * @param {any} body
 * @param {Holder} [holder] the request's session and number
 */
export function respond(tuples, method, [kind, name, action, id, more], body, holder) {
    if (kind === "statements") {
        for (const [alternative, each] of body.alternatives.entries()) {
            const results = tuples.transact(each);
            if (results) return { alternative, results };
        }
        return undefined;
    }
    const entry = tuples.entries.get(id);
    if (id === undefined) return inSpace(tuples, name, action, body, holder);
    if (entry?.space !== name || !tuples.shows(entry)) return undefined;
    if (more !== "renew") return method === "PUT" ? tuples.put("replace", { ...entry, tuple: normal(body.tuple) }) : tuples.take(entry);
    tuples.entries.set(id, { ...entry, end: tuples.now + (body.lease ?? Infinity) });
    return {};
}

/**
 * @param {Tuples} tuples
 * @param {string} space
 * @param {string} action
 * @param {any} body
 * @param {Holder} [holder]
 */
function inSpace(tuples, space, action, body, holder) {
    switch (action) {
        case "tuples":
            return tuples.write({ ...body, space });
        case "read":
        case "take": {
            const entry = tuples.find(space, body.template);
            return entry && (action === "read" ? found(entry) : tuples.take(entry, { holder }));
        }
        case "count":
            return { count: [...tuples.matching(space, body.template)].length };
        case "read-all":
            return page([...tuples.matching(space, body.template)], body, found);
        case "take-all":
            return page([...tuples.matching(space, body.template)], body, (entry) => tuples.take(entry));
        default:
            throw new StarlingError("unsupported", `a tuplespace in memory has no ${action}`, { status: 501 });
    }
}

/**
 * @param {Entry[]} entries
 * @param {{ limit: number, order?: string, after?: string, before?: string }} bounds
 * @param {(entry: Entry) => unknown} convert
 */
function page(entries, { limit, order, after, before }, convert) {
    const within = entries.filter(({ id }) => (after === undefined || BigInt(id) > BigInt(after)) && (before === undefined || BigInt(id) < BigInt(before)));
    if (order === "newest") within.reverse();
    return { tuples: within.slice(0, limit).map(convert), more: within.length > limit };
}
