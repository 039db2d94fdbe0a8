import { isNode } from "./addresses.js";
import { BROWSER, NODE } from "./thread-source.js";

/** @typedef {import("./thread-code.js").Order} Order */
/** @typedef {{ post: (order: Order) => void, stop: () => void }} Thread */

/**
 * Starts the thread: a worker thread of Node, or a Web Worker.
 * @param {(news: { id: number, state: Float64Array }) => void} hear called when a lease was renewed or is gone
 * @param {() => void} fail called if there is no thread, because the page or process forbids it
 * @returns {Promise<Thread | undefined>}
 */
export async function startThread(hear, fail) {
    try {
        return isNode ? await startInNode(hear, fail) : startInBrowser(hear, fail);
    } catch {
        fail();
        return undefined;
    }
}

/**
 * @param {(news: { id: number, state: Float64Array }) => void} hear
 * @param {() => void} fail
 */
async function startInNode(hear, fail) {
    const { Worker } = await import("node:worker_threads");
    // The process's flags, such as `--input-type=module`, must not apply to this source.
    const worker = new Worker(NODE, { eval: true, execArgv: [], name: "starling" });
    worker.on("message", hear).on("exit", fail);
    worker.on("error", (error) => process.emitWarning(`starling: the thread for heartbeats has failed, so long computations lose their jobs and locks: ${error}`));
    worker.unref(); // The thread must not keep Node running.
    return { post: (/** @type {Order} */ order) => worker.postMessage(order), stop: () => void worker.terminate() };
}

/**
 * @param {(news: { id: number, state: Float64Array }) => void} hear
 * @param {() => void} fail
 */
function startInBrowser(hear, fail) {
    const address = URL.createObjectURL(new Blob([BROWSER], { type: "text/javascript" }));
    const worker = new Worker(address, { name: "starling" });
    worker.onmessage = ({ data }) => hear(data);
    worker.onerror = fail;
    return { post: (/** @type {Order} */ order) => worker.postMessage(order), stop: () => worker.terminate() };
}
