/** An error with a `code` for programs and a `message` for people. docs/programming/http.md lists the codes; this client adds a few. */
export class StarlingError extends Error {
    /**
     * @param {string} code
     * @param {string} message
     * @param {{ status?: number, mayBeDone?: boolean, retryAfter?: number, cause?: unknown }} details
     */
    constructor(code, message, { status, mayBeDone = false, retryAfter, cause } = {}) {
        super(message, cause === undefined ? undefined : { cause });
        this.name = "StarlingError";
        this.code = code;
        /** The HTTP status, if the error came from a server. */
        this.status = status;
        /** Whether the request may have taken effect despite the error. */
        this.mayBeDone = mayBeDone;
        /** The minimum seconds before the next attempt, if the cluster is overloaded. */
        this.retryAfter = retryAfter;
    }
}

/**
 * Whether an error is a `StarlingError` with one of these codes.
 * @param {unknown} error
 * @param {...string} codes
 */
export const isCode = (error, ...codes) => error instanceof StarlingError && codes.includes(error.code);

/**
 * Whether a request has failed because the cluster was away.
 * @param {unknown} error
 */
export const isOutage = (error) => isCode(error, "unreachable", "no-leader", "outcome-unknown");

/**
 * Returns the seconds that an error asks the client to wait, if the cluster is overloaded.
 * @param {unknown} error
 */
export const retryAfterOf = (error) => (error instanceof StarlingError ? error.retryAfter : undefined);

/** Throw this in a job's function to end its retries. The job fails at once, and the worker goes on. */
export class PermanentError extends Error {
    name = "PermanentError";
}

/** Throw this in a job's function to run the job again after so many seconds, without using an attempt. */
export class RetryLater extends Error {
    name = "RetryLater";

    /** @param {number} seconds */
    constructor(seconds) {
        if (!(seconds >= 0 && seconds <= 30 * 86_400)) throw new RangeError(`a job can be put off for 0 seconds to 30 days, not ${seconds}`);
        super(`retry in ${seconds} s`);
        this.seconds = seconds;
    }
}
