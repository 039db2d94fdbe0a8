import { StarlingError } from "./errors.js";
import { encode, encodeWhole } from "./values.js";

/** A field of a template that is not a value. `json` is its encoding, and `convert` converts a matched value to the requested type. */
export class Pattern {
    /**
     * @param {string} json
     * @param {(value: any) => any} [convert]
     */
    constructor(json, convert = (value) => value) {
        this.json = json;
        this.convert = convert;
    }
}

const TYPES = new Map(/** @type {[unknown, Pattern][]} */ ([
    [null, new Pattern('{"type":"nil"}')],
    [String, new Pattern('{"type":"string"}')],
    [Number, new Pattern('{"type":"number"}', Number)],
    [BigInt, new Pattern('{"type":"int"}', BigInt)],
    [Boolean, new Pattern('{"type":"bool"}')],
    [Uint8Array, new Pattern('{"type":"bytes"}')],
    [Array, new Pattern('{"type":"list"}')],
    [Object, new Pattern('{"type":"map"}')],
    [Symbol, new Pattern('{"type":"symbol"}')],
]));

/**
 * `any(String)` matches any string; `any` itself, without a call, matches anything.
 * @param {unknown} type
 */
export function any(type) {
    const pattern = TYPES.get(type);
    if (!pattern) throw invalid("any takes String, Number, BigInt, Boolean, Uint8Array, Array, Object, Symbol or null; `any` without a call matches anything");
    return pattern;
}

/**
 * Matches numbers or strings from `lower` to `upper`. With `open`, `upper` is excluded.
 * @param {number | bigint | string} lower
 * @param {number | bigint | string} upper
 * @param {{ open?: boolean }} options
 */
export function between(lower, upper, { open = false } = {}) {
    if ((typeof lower === "string") !== (typeof upper === "string")) throw invalid("the ends of a range must be two numbers or two strings");
    const json = `{"range":[${encode(lower, "between")},${encode(upper, "between")}]${open ? ',"open":true' : ""}}`;
    return new Pattern(json, typeof lower === "number" ? Number : undefined);
}

/**
 * Matches strings that begin with this text.
 * @param {string} text
 */
export const prefix = (text) => new Pattern(`{"prefix":${encode(text, "prefix")}}`);

/**
 * Matches strings that contain the regular expression.
 * @param {string | RegExp} expression
 */
export function regex(expression) {
    if (expression instanceof RegExp && expression.flags) throw invalid(`${expression} has flags, which the tuplespace does not know`);
    return new Pattern(`{"regex":${encode(expression instanceof RegExp ? expression.source : expression, "regex")}}`);
}

/**
 * In a transaction: matches anything, or any value of the type, and binds the value to a name for `bound`.
 * @param {string} name
 * @param {unknown} [type] as in `any(String)`
 */
export const bind = (name, type) => new Pattern(`{"bind":${encode(name, "bind")}${type === undefined ? "" : `,${any(type).json.slice(1, -1)}`}}`);

/**
 * In a transaction: refers to the value that `bind` bound to this name. For an integer, `plus` is added to it.
 * @param {string} name
 * @param {{ plus?: number }} options
 */
export const bound = (name, { plus } = {}) => new Pattern(`{"formal":${encode(name, "bound")}${plus === undefined ? "" : `,"plus":${encodeWhole(plus, "plus")}`}}`);

/**
 * In a transaction: refers to the id of an earlier step's tuple. The guard is step 0.
 * @param {number} step
 */
export const idOf = (step) => new Pattern(`{"id-of":${encode(step, "idOf")}}`);

/** @param {string} problem */
const invalid = (problem) => new StarlingError("invalid-template", problem);

/**
 * Encodes a template as JSON. Its fields are values, patterns, and `any` or null for anything.
 * @param {readonly unknown[]} template
 */
export function encodeTemplate(template) {
    if (!Array.isArray(template)) throw invalid(`a template must be an array with a field for each of the tuple's, not ${typeof template}`);
    const fields = Array.from(template, (field, index) => {
        if (field === any || field === null) return "null";
        return field instanceof Pattern ? field.json : encode(field, `field ${index} of the template`);
    });
    return `[${fields.join()}]`;
}

/**
 * Converts the fields of a matched tuple to the types that the template asks for.
 * @param {readonly unknown[]} template
 * @param {any[]} fields
 * @returns {any}
 */
export const converted = (template, fields) =>
    fields.map((field, index) => {
        const wanted = template[index];
        return wanted instanceof Pattern ? wanted.convert(field) : field;
    });

/**
 * Returns a template that matches tuples equal to this one.
 * @param {readonly unknown[]} tuple
 */
export const equalTo = (tuple) => tuple.map((field) => (field === null ? any(null) : field));
