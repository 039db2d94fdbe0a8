import { KEPT, LONGEST_BACKOFF } from "./job.js";
import { any } from "./templates.js";
import { whole } from "./values.js";

// Failed attempts of jobs: their records in the cluster, and their reports to the program.

/** Seconds before the first retry of a job without a backoff, and the maximum. The delay doubles with each failure. */
const PAUSE = 1;
export const LONGEST_PAUSE = 300;
/** The characters that are stored of an error, and of its traceback. */
const ERROR_LENGTH = 1000;
const TRACEBACK_LENGTH = 8000;

/** @typedef {import("./job.js").Spaces} Spaces */
/** @typedef {{ number: number, error: string, traceback: string }} FailedAttempt it has a number because older records expire */
/** @typedef {{ queue: string, id: bigint, job: string, headers: Record<string, string>, attempt: number, error: unknown, retryIn: number | null }} JobFailure */

/**
 * Returns a job's last failed attempt, or null if it has none.
 * @param {import("./client.js").Tuplespace} client
 * @param {Spaces} spaces
 * @param {bigint} id
 * @returns {Promise<FailedAttempt | null>}
 */
export async function lastFailedAttempt(client, spaces, id) {
    const errors = client.space(spaces.name("errors"));
    const count = await errors.count([`${id}`, any(String)]);
    if (!count) return null;
    const newest = async (/** @type {unknown[]} */ ...rest) => (await errors.readAll([`${id}`, ...rest], { limit: 1, order: "newest" }))[0]?.fields;
    const long = await newest(any(Number), any(String), any(String));
    if (long?.[1] >= count) return { number: long[1], error: long[2], traceback: long[3] };
    // Workers of earlier releases write only the short tuple.
    return { number: count, error: (await newest(any(String)))?.[1] ?? "", traceback: "" };
}

/**
 * Returns the steps that record a failed attempt.
 * @param {Spaces} spaces
 * @param {JobFailure} failure
 */
export function attemptSteps(spaces, { id, attempt, error, retryIn }) {
    const [space, lease] = [spaces.name("errors"), retryIn === null ? KEPT.failed : retryIn + KEPT.errors];
    const tuples = [[`${id}`, describe(error)], [`${id}`, attempt, describe(error), tracebackOf(error)]];
    return tuples.map((tuple) => ({ write: { space, tuple, lease } }));
}

/**
 * Returns the seconds between a failed attempt and the next one.
 * @param {number} attempt
 * @param {readonly number[]} backoff
 */
export function pauseAfter(attempt, backoff) {
    if (!backoff.length) return Math.min(PAUSE * 2 ** (attempt - 1), LONGEST_PAUSE);
    return Math.max(0, Math.min(backoff[Math.min(attempt, backoff.length) - 1], LONGEST_BACKOFF));
}

/**
 * Logs a failure with its stack: as a warning if the job is retried, and otherwise as an error.
 * @param {import("./client.js").Logger} logger
 * @param {JobFailure} failure
 */
export function logFailure(logger, { queue, id, attempt, error, retryIn }) {
    const outcome = retryIn === null ? "is not retried" : `is retried in ${retryIn} s`;
    logger[retryIn === null ? "error" : "warn"](`starling: job ${id} of queue "${queue}" failed in attempt ${attempt}, and ${outcome}: ${tracebackOf(error) || describe(error)}`);
}

/**
 * Converts an error to a text that can be stored. Programs can throw anything, even values that have no text.
 * @param {unknown} error
 */
export function describe(error) {
    try {
        return whole(Array.from(textOf(error).slice(0, 2 * ERROR_LENGTH)).slice(0, ERROR_LENGTH).join(""));
    } catch {
        return "an error without a message";
    }
}

/** @param {any} error */
function textOf(error) {
    const text = String(error);
    // Some libraries throw plain objects. Node's AggregateError for a refused connection has no message.
    if (text === "[object Object]") return JSON.stringify(error, (_, value) => (typeof value === "bigint" ? `${value}` : value));
    return Array.isArray(error?.errors) && !error.message ? `${text}: ${error.errors.join("; ")}` : text;
}

/**
 * Also recognizes the errors of other realms, such as Node's own errors under Jest.
 * @param {unknown} value
 * @returns {value is Error}
 */
const isError = (value) => value instanceof Error || Object.prototype.toString.call(value) === "[object Error]";

/**
 * Returns the stacks of an error and of its first causes.
 * @param {unknown} error
 */
function tracebackOf(error) {
    const stacks = [];
    for (let next = error; isError(next) && stacks.length < 5; next = next.cause) {
        // Only V8 begins a stack with the message. A long message must leave room for the calls.
        const [text, stack] = [describe(next), typeof next.stack === "string" ? next.stack : ""];
        const calls = stack.indexOf("\n    at ");
        stacks.push(calls < 0 ? `${text}\n${stack}` : text + stack.slice(calls));
    }
    return whole(stacks.join("\nCaused by: ").slice(0, TRACEBACK_LENGTH));
}
