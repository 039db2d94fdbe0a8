import { StarlingError } from "./errors.js";
import { encodeSeconds } from "./session.js";
import { encodeTemplate, Pattern } from "./templates.js";
import { decode, encode } from "./values.js";

// Encodes transactions as in docs/programming/http.md, from this client's values and patterns.

/** @typedef {string | { name: string }} SpaceName */
/** @typedef {{ space: SpaceName, tuple: readonly unknown[], lease?: number, delay?: number, at?: Date | number }} Write */
/** @typedef {{ space: SpaceName, template: readonly unknown[] }} Where */
/** @typedef {Record<string, any>} Step an object whose only member names the action */
/** @typedef {{ guard?: Step, steps?: readonly Step[] }} Alternative */

/** @type {Record<string, (details: any) => string>} */
const STEPS = {
    write: ({ space, tuple, lease, ...later }) => `{"space":${encodeName(space)},"tuple":${encodeExpression(tuple)}${encodeSeconds("lease", lease)}${encodeLater(later)}}`,
    replace: ({ step, tuple }) => `{"step":${Number(step)},"tuple":${encodeExpression(tuple)}}`,
    take: encodeWhere,
    "take-if-any": encodeWhere,
    read: encodeWhere,
    absent: encodeWhere,
};

/** @param {SpaceName} space */
const encodeName = (space) => encode(typeof space === "string" ? space : space?.name, "space");

/** @param {Where} where */
function encodeWhere({ space, template }) {
    return `{"space":${encodeName(space)},"template":${encodeTemplate(template)}}`;
}

/**
 * Encodes a tuple that may refer to the results of earlier steps.
 * @param {readonly unknown[]} tuple
 */
const encodeExpression = (tuple) => `[${tuple.map((field, index) => (field instanceof Pattern ? field.json : encode(field, `field ${index}`))).join()}]`;

/**
 * Returns the delay or the time until which a new tuple is hidden, in seconds. Throws if it is invalid.
 * @param {{ delay?: number, at?: Date | number }} later
 */
export function checkedLater({ delay, at }) {
    const seconds = at instanceof Date ? at.getTime() / 1000 : at;
    if (seconds !== undefined && !Number.isFinite(seconds)) throw new StarlingError("malformed", `at must be a Date, or a number of seconds since 1970, not ${String(at)}`);
    if (typeof at === "number" && at > 1e11) throw new StarlingError("malformed", `at is in seconds since 1970, and ${at} looks like milliseconds: pass a Date`);
    if (delay === Infinity) throw new StarlingError("malformed", "delay must be a number of seconds, up to 366 days");
    encodeSeconds("delay", delay);
    encodeSeconds("at", seconds);
    return { delay, at: seconds };
}

/** @param {{ delay?: number, at?: Date | number }} later */
function encodeLater(later) {
    const { delay, at } = checkedLater(later);
    return `${encodeSeconds("delay", delay)}${encodeSeconds("at", at)}`;
}

/** @param {Step} step */
export function encodeStep(step) {
    const [name, ...others] = Object.keys(step);
    if (!(name in STEPS) || others.length) {
        throw new StarlingError("malformed", `a step has one of ${Object.keys(STEPS).join(", ")}, not ${JSON.stringify(Object.keys(step))}`);
    }
    return `{"${name}":${STEPS[name](step[name])}}`;
}

/**
 * @param {readonly Alternative[]} alternatives
 * @param {number} [timeout] seconds
 */
export function encodeTransaction(alternatives, timeout) {
    const texts = alternatives.map(({ guard, steps = [] }) => `{${guard ? `"guard":${encodeStep(guard)},` : ""}"steps":[${steps.map(encodeStep).join()}]}`);
    return `{"alternatives":[${texts.join()}]${encodeSeconds("timeout", timeout)}}`;
}

/**
 * Decodes the tuples that the guard and each step found or wrote.
 * @param {any} json
 */
export function decodeResults({ alternative, results }) {
    return {
        alternative,
        results: results.map((/** @type {any} */ result) => {
            if (!result) return null;
            const id = BigInt(result.id);
            return "tuple" in result ? { id, fields: decode(result.tuple) } : { id, position: result.position };
        }),
    };
}
