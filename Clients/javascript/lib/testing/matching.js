import { decode, encode } from "../values.js";

// Matches templates against tuples, both in their JSON form.

/** @type {Record<string, (value: any) => boolean>} */
const TYPES = {
    nil: (value) => value === null,
    bool: (value) => typeof value === "boolean",
    int: (value) => typeof value === "bigint" || Number.isSafeInteger(value),
    number: (value) => typeof value === "bigint" || typeof value === "number",
    string: (value) => typeof value === "string",
    symbol: (value) => typeof value === "symbol",
    bytes: (value) => value instanceof Uint8Array,
    list: Array.isArray,
    map: (value) => value?.constructor === Object,
};

/**
 * Returns a field as a server sends it: small integers are plain numbers, and the keys of maps are in order.
 * @param {any} field
 * @returns {any}
 */
export function normal(field) {
    if (Array.isArray(field)) return field.map(normal);
    if (field?.int !== undefined) return Number.isSafeInteger(Number(field.int)) ? Number(field.int) : field;
    if (field?.map === undefined) return field;
    return { map: Object.fromEntries(Object.keys(field.map).sort().map((name) => [name, normal(field.map[name])])) };
}

/**
 * Returns an integer in its JSON form.
 * @param {bigint} number
 */
export const integer = (number) => normal(JSON.parse(encode(number, "a sum")));

/**
 * @param {any[]} template
 * @param {any[]} fields
 */
export const matches = (template, fields) => template.length === fields.length && template.every((pattern, index) => matchesField(pattern, fields[index]));

/**
 * @param {any} pattern
 * @param {any} field
 */
function matchesField(pattern, field) {
    if (pattern === null) return true;
    if (pattern.type) return TYPES[pattern.type](decode(field));
    if (pattern.bind !== undefined) return true;
    if (pattern.prefix !== undefined) return typeof field === "string" && field.startsWith(pattern.prefix);
    if (pattern.regex !== undefined) return typeof field === "string" && new RegExp(pattern.regex).test(field);
    if (!pattern.range) return JSON.stringify(normal(pattern)) === JSON.stringify(field);
    const [[lower, upper], value] = [decode(pattern.range), decode(field)];
    return TYPES[typeof lower === "string" ? "string" : "number"](value) && lower <= value && (pattern.open ? value < upper : value <= upper);
}
