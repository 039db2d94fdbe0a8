import { any, bind, bound, idOf } from "./templates.js";

// A job keeps its id when it is retried, but gets a new tuple. `["retried", job's id, tuple's id]` in `NAME control` links the two. All other records name the
// tuple, as workers of earlier releases expect.

/** @typedef {import("./client.js").Tuplespace} Tuplespace */
/** @typedef {import("./job.js").Spaces} Spaces */

/** Seconds for which a link is kept. */
const KEPT = 366 * 86_400;

/**
 * Returns the id of a job's present tuple.
 * @type {(client: Tuplespace, spaces: Spaces, job: bigint) => Promise<bigint>}
 */
export const tupleOf = async (client, spaces, job) => BigInt((await client.space(spaces.name("control")).read(["retried", job, any(BigInt)]))?.[2] ?? job);

/**
 * Returns the id by which programs know the job of a tuple.
 * @type {(client: Tuplespace, spaces: Spaces, id: bigint) => Promise<bigint>}
 */
export const jobOf = async (client, spaces, id) => BigInt((await client.space(spaces.name("control")).read(["retried", any(BigInt), id]))?.[1] ?? id);

/**
 * Returns the ids of all retried jobs.
 * @param {Tuplespace} client
 * @param {Spaces} spaces
 */
export async function jobsByTuple(client, spaces) {
    const found = /** @type {Map<bigint, bigint>} */ (new Map());
    for (let after = /** @type {bigint | undefined} */ (undefined); ; ) {
        const page = await client.space(spaces.name("control")).readAll(["retried", any(BigInt), any(BigInt)], { after });
        for (const { fields } of page) found.set(BigInt(fields[2]), BigInt(fields[1]));
        if (page.next === undefined) return found;
        after = page.next;
    }
}

/**
 * Returns the job's id, and the transaction that adds it again. A step fails if another job has the same unique key.
 * @param {Tuplespace} client
 * @param {Spaces} spaces
 * @param {bigint} job
 * @returns {Promise<{ first: bigint, again: import("./transactions.js").Alternative }>}
 */
export async function retrying(client, spaces, job) {
    const [id, space] = [await tupleOf(client, spaces, job), spaces.name("control")];
    const first = await jobOf(client, spaces, id);
    const [priority, options, key] = (await client.space(space).read(["options", id, any(String), any(Object), any]))?.slice(2) ?? ["normal", {}, null];
    /** @type {import("./transactions.js").Step[]} */
    const steps = [
        { write: { space: spaces.name("jobs"), tuple: ["job", bound("what"), priority, { id: `${first}`, ...options, first: `${first}` }] } },
        { "take-if-any": { space, template: ["options", id, any, any, any] } },
        { "take-if-any": { space, template: ["retried", first, any(BigInt)] } },
        { write: { space, tuple: ["retried", first, idOf(1)], lease: KEPT } },
    ];
    if (key !== null) steps.push({ absent: { space, template: ["unique", key, any(BigInt)] } }, { write: { space, tuple: ["unique", key, idOf(1)] } });
    return { first, again: { guard: { take: { space: spaces.name("failed"), template: [`${id}`, bind("what", String), any(String)] } }, steps } };
}
