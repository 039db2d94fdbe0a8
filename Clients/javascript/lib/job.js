import { StarlingError } from "./errors.js";
import { any } from "./templates.js";
import { encodeText, encodeTuple } from "./values.js";

/* oxlint-disable unicorn/no-thenable -- the option has this name in all languages, and an array is not callable */

// The tuples of a queue NAME. The clients for all languages use the same ones:
//
//     ["job", what]                          in `NAME jobs`, the oldest first
//     ["job", what, priority, options]       in `NAME jobs`, for a job with options
//     ["tick", schedule's id, due]           in `NAME jobs`, hidden until the schedule is due
//     [job's id, result]                     in `NAME results`, one for each job
//     [job's id, error]                      in `NAME errors`, one for each failed attempt
//     [job's id, attempt, error, traceback]  in `NAME errors`, too, except from workers of earlier releases
//     [job's id, what, error]                in `NAME failed`, for a job that has used all its attempts
//     [job's id, worker, what, progress]     in `NAME running`, while a worker holds the job
//     ["unique", key, job's id]              in `NAME control`, while a job with this key is waiting or running
//     ["options", job's id, priority, options, key]                 in `NAME control`, for a failed job with options. The key may be null
//     ["retried", job's id, tuple's id], ["cancel", tuple's id]     in `NAME control`
//     ["schedule", name, cron, zone, what, options], ["paused"]     in `NAME control`

/** Seconds for which each kind of tuple is kept. */
export const KEPT = { results: 7 * 86_400, errors: 7 * 86_400, failed: 90 * 86_400, running: 7 * 86_400 };
export const PRIORITIES = ["high", "normal", "low"];
/** The bytes that one transaction can use for texts. The rest of its 1 MiB is left for the other fields. */
const MOST_BYTES = 2 ** 20 - 512;
/** The most bytes of a job's headers, and the longest pause before a retry. */
const HEADER_BYTES = 8192;
export const LONGEST_BACKOFF = 30 * 86_400;
/** The longest lease of a tuple, in seconds. */
const LONGEST_KEEP = 366 * 86_400;
export const JOB_OPTIONS = ["priority", "attempts", "limit", "keep", "unique", "then", "backoff", "headers"];

/** @typedef {"jobs" | "results" | "errors" | "failed" | "running" | "control"} Part */
/** @typedef {import("./transactions.js").Step} Step */
/** @typedef {{ attempts?: number, limit?: number, keep?: number, unique?: string, then?: string | readonly string[] }} Options */
/** @typedef {Options & { priority?: string, backoff?: number | readonly number[], headers?: Record<string, string> }} JobOptions */

/** The names of a queue's spaces. */
export class Spaces {
    /** @param {string} queue */
    constructor(queue) {
        this.queue = queue;
    }

    /** @param {Part} part */
    name(part) {
        return `${this.queue} ${part}`;
    }
}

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
 * Accepts a job's id also as a string, the form in which it survives JSON.
 * @param {unknown} id
 */
export function jobId(id) {
    if (typeof id === "number" && !Number.isSafeInteger(id)) throw malformed("a number is too small for a job's id: pass a bigint or a string", id);
    if (!["bigint", "string", "number"].includes(typeof id) || !/^\d{1,18}$/.test(`${id}`)) throw malformed("a job's id must be a bigint or its decimal string", id);
    return BigInt(`${id}`);
}

/**
 * Lets `JSON.stringify` write the object, with its id as a string.
 * @template {{ id: bigint }} Thing
 * @param {Thing} thing
 */
export const withJSON = (thing) => Object.defineProperty(thing, "toJSON", { value: () => ({ ...thing, id: `${thing.id}` }) });

/**
 * Decodes a job's tuple. Ignores options of the wrong type, because clients in other languages write options, too.
 * @param {readonly any[]} fields
 */
export function readJob([, what, priority = "normal", options = {}]) {
    const { attempts, limit, keep, unique, then, id, first, backoff, headers } = options;
    /** @type {(value: any) => number | undefined} */
    const time = (value) => (typeof value === "number" && value > 0 ? value : undefined);
    return {
        what: /** @type {string} */ (what),
        priority: /** @type {string} */ (priority),
        options,
        attempts: Number.isSafeInteger(attempts) && attempts > 0 ? /** @type {number} */ (attempts) : undefined,
        limit: time(limit),
        keep: time(keep),
        unique: typeof unique === "string" ? unique : undefined,
        then: /** @type {string[]} */ (Array.isArray(then) ? then.filter((name) => typeof name === "string") : []),
        backoff: /** @type {number[]} */ (Array.isArray(backoff) ? backoff.filter((pause) => typeof pause === "number") : []),
        headers: /** @type {Record<string, string>} */ (Object.fromEntries(Object.entries(headers ?? {}).filter(([, text]) => typeof text === "string"))),
        /** The id under which the result is stored. */
        id: typeof id === "string" ? id : undefined,
        /** The id of a retried job's first tuple, by which programs know it. */
        first: typeof first === "string" && /^\d+$/.test(first) ? BigInt(first) : undefined,
    };
}

/** @typedef {ReturnType<typeof readJob>} Job */

/**
 * Returns a job's tuple. A job without options uses the short form, which is the only one that workers of earlier releases know.
 * @param {string} queue the name of the job's queue
 * @param {unknown} what
 * @param {JobOptions} options
 */
export function jobTuple(queue, what, { priority = "normal", attempts, limit, keep, unique, then = [], backoff, headers = {} } = {}) {
    if (typeof what !== "string") throw new StarlingError("malformed", `a job must be a string, such as the result of JSON.stringify(…), not ${typeof what}`);
    if (!PRIORITIES.includes(priority)) throw malformed(`priority must be one of ${PRIORITIES.join(", ")}`, priority);
    checkCount("attempts", attempts);
    checkSeconds("limit", limit);
    checkKeep(keep);
    if (unique !== undefined && typeof unique !== "string") throw malformed("unique must be a string", unique);
    const chain = [then].flat();
    for (const next of chain) if (typeof next !== "string" || !next) throw malformed("then must have names of queues", next);
    // Each queue files its result under the first job's id, so it cannot have two.
    if (new Set([queue, ...chain]).size <= chain.length) throw malformed("then must name each queue only once, and not the job's own", chain.join(", "));
    const list = pauses(backoff);
    const all = { attempts, limit, keep, unique, then: chain.length ? chain : undefined, backoff: list.length ? list : undefined, headers: checkedHeaders(headers) };
    const options = Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
    return priority === "normal" && !Object.keys(options).length ? ["job", what] : ["job", what, priority, options];
}

/**
 * Returns the steps that remove a job's running record and its unique key.
 * @param {Spaces} spaces
 * @param {bigint} id
 * @param {Job} job
 * @returns {Step[]}
 */
export function traces(spaces, id, { unique }) {
    const running = { "take-if-any": { space: spaces.name("running"), template: [id, any, any, any] } };
    return unique === undefined ? [running] : [running, { "take-if-any": { space: spaces.name("control"), template: ["unique", unique, id] } }];
}

/**
 * Returns the steps that write a result, unless there is one, and add the next job of a chain. Throws for a result that cannot be stored, because the cluster
 * would refuse it only after it has acknowledged the job.
 * @param {Spaces} spaces
 * @param {bigint} id
 * @param {Job} job
 * @param {unknown} returned what the function returned. Null and undefined are stored as ""
 * @param {number} [keep]
 * @returns {Step[]}
 */
export function resultSteps(spaces, id, job, returned, keep = KEPT.results) {
    const result = returned ?? "";
    if (typeof result !== "string") throw new TypeError(`a job's result must be a string or nothing, not ${typeof result}`);
    encodeText(result, "the job's result");
    const [next, ...then] = job.then;
    const filed = job.id ?? `${id}`;
    // The next job of a chain inherits all options but the unique key.
    const inherited = Object.fromEntries(Object.entries(job.options).filter(([name]) => !["unique", "then", "first"].includes(name)));
    const options = { ...inherited, id: filed, ...(then.length ? { then } : {}) };
    const most = next === undefined ? MOST_BYTES : Math.floor((MOST_BYTES - new TextEncoder().encode(encodeTuple([options])).length) / 2);
    const size = new TextEncoder().encode(result).length;
    if (size > most) throw new RangeError(`a job's result has at most ${most} bytes here, not ${size}: store it elsewhere, and return its name`);
    const space = spaces.name("results");
    /** @type {Step[]} */
    const steps = [{ absent: { space, template: [filed, any(String)] } }, { write: { space, tuple: [filed, result], lease: job.keep ?? keep } }];
    if (next !== undefined) steps.push({ write: { space: new Spaces(next).name("jobs"), tuple: ["job", result, job.priority, options] } });
    return steps;
}

/**
 * Returns the steps that move a job to `NAME failed`.
 * @param {Spaces} spaces
 * @param {bigint} id
 * @param {Job} job
 * @param {string} error
 * @returns {Step[]}
 */
export function failureSteps(spaces, id, job, error) {
    const { what, priority, options, unique = null } = job;
    const steps = traces(spaces, id, job);
    // A large job leaves less room for the error.
    let room = MOST_BYTES - new TextEncoder().encode(what).length;
    if (priority !== "normal" || Object.keys(options).length) {
        const tuple = ["options", id, priority, options, unique];
        const size = new TextEncoder().encode(encodeTuple(tuple)).length;
        // The largest jobs lose their options. Otherwise the transaction would be too large.
        if (size <= room) {
            room -= size;
            steps.push({ write: { space: spaces.name("control"), tuple, lease: KEPT.failed } });
        }
    }
    // The decoder omits a character that is cut in half.
    const told = new TextDecoder().decode(new TextEncoder().encode(error).subarray(0, Math.max(0, room)), { stream: true });
    return [{ write: { space: spaces.name("failed"), tuple: [`${id}`, what, told], lease: KEPT.failed } }, ...steps];
}
