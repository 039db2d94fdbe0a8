import { StarlingError } from "../errors.js";
import { decode } from "../values.js";
import { integer, matches, normal } from "./matching.js";

/** @typedef {{ session: string, sequence: number, ticket?: string }} Holder */
/** @typedef {{ id: string, space: string, tuple: any[], holder?: Holder, since: number, end: number }} Entry hidden while it has a holder, and until `since` */

/** The tuples of a tuplespace in memory, in the order of their ids, and transactions on them. Times are seconds since 1970. */
export class Tuples {
    entries = /** @type {Map<string, Entry>} */ (new Map());
    events = /** @type {{ kind: string, entry: Entry }[]} */ ([]);
    /** The seconds by which this clock is ahead of the real one. */
    ahead = 0;
    #lastId = 0n;

    get now() {
        return Date.now() / 1000 + this.ahead;
    }

    get position() {
        return `${this.events.length}.0`;
    }

    /** @param {Entry} entry */
    shows(entry) {
        return !entry.holder && entry.since <= this.now;
    }

    /**
     * Yields the visible tuples that match.
     * @param {string} space
     * @param {any[]} template
     */
    *matching(space, template) {
        for (const entry of this.entries.values()) if (entry.space === space && this.shows(entry) && matches(template, entry.tuple)) yield entry;
    }

    /**
     * @param {string} space
     * @param {any[]} template
     * @returns {Entry | undefined}
     */
    find(space, template) {
        return this.matching(space, template).next().value ?? undefined;
    }

    /** @param {{ space: string, tuple: any[], lease?: number | null, delay?: number, at?: number }} write */
    write({ space, tuple, lease, delay, at }) {
        const byTime = BigInt(Math.floor(this.now * 1000)) << 16n;
        this.#lastId = byTime > this.#lastId ? byTime : this.#lastId + 1n;
        const since = at ?? (delay ? this.now + delay : 0);
        return this.put("write", { id: `${this.#lastId}`, space, tuple: normal(tuple), since, end: this.now + (lease ?? Infinity) });
    }

    /**
     * Stores a new or changed entry. Entries never change in place, so that a failed transaction can restore them.
     * @param {string} kind of the event
     * @param {Entry} entry
     */
    put(kind, entry) {
        this.entries.set(entry.id, entry);
        this.events.push({ kind, entry });
        return { id: entry.id, position: this.position };
    }

    /**
     * @param {Entry} entry
     * @param {{ holder?: Holder, kind?: string }} how with a holder, the tuple is only hidden
     */
    take(entry, { holder, kind = "take" } = {}) {
        this.put(kind, { ...entry, holder });
        if (!holder) this.entries.delete(entry.id);
        return found(entry);
    }

    expire() {
        for (const entry of this.entries.values()) if (entry.end <= this.now && !entry.holder) this.take(entry, { kind: "expire" });
    }

    /**
     * Runs all steps of an alternative or none. Returns undefined if its guard finds nothing.
     * @param {{ guard?: any, steps: any[] }} alternative
     */
    transact({ guard, steps }) {
        const [variables, results] = [new Map(), /** @type {any[]} */ ([])];
        const looked = guard && Object.values(guard)[0];
        if (looked && !this.find(looked.space, looked.template)) return undefined;
        const [entries, count] = [new Map(this.entries), this.events.length];
        results.push(guard ? this.#step(guard, variables, results) : null);
        for (const step of steps) {
            results.push(this.#step(step, variables, results));
            if ("take-if-any" in step || (results.at(-1) === null) === "absent" in step) continue;
            this.entries = entries;
            this.events.length = count;
            throw new StarlingError("statement-failed", `step ${results.length - 1} failed`, { status: 409 });
        }
        return results;
    }

    /**
     * @param {Record<string, any>} step
     * @param {Map<string, any>} variables
     * @param {any[]} results of the earlier steps
     */
    #step(step, variables, results) {
        const [[kind, body]] = Object.entries(step);
        const fields = (body.tuple ?? body.template).map((/** @type {any} */ field) => known(field, variables, results));
        if (kind === "write") return this.write({ ...body, tuple: fields });
        if (kind === "replace") return this.put("replace", { .../** @type {Entry} */ (this.entries.get(results[body.step].id)), tuple: normal(fields) });
        const entry = this.find(body.space, fields);
        if (!entry) return null;
        for (const [index, field] of fields.entries()) if (field?.bind !== undefined) variables.set(field.bind, entry.tuple[index]);
        return kind === "read" || kind === "absent" ? found(entry) : this.take(entry);
    }
}

/** @param {Entry} entry */
export const found = ({ id, tuple }) => ({ id, tuple });

/**
 * Replaces a reference to an earlier step by its value.
 * @param {any} field
 * @param {Map<string, any>} variables
 * @param {any[]} results
 */
function known(field, variables, results) {
    if (field?.["id-of"] !== undefined) return integer(BigInt(results[field["id-of"]].id));
    if (field?.formal === undefined) return field;
    const value = variables.get(field.formal);
    return field.plus === undefined ? value : integer(BigInt(decode(value)) + BigInt(field.plus));
}
