import { isCode } from "./errors.js";
import { isThere } from "./space.js";
import { decode } from "./values.js";

// Requests that also see held, reserved and delayed tuples.

/** @typedef {import("./store.js").Store} Store */
/** @typedef {{ id: bigint, fields: any[], isHidden: boolean, reservation?: string, seconds: number }} Located `seconds`: until the reservation ends */

/** @param {string} space */
const path = (space) => `/v1/spaces/${encodeURIComponent(space)}`;

/** @type {(json: any) => Located} */
const located = ({ id, tuple, caller, reservation, until = 0 }) => ({ id: BigInt(id), fields: decode(tuple), isHidden: caller !== undefined, reservation, seconds: until });

/**
 * Finds a tuple by its id. Resolves to null if there is none.
 * @param {Store} store
 * @param {string} space
 * @param {bigint} id
 */
export async function locate(store, space, id) {
    try {
        return located((await store.servers.ask("GET", `${path(space)}/tuples/${id}`)).json);
    } catch (error) {
        if (isCode(error, "no-match")) return null;
        throw error;
    }
}

/**
 * Lists up to 1,000 hidden tuples with ids above `after`, the lowest first.
 * @param {Store} store
 * @param {string} space
 * @param {bigint} after
 * @returns {Promise<Located[]>}
 */
export async function listHidden(store, space, after) {
    return (await store.servers.ask("POST", `${path(space)}/hidden`, { body: `{"limit":1000,"after":"${after}"}` })).json.tuples.map(located);
}

/**
 * @param {Store} store
 * @param {string} space
 * @returns {Promise<{ groups: { fields: number, visible: number, reserved: number }[], held: number }>}
 */
export async function countAll(store, space) {
    return (await store.servers.ask("GET", `${path(space)}/counts`)).json;
}

/**
 * Removes a reserved or delayed tuple. Resolves to false if it has appeared meanwhile.
 * @param {Store} store
 * @param {string} reservation
 */
export const complete = (store, reservation) => isThere(store.change("POST", `/v1/reservations/${reservation}/complete`));
