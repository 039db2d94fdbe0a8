import { StarlingError } from "./errors.js";
import { checkedText } from "./values.js";

/* oxlint-disable unicorn/no-thenable -- the option has this name in all languages, and an array is not callable */

// Checks the arguments of queues, so that a mistake is reported before any request, and in tests without a server.

export const PRIORITIES = ["high", "normal", "low"];
/** The most bytes of a job's result. */
const MOST_BYTES = 2 ** 20 - 512;
/** The most bytes of a job's headers, and the longest pause before a retry. */
const HEADER_BYTES = 8192;
const LONGEST_BACKOFF = 30 * 86_400;
/** The longest lease of a tuple, in seconds. */
const LONGEST_KEEP = 366 * 86_400;
export const JOB_OPTIONS = ["priority", "attempts", "limit", "keep", "unique", "then", "backoff", "headers"];

/** @typedef {{ attempts?: number, limit?: number, keep?: number, unique?: string, then?: string | readonly string[] }} Options */
/** @typedef {Options & { priority?: string, backoff?: number | readonly number[], headers?: Record<string, string> }} JobOptions */

/**
 * @param {string} name
 * @param {unknown} value
 */
const malformed = (name, value) => new StarlingError("malformed", `${name}, not ${typeof value === "string" ? JSON.stringify(value) : String(value)}`);

/**
 * Throws unless the value is undefined or a positive integer.
 * @param {string} name
 * @param {unknown} number
 */
export function checkCount(name, number) {
    if (number !== undefined && !(Number.isSafeInteger(number) && Number(number) >= 1)) throw malformed(`${name} must be a positive integer`, number);
}

/**
 * Throws unless the value is undefined or a positive, finite number.
 * @param {string} name
 * @param {unknown} seconds
 */
export function checkSeconds(name, seconds) {
    if (seconds !== undefined && !(typeof seconds === "number" && seconds > 0 && seconds < Infinity)) throw malformed(`${name} must be a number of seconds above 0`, seconds);
}

/**
 * Throws unless the cluster can keep a result for this time. Otherwise the job would fail after it has done its work.
 * @param {number | undefined} keep
 */
export function checkKeep(keep) {
    checkSeconds("keep", keep);
    if (keep !== undefined && keep > LONGEST_KEEP) throw malformed("keep must be seconds, up to 366 days", keep);
}

/**
 * Returns the option `backoff` as a list. Throws if it is invalid.
 * @param {number | readonly number[]} backoff
 */
export function pauses(backoff = []) {
    const list = [backoff].flat();
    if (!list.every((pause) => typeof pause === "number" && pause >= 0 && pause <= LONGEST_BACKOFF)) throw malformed("backoff must be seconds from 0 to 30 days, or a list of them", backoff);
    return list;
}

/**
 * Returns a copy of the option `headers`. Throws if it is invalid.
 * @param {Record<string, string>} headers
 */
function checkedHeaders(headers) {
    const entries = Object.entries(headers ?? {});
    const isPlain = Object.prototype.toString.call(headers) === "[object Object]";
    if (!isPlain || !entries.every(([, text]) => typeof text === "string")) throw malformed("headers must be an object of strings", headers);
    const size = new TextEncoder().encode(entries.flat().join("")).length;
    if (size > HEADER_BYTES) throw malformed(`headers have at most ${HEADER_BYTES} bytes`, size);
    return entries.length ? Object.fromEntries(entries) : undefined;
}

/**
 * Returns a job's id as a string, the form in which it survives JSON.
 * @param {unknown} id
 */
export function jobId(id) {
    if (typeof id === "number" && !Number.isSafeInteger(id)) throw malformed("a number is too small for a job's id: pass a bigint or a string", id);
    if (!["bigint", "string", "number"].includes(typeof id) || !/^\d{1,18}$/.test(`${id}`)) throw malformed("a job's id must be a bigint or its decimal string", id);
    return `${BigInt(`${id}`)}`;
}

/**
 * Lets `JSON.stringify` write the object, with its id as a string.
 * @template {{ id: bigint }} Thing
 * @param {Thing} thing
 */
export const withJSON = (thing) => Object.defineProperty(thing, "toJSON", { value: () => ({ ...thing, id: `${thing.id}` }) });

/**
 * Throws unless the value can be the text of a job.
 * @param {unknown} job
 */
export function checkedJob(job) {
    if (typeof job !== "string") throw new StarlingError("malformed", `a job must be a string, such as the result of JSON.stringify(…), not ${typeof job}`);
    return checkedText(job, "the job");
}

/**
 * Returns a job's options as arguments of a verb. Throws if one is invalid.
 * @param {string} queue the name of the job's queue
 * @param {JobOptions} options
 */
export function checkedOptions(queue, { priority = "normal", attempts, limit, keep, unique, then = [], backoff, headers = {} } = {}) {
    if (!PRIORITIES.includes(priority)) throw malformed(`priority must be one of ${PRIORITIES.join(", ")}`, priority);
    checkCount("attempts", attempts);
    checkSeconds("limit", limit);
    checkKeep(keep);
    if (unique !== undefined && typeof unique !== "string") throw malformed("unique must be a string", unique);
    const chain = [then].flat();
    for (const next of chain) if (typeof next !== "string" || !next) throw malformed("then must have names of queues", next);
    // Each queue files its result under the first job's id, so it cannot have two.
    if (new Set([queue, ...chain]).size <= chain.length) throw malformed("then must name each queue only once, and not the job's own", chain.join(", "));
    return { priority, attempts, limit, keep, unique, then: chain, backoff: pauses(backoff), headers: checkedHeaders(headers) };
}

/**
 * Throws for a result that cannot be stored.
 * @param {unknown} returned what the function returned. Null and undefined are stored as ""
 */
export function checkedResult(returned) {
    const result = returned ?? "";
    if (typeof result !== "string") throw new TypeError(`a job's result must be a string or nothing, not ${typeof result}`);
    const size = new TextEncoder().encode(result).length;
    if (size > MOST_BYTES) throw new RangeError(`a job's result has at most ${MOST_BYTES} bytes, not ${size}: store it elsewhere, and return its name`);
    return checkedText(result, "the job's result");
}

/**
 * Whether the steps of a `finish` write to the queue's results. Programs of earlier releases store their results that way, and an empty one would hide them.
 * @param {readonly import("./transactions.js").Step[]} steps
 * @param {string} queue
 */
export const writesResult = (steps, queue) => steps.some(({ write }) => (write?.space?.name ?? write?.space) === `${queue} results`);
