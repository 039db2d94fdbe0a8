/** What went wrong: `code` is for programs, `message` for people. The codes are those of docs/programming/http.md, and a few of this client. */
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
        /** The HTTP status, if a server said this. */
        this.status = status;
        /** Whether what was asked for may have been done all the same. */
        this.mayBeDone = mayBeDone;
        /** The minimum seconds before the next attempt, if the cluster is overloaded. */
        this.retryAfter = retryAfter;
    }
}

/**
 * Whether an error is the server's of this code.
 * @param {unknown} error
 * @param {...string} codes
 */
export const isCode = (error, ...codes) => error instanceof StarlingError && codes.includes(error.code);

/**
 * The seconds that an error asks us to wait, if the cluster is overloaded.
 * @param {unknown} error
 */
export const retryAfterOf = (error) => (error instanceof StarlingError ? error.retryAfter : undefined);
