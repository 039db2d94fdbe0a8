import { converted, encodeTemplate } from "./templates.js";
import { decode } from "./values.js";

/**
 * @param {readonly unknown[]} template
 * @param {number} [limit]
 * @param {string} [order]
 * @param {bigint} [after] in the order asked for
 */
export function encodePage(template, limit = 1000, order = "oldest", after) {
    const behind = after === undefined ? "" : `,"${order === "newest" ? "before" : "after"}":"${after}"`;
    return `{"template":${encodeTemplate(template)},"limit":${Number(limit)},"order":${JSON.stringify(order)}${behind}}`;
}

/**
 * Returns the tuples of a response as an array, with the properties `next` and `position`.
 * @param {readonly unknown[]} template
 * @param {import("./servers.js").Reply} reply
 */
export function page(template, { json: { tuples, next, more }, position }) {
    /** @type {{ id: bigint, fields: any }[]} */
    const found = tuples.map((/** @type {any} */ { id, tuple }) => ({ id: BigInt(id), fields: converted(template, decode(tuple)) }));
    const last = more ? found.at(-1)?.id : undefined;
    return Object.assign(found, { next: next === undefined ? last : BigInt(next), position });
}
