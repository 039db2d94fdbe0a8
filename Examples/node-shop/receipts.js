import { PermanentError } from "starling";

/**
 * Adds the job that sends a receipt. Returns its id as a string, which JSON can hold.
 * @param {import("starling").Queue} queue
 * @param {{ address: string, item: string }} order
 */
export async function addReceipt(queue, order) {
    return String(await queue.add(JSON.stringify(order), { attempts: 3, backoff: [1, 60], limit: 30 }));
}

/**
 * Returns the function for `work`. If the mail server is away, `sendMail` throws, and the job is retried.
 * @param {(address: string, text: string) => unknown} sendMail
 */
export const receiptSender = (sendMail) => async (/** @type {string} */ job) => {
    const { address, item } = JSON.parse(job);
    if (!address.includes("@")) throw new PermanentError(`"${address}" is not an address`);
    await sendMail(address, `Thank you for buying ${item}.`);
};
