import { StarlingError } from "./errors.js";
import { decodeResults, encodeStep } from "./transactions.js";

/** The limits of one transaction, which may have 1,000 steps and 1 MiB. */
const MOST_TUPLES = 1000;
const MOST_BYTES = 900_000;

/** @typedef {{ lease?: number, delay?: number, at?: Date | number, signal?: AbortSignal }} Options */

/**
 * Writes many tuples in order, with few requests.
 * @param {import("./store.js").Store} store
 * @param {string} space
 * @param {readonly (readonly unknown[])[]} tuples
 * @param {Options} options
 * @returns {Promise<{ id: bigint, position: string }[]>}
 */
export async function writeAll(store, space, tuples, { signal, ...when } = {}) {
    if (!Array.isArray(tuples)) throw new StarlingError("malformed", `writeAll takes an array of tuples, not ${typeof tuples}`);
    // Encode all tuples first, so that an invalid one is reported before any is written.
    const steps = Array.from(tuples, (tuple, index) => {
        try {
            return encodeStep({ write: { space, tuple, ...when } });
        } catch (error) {
            throw error instanceof StarlingError ? new StarlingError(error.code, `tuple ${index}: ${error.message}`) : error;
        }
    });
    const written = [];
    for (const piece of pieces(steps)) {
        const { json } = await store.change("POST", "/v1/statements", `{"alternatives":[{"steps":[${piece.join()}]}]}`, { signal });
        written.push(...decodeResults(json).results.slice(1));
    }
    return written;
}

/**
 * Splits steps or jobs into batches of at most `MOST_TUPLES` and `MOST_BYTES`. A larger one gets its own batch.
 * @param {readonly string[]} texts
 * @param {(text: string) => string} encoded returns the form whose size counts
 */
export function* pieces(texts, encoded = (text) => text) {
    const encoder = new TextEncoder();
    let [piece, size] = [/** @type {string[]} */ ([]), 0];
    for (const text of texts) {
        const length = encoder.encode(encoded(text)).length;
        if (piece.length === MOST_TUPLES || (piece.length && size + length > MOST_BYTES)) {
            yield piece;
            [piece, size] = [[], 0];
        }
        piece.push(text);
        size += length;
    }
    if (piece.length) yield piece;
}
