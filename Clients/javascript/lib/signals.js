/** @type {WeakMap<AbortSignal, Set<() => void>>} */
const waiting = new WeakMap();

/**
 * Calls back when a signal is aborted. It adds only one listener to each signal, because a signal may end thousands of requests, and Node warns of more than
 * ten.
 * @param {AbortSignal | undefined} signal
 * @param {() => void} callback
 * @returns {() => void} a function that removes the callback
 */
export function onAbort(signal, callback) {
    if (!signal) return () => {};
    let callbacks = waiting.get(signal);
    if (!callbacks) {
        const all = (callbacks = new Set());
        waiting.set(signal, all);
        signal.addEventListener("abort", () => all.forEach((each) => each()), { once: true });
    }
    callbacks.add(callback);
    return () => callbacks?.delete(callback);
}

/**
 * Yields a response's text, piece by piece. `fetch` has the signal, too, but Node 20 loses it in garbage collection, and would keep reading forever.
 * @param {ReadableStream<Uint8Array>} body
 * @param {AbortSignal} signal
 */
export async function* texts(body, signal) {
    signal.throwIfAborted();
    const [reader, decoder] = [body.getReader(), new TextDecoder()];
    const stop = () => reader.cancel().catch(() => {});
    const forget = onAbort(signal, stop);
    try {
        for (let piece = await reader.read(); !piece.done; piece = await reader.read()) yield decoder.decode(piece.value, { stream: true });
        signal.throwIfAborted();
    } finally {
        forget();
        stop();
    }
}

/**
 * Waits for a promise, but rejects with the signal's reason if that is aborted first. The promise's work continues.
 * @template Result
 * @param {Promise<Result>} promise
 * @param {AbortSignal} [signal]
 * @returns {Promise<Result>}
 */
export function unlessAborted(promise, signal) {
    return new Promise((resolve, reject) => {
        const forget = onAbort(signal, () => reject(signal?.reason));
        promise.then(resolve, reject).finally(forget);
        if (signal?.aborted) reject(signal.reason);
    });
}
