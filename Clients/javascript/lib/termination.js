import { isNode } from "./addresses.js";
import { later } from "./clock.js";

// Passes SIGTERM on to the workers of this process. Each thread has its own copy of this module, and only the main thread gets signals.

/** @typedef {import("./work.js").Work} Work */
/** @typedef {"stop" | "expectKill"} Order a method of `Work` */

/** Seconds that a program has to clean up after its last work has returned. An orphaned child of `node:cluster` has as long for its jobs. */
const CLEANING = 10;

/** This thread's workers, and the ids of its child threads that have workers. */
const working = /** @type {Set<Work | number>} */ (new Set());
/** The ids of the living threads that this one has started. */
const children = /** @type {Set<number>} */ (new Set());
/** What SIGTERM has meant for the workers. It also applies to later ones. */
let order = /** @type {Order | undefined} */ (undefined);
let isOrphan = false;
/** @type {Promise<{ threadId: number, clusterChild?: import("node:cluster").Worker }> | undefined} */
let finding;
const channel = isNode ? joinThreads() : undefined;

/**
 * Runs a worker, and stops it when the program gets SIGTERM. The signal takes its usual effect if the program has not ended some seconds after its last
 * worker, or if it then starts more work. A second signal ends it at once.
 * @template Result
 * @param {Work} work
 * @param {() => Promise<Result>} run
 * @returns {Promise<Result>}
 */
export async function untilTerminated(work, run) {
    if (!isNode) return await run();
    if (order === "stop" && !working.size) process.exit(128 + 15);
    if (order) work[order]();
    try {
        await add(work);
        return await run();
    } finally {
        await remove(work);
    }
}

/** @param {Work | number} member */
async function add(member) {
    const isFirst = !working.size;
    working.add(member);
    if (!isFirst) return;
    // This listener must come first. Otherwise Node would remove a `once` listener of the program before `handleSignal` can see it.
    if (order !== "stop") process.prependOnceListener("SIGTERM", handleSignal);
    const { threadId, clusterChild } = await (finding ??= findPlace());
    clusterChild?.on("disconnect", handleDisconnect);
    if (threadId) channel?.postMessage({ threadId, isWorking: true });
}

/** @param {Work | number} member */
async function remove(member) {
    if (!working.delete(member) || working.size) return;
    process.removeListener("SIGTERM", handleSignal);
    if (isOrphan) process.exit(0);
    const { threadId, clusterChild } = await (finding ??= findPlace());
    clusterChild?.removeListener("disconnect", handleDisconnect);
    if (threadId) channel?.postMessage({ threadId, isWorking: false });
    else if (order === "stop") later(CLEANING, () => process.kill(process.pid, "SIGTERM"), { mayEnd: true });
}

async function findPlace() {
    const { threadId } = await import("node:worker_threads");
    return { threadId, clusterChild: !threadId && process.send ? (await import("node:cluster")).default.worker : undefined };
}

function handleSignal() {
    // Node has removed this listener, so a second signal has its usual effect. Any remaining listener is the program's own. That program may still need its
    // workers, so it decides when they stop.
    give(process.listenerCount("SIGTERM") > 0 ? "expectKill" : "stop");
}

/**
 * Delays the exit with which Node ends a child of `node:cluster` at once when its primary is gone.
 * @this {import("node:cluster").Worker}
 */
function handleDisconnect() {
    if (this.exitedAfterDisconnect) return;
    this.exitedAfterDisconnect = isOrphan = true;
    give("stop");
    later(CLEANING, () => process.exit(0));
}

/** @param {Order} next */
function give(next) {
    if (order !== "stop") order = next;
    for (const member of working) {
        if (typeof member === "number") channel?.postMessage({ threadId: member, order });
        else member[order]();
    }
}

/** Returns the channel on which threads tell their parent whether they have workers, and get its orders. It does not keep Node running. */
function joinThreads() {
    if (!globalThis.BroadcastChannel?.prototype.unref) return undefined;
    process.on("worker", (thread) => {
        const { threadId } = thread;
        children.add(threadId);
        // A thread that is terminated sends no last message.
        thread.once("exit", () => children.delete(threadId) && remove(threadId));
    });
    const joined = new BroadcastChannel("starling workers");
    joined.onmessage = async ({ data }) => {
        if (data.order) {
            if (data.threadId === (await finding)?.threadId) give(data.order);
        } else if (!data.isWorking) remove(data.threadId);
        else if (children.has(data.threadId)) {
            add(data.threadId);
            if (order) give(order);
        }
    };
    joined.unref();
    return joined;
}
