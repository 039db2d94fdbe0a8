import { pause } from "./clock.js";

/** Seconds until the first report, so that short work sends none, and between two reports. */
const FIRST = 1;
const INTERVAL = 20;

/**
 * Tells admins of a worker until the work has ended.
 * @param {import("./verbs.js").Verbs} verbs
 * @param {string} worker
 * @param {AbortSignal} ended
 */
export async function keepReporting(verbs, worker, ended) {
    const goesOn = (/** @type {number} */ seconds) => pause(seconds, ended, { mayEnd: true }).then(() => true, () => false);
    // A report that fails only leaves the worker off the page.
    const report = (leave = false) => verbs.send("report", { worker, leave }).catch(() => {});
    if (!(await goesOn(FIRST))) return;
    do await report();
    while (await goesOn(INTERVAL));
    await report(true);
}
