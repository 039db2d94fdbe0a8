/**
 * Capped exponential back-off with jitter, for the attempts of one request. It must be self-contained, because `script/thread-source` copies it to a thread.
 * @returns {(retryAfter?: number, servers?: number) => number} the seconds to wait after a failed attempt.
 *     `retryAfter`: the minimum, if the cluster is overloaded. `servers`: otherwise each of them is tried at once, and the pause doubles after each round
 */
export function backoff() {
    // Seconds. Pauses stay short while an election usually lasts. The longest one bounds how late a client notices that an overload has ended.
    const [first, firstAfterOverload, duringElection, longest] = [0.02, 0.2, 0.5, 1.6];
    const began = performance.now();
    let [failures, overloads] = [0, 0];
    return (retryAfter, servers = 1) => {
        if (retryAfter !== undefined) {
            // All servers share one leader, so every refusal doubles the pause.
            const half = Math.min(firstAfterOverload * 2 ** overloads++, longest) / 2;
            return Math.max(retryAfter, half) + Math.random() * half;
        }
        const rounds = Math.floor(++failures / servers);
        const limit = Math.min(Math.max(duringElection, (performance.now() - began) / 10_000), longest);
        return rounds && (Math.min(first * 2 ** rounds, limit) * (1 + Math.random())) / 2;
    };
}

/**
 * Returns the seconds that a response asks the client to wait because of overload, or undefined if another server or the next leader may answer at once. It
 * must be self-contained, because `script/thread-source` copies it to a thread.
 * @param {number} status
 * @param {string | null} header `Retry-After`
 * @param {{ code?: string, error?: string } | undefined} json
 * @returns {number | undefined}
 */
export function waitFor(status, header, json) {
    if (status !== 429 && status !== 503) return undefined;
    // Servers send `Retry-After` with these, too.
    if (json?.code === "no-leader" || String(json?.error).startsWith("this server is stopping")) return undefined;
    const seconds = Number(header);
    if (seconds > 0) return seconds;
    if (status === 429) return 1;
    // A proxy answers 503 without a code if its server is gone.
    return json?.code ? 0 : undefined;
}
