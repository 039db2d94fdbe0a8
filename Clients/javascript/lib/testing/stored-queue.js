import { encodeTemplate } from "../templates.js";
import { decode, encodeTuple } from "../values.js";

/** @typedef {import("./tuples.js").Entry} Entry */
/** @typedef {Entry & { fields: any[] }} Found */

export const DAY = 86_400;

/** Finds and writes the tuples of one queue in memory. docs/programming/queues.md lists them. In templates, null matches anything. */
export class StoredQueue {
    /**
     * @param {import("./tuples.js").Tuples} tuples
     * @param {string} name
     */
    constructor(tuples, name) {
        this.tuples = tuples;
        this.name = name;
    }

    /** @type {(part: string, ...template: unknown[]) => Found[]} */
    all = (part, ...template) => Array.from(this.tuples.matching(`${this.name} ${part}`, JSON.parse(encodeTemplate(template))), decoded);

    /** @type {(part: string, ...template: unknown[]) => Found | undefined} */
    first = (part, ...template) => this.all(part, ...template)[0];

    /** @type {(part: string, ...template: unknown[]) => number} */
    remove = (part, ...template) => this.all(part, ...template).map((entry) => this.tuples.take(entry)).length;

    /** @type {(part: string, fields: unknown[], times?: { lease?: number, delay?: number, at?: number }) => string} */
    write = (part, fields, times) => this.tuples.write({ space: `${this.name} ${part}`, tuple: JSON.parse(encodeTuple(fields)), ...times }).id;

    /** Returns all jobs, including the running and delayed ones. */
    jobs() {
        return [...this.tuples.entries.values()].filter((entry) => this.#isJob(entry));
    }

    /** @param {Entry} entry */
    #isJob({ space, tuple }) {
        return space === `${this.name} jobs` && tuple[0] === "job" && typeof tuple[1] === "string" && [2, 4].includes(tuple.length);
    }

    /** @param {string | bigint | undefined} tuple an id */
    job(tuple) {
        const entry = this.tuples.entries.get(`${tuple}`);
        if (!entry || !this.#isJob(entry)) return undefined;
        const [, text, priority = "normal", options = {}] = decode(entry.tuple);
        return { entry, tuple: BigInt(entry.id), text, priority, options };
    }

    /**
     * Writes a job that has no `rival`, with its key.
     * @param {string} text
     * @param {Record<string, any>} options
     * @param {{ delay?: number, at?: number }} [times]
     */
    add(text, { priority = "normal", ...options }, times) {
        const id = this.write("jobs", isPlain(priority, options) ? ["job", text] : ["job", text, priority, options], times);
        if (options.unique !== undefined) this.write("control", ["unique", options.unique, BigInt(id)]);
        return id;
    }

    /**
     * Returns the job that has this unique key. Frees a key whose job is gone.
     * @param {string | undefined} key
     */
    rival(key) {
        if (key === undefined) return undefined;
        const job = this.job(this.first("control", "unique", key, null)?.fields[2]);
        if (!job) this.remove("control", "unique", key, null);
        return job;
    }

    /**
     * Removes a job, if it exists, and the tuples that exist only as long as it does.
     * @param {bigint} tuple
     */
    end(tuple) {
        const entry = this.job(tuple)?.entry;
        if (entry?.holder) this.tuples.entries.delete(entry.id);
        else if (entry) this.tuples.take(entry);
        this.remove("running", tuple, null, null, null);
        this.remove("control", "unique", null, tuple);
        this.remove("control", "cancel", tuple);
    }

    /**
     * Returns the id of a job's present tuple. A retried job keeps its id, but gets a new tuple.
     * @param {string} id
     */
    tupleOf(id) {
        const step = BigInt(this.link(id)?.[2] ?? id);
        return BigInt(this.first("control", "retried", step, null)?.fields[2] ?? step);
    }

    /** @param {string} chain */
    link(chain) {
        return this.first("control", "chain", BigInt(chain), null, null, null)?.fields;
    }

    /** @type {(chain: string, step: string | bigint, previous: string | null, next: string | null, lease: number) => void} */
    writeLink = (chain, step, previous, next, lease) => {
        this.remove("control", "chain", BigInt(chain), null, null, null);
        this.write("control", ["chain", BigInt(chain), BigInt(step), previous, next], { lease });
    };

    /**
     * Renews the links that lead to a step.
     * @param {Record<string, any>} options the step's
     * @param {number} lease
     */
    keepLinks(options, lease) {
        const [, , step, previous, next] = (options.id && this.link(options.id)) || [];
        if (step) this.writeLink(options.id, step, previous, next, Math.max(lease, options.keep ?? 0));
        if (previous) new StoredQueue(this.tuples, previous).keepLinks(options, lease);
    }

    /**
     * Returns the queue of a chain's present step, or this one for any other id.
     * @param {string} id
     * @returns {StoredQueue}
     */
    queueOf(id) {
        const name = this.link(id)?.[4];
        const next = name ? new StoredQueue(this.tuples, name) : undefined;
        return next?.link(id) ? next.queueOf(id) : this;
    }

    /** @param {string} tuple */
    addedId(tuple) {
        const step = this.idOf(tuple);
        return `${this.first("control", "chain", null, BigInt(step), null, null)?.fields[1] ?? step}`;
    }

    /** @param {string | bigint} tuple */
    idOf(tuple) {
        return `${this.first("control", "retried", null, BigInt(tuple))?.fields[1] ?? tuple}`;
    }

    /**
     * Returns the number of failed attempts, and the last one's error and traceback.
     * @param {bigint} tuple
     */
    failures(tuple) {
        const [, count = 0, error, traceback] = this.all("errors", `${tuple}`, null, null, null).at(-1)?.fields ?? [];
        return { count, error, traceback: traceback || undefined };
    }
}

/** @type {(entry: Entry) => Found} */
const decoded = (entry) => ({ ...entry, fields: decode(entry.tuple) });

/** @type {(priority: string, options: object) => boolean} */
export const isPlain = (priority, options) => priority === "normal" && !Object.keys(options).length;
