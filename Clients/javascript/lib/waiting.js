import { countDown, pause } from "./clock.js";
import { outlast } from "./outage.js";
import { encodeSeconds } from "./session.js";
import { unlessAborted } from "./signals.js";
import { any } from "./templates.js";

/** The most seconds between two looks at the state. No tuple announces that a job was deleted. */
const LOOKING = 5;

/**
 * Returns the reply of `state` when a job or its whole chain is done, has failed or is unknown, or when the time is over.
 * @param {import("./client.js").Client} client
 * @param {import("./verbs.js").Verbs} verbs
 * @param {string} id
 * @param {{ timeout?: number, signal?: AbortSignal }} waiting
 */
export async function finalState(client, verbs, id, { timeout = Infinity, signal }) {
    encodeSeconds("timeout", timeout);
    const { servers } = client.store;
    const [left, waiting] = [countDown(servers, timeout), { wait: timeout, signal }];
    for (let woken = ""; ; ) {
        const state = await outlast(servers, waiting, () => unlessAborted(verbs.send("state", { id }), signal));
        const [{ status, queue = verbs.queue, tuple = id }, seconds] = [state, Math.min(left(), LOOKING)];
        if (["done", "failed", "unknown"].includes(status) || !seconds) return state;
        const done = { guard: { read: { space: `${queue} results`, template: [id, any(String)] } } };
        const failed = { guard: { read: { space: `${queue} failed`, template: [tuple, any(String), any(String)] } } };
        // A stray record with the job's id would end each wait at once.
        if (tuple === woken) await pause(seconds, signal);
        else if (await outlast(servers, waiting, () => client.run([done, failed], { timeout: seconds, signal }))) woken = tuple;
    }
}
