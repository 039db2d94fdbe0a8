import { StarlingError } from "./errors.js";
import { withJSON } from "./job.js";
import { Space } from "./space.js";
import { any } from "./templates.js";
import { whole } from "./values.js";

// Describes the failures of jobs, for the cluster, the log and the program.

/** The characters that are stored of an error, and of its traceback. */
const ERROR_LENGTH = 1000;
const TRACEBACK_LENGTH = 8000;

/** @typedef {{ queue: string, id: bigint, job: string, headers: Record<string, string>, attempt: number, error: unknown, retryIn: number | null }} JobFailure */

export const cancellation = () => new StarlingError("job-cancelled", "it was cancelled");

/**
 * Tells of what a take has done instead of beginning a job.
 * @param {import("./verbs.js").Verbs} verbs
 * @param {import("./verbs.js").Fields} notice
 * @param {(failure: JobFailure) => unknown} report gets a death that has used an attempt
 */
export async function tellNotice({ logger, queue }, { kind, schedule, error, id, job, headers, attempt, cancelled, retry_in: retryIn = null }, report) {
    if (kind === "skipped") logger.warn(`starling: schedule "${schedule}" of queue "${queue}" skips a run, because the previous one has not ended`);
    if (kind === "postponed") logger.error(`starling: schedule "${schedule}" of queue "${queue}" is postponed: ${error}`);
    if (kind !== "died") return;
    if (attempt) await report(withJSON({ queue, id: BigInt(id), job, headers, attempt, error: cancelled ? cancellation() : error, retryIn }));
    if (!attempt || retryIn !== null) logger.warn(`starling: job ${id} of queue "${queue}" runs again, because its worker died`);
}

/**
 * Gives the failure of a chain's later step the id that `add` has returned. It reads the same link as the verb `failed`, so both keep the step's id if there
 * is none, as with servers of 0.4.0.
 * @param {import("./verbs.js").Verbs} verbs
 * @param {JobFailure} failure
 * @returns {Promise<JobFailure>}
 */
export async function withAddedId({ store, queue }, failure) {
    const link = await new Space(store, `${queue} control`).read(["chain", any(BigInt), failure.id, any, any]).catch(() => null);
    return link ? withJSON({ ...failure, id: link[1] }) : failure;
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
export function tracebackOf(error) {
    const stacks = [];
    for (let next = error; isError(next) && stacks.length < 5; next = next.cause) {
        // Only V8 begins a stack with the message. A long message must leave room for the calls.
        const [text, stack] = [describe(next), typeof next.stack === "string" ? next.stack : ""];
        const calls = stack.indexOf("\n    at ");
        stacks.push(calls < 0 ? `${text}\n${stack}` : text + stack.slice(calls));
    }
    return whole(stacks.join("\nCaused by: ").slice(0, TRACEBACK_LENGTH));
}
