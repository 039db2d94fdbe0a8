import { later } from "./clock.js";
import { PASSING, read, reason, said } from "./replies.js";
import { onAbort } from "./signals.js";

/**
 * Whether a response that the client does not accept leaves open if the request was done. A proxy may send any status after it has passed the request on.
 * @param {import("./replies.js").Reply} reply
 */
const isUnclear = ({ status }) => status === 502 || status === 504 || !PASSING.has(status);
/** Errors that end a request before it is sent. */
const UNSENT = new Set(["ECONNREFUSED", "ENOTFOUND", "EAI_AGAIN"]);

/**
 * The outcome of one attempt. `isLate` means that no response came in time, or that the server fell silent (`isSilent`).
 * @typedef {{ reply?: import("./replies.js").Reply, problem: string, isLate?: boolean, isSilent?: boolean, mayBeDone: boolean }} Outcome
 */

/**
 * Sends a request once. The request has ended when this returns, so a retry never runs in parallel with it.
 * @param {import("./machines.js").Machine} machine
 * @param {string} path
 * @param {RequestInit} init
 * @param {{ seconds: number, most?: number, signal?: AbortSignal }} limits
 *     `seconds`: the timeout. It grows while large bodies are in flight on a slow link, up to `most`
 * @returns {Promise<Outcome>}
 */
export async function attempt({ address, fetch, pulse }, path, init, { seconds, most = seconds, signal }) {
    signal?.throwIfAborted();
    const controller = new AbortController();
    const stop = () => controller.abort();
    const forget = onAbort(signal, stop);
    let [late, isSilent, isArriving] = ["", false, false];
    const giveUp = (/** @type {string} */ why) => {
        late ||= why;
        stop();
    };
    const bytes = typeof init.body === "string" ? init.body.length : 0;
    const unwatch = pulse.watch(() => ((isSilent = true), giveUp("it has fallen silent")), bytes);
    let given = Math.max(seconds, Math.min(most, seconds + pulse.sendingTime));
    const expire = () => {
        const more = isArriving ? Math.min(seconds, most - given) : 0;
        isArriving = false;
        given += Math.max(more, 0);
        // If this process was blocked, the response may already have arrived. Give the event loop one more turn to deliver it.
        end = more > 0 ? later(more, expire) : later(0.001, () => giveUp(`no answer within ${Math.round(given)} s`));
    };
    let end = later(given, expire);
    try {
        const response = await fetch(address + path, { ...init, signal: controller.signal, redirect: "error" });
        const reply = await read(response, controller.signal, () => ((isArriving = true), pulse.heard()));
        pulse.heard();
        return { reply, problem: said(reply), mayBeDone: isUnclear(reply) };
    } catch (error) {
        signal?.throwIfAborted();
        const problem = late || reason(error);
        return { problem, isLate: late !== "", isSilent, mayBeDone: !UNSENT.has(problem) };
    } finally {
        end();
        unwatch();
        forget();
    }
}
