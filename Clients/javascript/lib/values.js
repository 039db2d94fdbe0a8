import { StarlingError } from "./errors.js";

// Converts the fields of tuples to and from JSON, as in docs/programming/tuplespace.md. It builds the text itself, because `JSON.stringify` writes 1e20 as an
// integer, not as a double.

/** The servers' limit on the nesting of lists and maps. */
const NESTING = 32;
/** Matches a lone surrogate, such as half an emoji that `slice` has left. UTF-8 cannot encode it. */
const HALF = /\p{Surrogate}/u;
const INTEGERS = { least: -(2n ** 63n), most: 2n ** 63n - 1n };

/**
 * @param {string} place such as `field 2`
 * @param {string} problem
 */
const invalid = (place, problem) => new StarlingError("invalid-tuple", `${place}: ${problem}`);

/**
 * Throws unless UTF-8 can encode the string.
 * @param {string} text
 * @param {string} place its name in error messages
 */
export function checkedText(text, place) {
    const half = text.search(HALF);
    if (half >= 0) throw invalid(place, `the character at ${half} is a lone surrogate, as text.slice() can leave. Cut by whole characters, as in [...text].slice(0, 100).join("")`);
    return text;
}

/**
 * Encodes a string as JSON.
 * @type {(text: string, place: string) => string}
 */
export const encodeText = (text, place) => JSON.stringify(checkedText(text, place));

/**
 * Replaces the lone surrogates in a text.
 * @param {string} text
 */
export const whole = (text) => text.replace(new RegExp(HALF, "gu"), "\uFFFD");

/**
 * Encodes an integer as JSON.
 * @param {number} number
 * @param {string} place
 */
export function encodeWhole(number, place) {
    if (!Number.isSafeInteger(number)) throw invalid(place, `a whole number up to 2^53, not ${String(number)}`);
    return `${number}`;
}

/**
 * Encodes a value as JSON.
 * @param {unknown} value
 * @param {string} place its name in error messages
 * @returns {string}
 */
export function encode(value, place, depth = 0) {
    switch (typeof value) {
        case "string":
            return encodeText(value, place);
        case "boolean":
            return JSON.stringify(value);
        case "number":
            if (!Number.isFinite(value)) throw invalid(place, `${value} is not finite`);
            return Number.isInteger(value) && !Number.isSafeInteger(value) ? value.toExponential() : JSON.stringify(value);
        case "bigint":
            if (value < INTEGERS.least || value > INTEGERS.most) throw invalid(place, `${value} has more than 64 bits`);
            return `{"int":"${value}"}`;
        case "symbol": {
            const name = Symbol.keyFor(value);
            if (name === undefined) throw invalid(place, "a symbol must be made by Symbol.for");
            return `{"symbol":${encodeText(name, place)}}`;
        }
        case "object":
            return value === null ? "null" : encodeObject(value, place, depth);
        default:
            throw invalid(place, `${typeof value} is not a valid field of a tuple`);
    }
}

/**
 * @param {object} value
 * @param {string} place
 * @param {number} depth
 */
function encodeObject(value, place, depth) {
    if (ArrayBuffer.isView(value)) return `{"bytes":"${base64(value)}"}`;
    if (depth >= NESTING) throw invalid(place, `lists and maps nest at most ${NESTING} deep`);
    if (Array.isArray(value)) return `[${Array.from(value, (item, index) => encode(item, `${place}[${index}]`, depth + 1)).join()}]`;
    if (!isPlain(value)) throw invalid(place, `a ${value.constructor?.name ?? "strange object"} is not a valid field of a tuple; write its text, number or bytes`);
    const members = Object.entries(value).map(([name, item]) => `${encodeText(name, place)}:${encode(item, `${place}.${name}`, depth + 1)}`);
    return `{"map":{${members.join()}}}`;
}

/**
 * Whether a value is a plain object, even if it comes from another window.
 * @param {object} value
 */
function isPlain(value) {
    const prototype = Object.getPrototypeOf(value);
    return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/**
 * Converts parsed JSON to a value.
 * @param {any} json
 * @returns {any}
 */
export function decode(json) {
    if (json === null || typeof json !== "object") return json;
    if (Array.isArray(json)) return json.map(decode);
    if ("int" in json) return BigInt(json.int);
    if ("bytes" in json) return Uint8Array.from(atob(json.bytes), (character) => character.charCodeAt(0));
    if ("symbol" in json) return Symbol.for(json.symbol);
    return Object.fromEntries(Object.entries(json.map).map(([name, item]) => [name, decode(item)]));
}

/** @param {ArrayBufferView} view */
function base64(view) {
    const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
    let text = "";
    // Convert in pieces, because the number of a call's arguments is limited.
    for (let start = 0; start < bytes.length; start += 8192) text += String.fromCharCode(...bytes.subarray(start, start + 8192));
    return btoa(text);
}

/**
 * Encodes a tuple as JSON.
 * @param {readonly unknown[]} fields
 */
export function encodeTuple(fields) {
    if (!Array.isArray(fields)) throw new StarlingError("invalid-tuple", `a tuple must be an array of its fields, not ${typeof fields}`);
    return `[${Array.from(fields, (field, index) => encode(field, `field ${index}`)).join()}]`;
}
