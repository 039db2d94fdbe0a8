import { pause } from "./clock.js";
import { isCode } from "./errors.js";
import { complete, listHidden, locate } from "./hidden.js";
import { any } from "./templates.js";

// Deletes one job, or all jobs of a queue.

/** @typedef {import("./client.js").Tuplespace} Tuplespace */
/** @typedef {import("./job.js").Spaces} Spaces */

/**
 * Deletes a waiting, delayed or failed job. Also frees the unique key of a job that no longer exists.
 * @param {Tuplespace} client
 * @param {Spaces} spaces
 * @param {bigint} id
 */
export async function deleteJob(client, spaces, id) {
    const [jobs, control] = [spaces.name("jobs"), spaces.name("control")];
    let isGone = false;
    // A delayed job may become a waiting one meanwhile.
    for (let located; !isGone && (located = await locate(client.store, jobs, id)); ) {
        isGone = located.reservation ? await complete(client.store, located.reservation) : await client.space(jobs).remove(id);
        if (!isGone && !located.reservation) return false;
        if (!isGone) await pause(0.01);
    }
    const key = { "take-if-any": { space: control, template: ["unique", any(String), id] } };
    const options = { "take-if-any": { space: control, template: ["options", id, any, any, any] } };
    const failed = { guard: { take: { space: spaces.name("failed"), template: [`${id}`, any(String), any(String)] } }, steps: [key, options] };
    return (await client.run([...(isGone ? [] : [failed]), { steps: [key] }]))?.alternative === 0;
}

/**
 * Deletes all waiting, delayed and failed jobs, and frees their unique keys. Returns the number of deleted jobs.
 * If another user has delayed a job, this deletes all else, and then throws `not-allowed`.
 * @param {Tuplespace} client
 * @param {Spaces} spaces
 */
export async function clear(client, spaces) {
    const [jobs, control, text] = [spaces.name("jobs"), client.space(spaces.name("control")), any(String)];
    let count = 0;
    let refusal;
    const note = (/** @type {unknown} */ error) => {
        if (!isCode(error, "not-allowed")) throw error;
        refusal = error;
    };
    // Delayed jobs come first, because they become waiting ones.
    for (let page, after = 0n; (page = await listHidden(client.store, jobs, after)).length; after = page[page.length - 1].id) {
        const deleted = await Promise.all(page.map(({ fields, reservation }) => fields[0] === "job" && reservation && complete(client.store, reservation).catch(note)));
        count += deleted.filter(Boolean).length;
    }
    for (const template of [["job", text], ["job", text, text, any(Object)]]) count += await takeAll(client.space(jobs), template);
    count += await takeAll(client.space(spaces.name("failed")), [text, text, text]);
    await takeAll(control, ["options", any, any, any, any]);
    for (let after = /** @type {bigint | undefined} */ (0n); after !== undefined; ) {
        const page = await control.readAll(["unique", text, any(BigInt)], { after });
        await Promise.all(page.map(async (key) => (await locate(client.store, jobs, key.fields[2])) ?? control.remove(key.id)));
        after = page.next;
    }
    if (refusal) throw refusal;
    return count;
}

/**
 * @param {import("./space.js").Space} space
 * @param {unknown[]} template
 */
async function takeAll(space, template) {
    for (let count = 0; ; ) {
        const page = await space.takeAll(template);
        count += page.length;
        if (page.next === undefined) return count;
    }
}
