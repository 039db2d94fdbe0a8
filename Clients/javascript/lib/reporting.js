import { pause } from "./clock.js";

/** Seconds until the first report, so that short work sends none; the seconds between two reports; and the lease of a report. */
const FIRST = 1;
const INTERVAL = 20;
const LEASE = 60;

/**
 * Tells admins of a worker, by `["worker", name]` in `NAME control`, until the work has ended. Jobs do not depend on this tuple.
 * @param {import("./client.js").Tuplespace} client
 * @param {string} space
 * @param {string} name
 * @param {AbortSignal} ended
 */
export async function keepReporting(client, space, name, ended) {
    const goesOn = (/** @type {number} */ seconds) => pause(seconds, ended, { mayEnd: true }).then(() => true, () => false);
    // A report that fails only leaves the worker off the page.
    const report = (/** @type {import("./transactions.js").Step[]} */ ...steps) =>
        client.run([{ steps: [{ "take-if-any": { space, template: ["worker", name] } }, ...steps] }]).catch(() => {});
    if (!(await goesOn(FIRST))) return;
    do await report({ write: { space, tuple: ["worker", name], lease: LEASE } });
    while (await goesOn(INTERVAL));
    await report();
}
