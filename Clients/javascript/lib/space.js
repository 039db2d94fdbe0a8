import { writeAll } from "./bulk.js";
import { isCode, StarlingError } from "./errors.js";
import { Events } from "./events.js";
import { Held } from "./held.js";
import { now, pause, since } from "./clock.js";
import { checkOptions } from "./options.js";
import { encodePage, page } from "./pages.js";
import { encodeSeconds } from "./session.js";
import { converted, encodeTemplate, equalTo } from "./templates.js";
import { decode, encodeText, encodeTuple } from "./values.js";

/** @typedef {import("./store.js").Store} Store */
/** @typedef {readonly unknown[]} Template */
/** @typedef {{ signal?: AbortSignal, timeout?: number, consistency?: string }} Options */

/** The options of all methods. Programs may pass one object to several of them. */
const OPTIONS = ["timeout", "signal", "consistency", "lease", "key", "limit", "order", "after", "delay", "at", "from"];

/** A named collection of tuples. index.d.ts documents its methods. */
export class Space {
    #store;
    #path;

    /**
     * @param {Store} store
     * @param {string} name
     */
    constructor(store, name) {
        if (typeof name !== "string" || !name) throw new StarlingError("invalid-space", "a space needs a name, as in client.space(\"jobs\")");
        encodeText(name, "the space's name");
        this.#store = store;
        this.name = name;
        this.#path = `/v1/spaces/${encodeURIComponent(name)}`;
    }

    // MARK: Changing

    /** @param {...unknown} fields */
    async write(...fields) {
        const { json } = await this.#store.change("POST", `${this.#path}/tuples`, `{"tuple":${encodeTuple(fields)}}`);
        return written(json);
    }

    /**
     * @param {readonly unknown[]} fields
     * @param {{ lease?: number, key?: string, signal?: AbortSignal }} options
     */
    async writeTuple(fields, { lease, key, signal, ...others } = {}) {
        checkOptions("writeTuple", others, ["lease", "key", "signal", "timeout"]);
        const body = `{"tuple":${encodeTuple(fields)}${encodeSeconds("lease", lease)}}`;
        return written((await this.#store.change("POST", `${this.#path}/tuples`, body, { key, signal })).json);
    }

    /**
     * @param {readonly (readonly unknown[])[]} tuples
     * @param {import("./bulk.js").Options} [options]
     */
    async writeAll(tuples, options) {
        checkOptions("writeAll", options, OPTIONS);
        return await writeAll(this.#store, this.name, tuples, options);
    }

    /**
     * @param {readonly unknown[]} fields
     * @param {Template} template
     * @param {{ lease?: number, signal?: AbortSignal }} options
     */
    async writeIfAbsent(fields, template, { lease, signal, ...others } = {}) {
        checkOptions("writeIfAbsent", others, OPTIONS);
        const absent = `{"absent":{"space":${this.#name},"template":${encodeTemplate(template)}}}`;
        const write = `{"write":{"space":${this.#name},"tuple":${encodeTuple(fields)}${encodeSeconds("lease", lease)}}}`;
        try {
            const { json } = await this.#run(`{"alternatives":[{"steps":[${absent},${write}]}]}`, signal);
            return written(json.results.at(-1));
        } catch (error) {
            if (isCode(error, "statement-failed")) return null;
            throw error;
        }
    }

    /**
     * @param {readonly unknown[]} fields
     * @param {Template} template
     * @param {{ signal?: AbortSignal }} options
     */
    async put(fields, template, { signal, ...others } = {}) {
        checkOptions("put", others, OPTIONS);
        const tuple = encodeTuple(fields);
        const read = `{"read":{"space":${this.#name},"template":${encodeTemplate(template)}}}`;
        const write = `{"write":{"space":${this.#name},"tuple":${tuple}}}`;
        const alternatives = `[{"guard":${read},"steps":[{"replace":{"step":0,"tuple":${tuple}}}]},{"steps":[${write}]}]`;
        return written((await this.#run(`{"alternatives":${alternatives}}`, signal)).json.results.at(-1));
    }

    /**
     * @param {bigint} id
     * @param {number} lease
     */
    async renew(id, lease) {
        return await isThere(this.#store.change("POST", `${this.#path}/tuples/${id}/renew`, `{${encodeSeconds("lease", lease).slice(1)}}`));
    }

    /**
     * @param {bigint} id
     * @param {...unknown} fields
     */
    async replace(id, ...fields) {
        return await isThere(this.#store.change("PUT", `${this.#path}/tuples/${id}`, `{"tuple":${encodeTuple(fields)}}`));
    }

    /** @param {bigint} id */
    async remove(id) {
        return (await this.takeById(id)) !== null;
    }

    /**
     * @param {bigint} id
     * @returns {Promise<any[] | null>} the tuple's fields, or null if it does not exist or is held
     */
    async takeById(id) {
        try {
            return decode((await this.#store.change("DELETE", `${this.#path}/tuples/${id}`)).json.tuple);
        } catch (error) {
            if (isCode(error, "no-match")) return null;
            throw error;
        }
    }

    /**
     * @param {Template} template
     * @param {(fields: any) => readonly any[]} change
     * @param {Options} [options]
     */
    async update(template, change, options) {
        for (let attempt = 1; ; attempt++) {
            const found = await this.#find(template, options);
            if (!found) return null;
            const fields = change(converted(template, found));
            const read = `{"read":{"space":${this.#name},"template":${encodeTemplate(equalTo(found))}}}`;
            const replace = `{"replace":{"step":0,"tuple":${encodeTuple(fields)}}}`;
            const began = now();
            if (await isThere(this.#run(`{"alternatives":[{"guard":${read},"steps":[${replace}]}]}`, options?.signal))) return fields;
            await spread(attempt, began, options?.signal);
        }
    }

    /**
     * @param {Template} template
     * @param {{ name: string }} other
     * @param {Options} [options]
     * @returns {Promise<any>}
     */
    async move(template, other, options) {
        for (let attempt = 1; ; attempt++) {
            const found = await this.#find(template, options);
            if (!found) return null;
            const take = `{"take":{"space":${this.#name},"template":${encodeTemplate(equalTo(found))}}}`;
            const write = `{"write":{"space":${JSON.stringify(other.name)},"tuple":${encodeTuple(found)}}}`;
            const began = now();
            if (await isThere(this.#run(`{"alternatives":[{"guard":${take},"steps":[${write}]}]}`, options?.signal))) return converted(template, found);
            await spread(attempt, began, options?.signal);
        }
    }

    // MARK: Finding

    /**
     * @param {Template} template
     * @param {Options} [options]
     */
    async read(template, options) {
        const found = await this.#find(template, options);
        return found && converted(template, found);
    }

    /**
     * @param {Template} template
     * @param {Options} options
     */
    async #find(template, { timeout = 0, consistency, signal, ...others } = {}) {
        checkOptions("read", others, OPTIONS);
        const start = `{"template":${encodeTemplate(template)}`;
        encodeSeconds("timeout", timeout);
        const reply = await this.#store.read(`${this.#path}/read`, (seconds) => `${start},"timeout":${seconds}}`, { wait: timeout, consistency, signal });
        return reply && decode(reply.json.tuple);
    }

    /**
     * @param {Template} template
     * @param {{ consistency?: string, signal?: AbortSignal }} [options]
     * @returns {Promise<number>}
     */
    async count(template, options = {}) {
        checkOptions("count", options, OPTIONS);
        const body = `{"template":${encodeTemplate(template)}}`;
        const reply = await this.#store.read(`${this.#path}/count`, () => body, options);
        return reply?.json.count;
    }

    /**
     * @param {Template} template
     * @param {{ limit?: number, order?: string, after?: bigint, consistency?: string, signal?: AbortSignal }} options
     */
    async readAll(template, { limit, order, after, ...options } = {}) {
        checkOptions("readAll", options, OPTIONS);
        const body = encodePage(template, limit, order, after);
        return page(template, /** @type {import("./servers.js").Reply} */ (await this.#store.read(`${this.#path}/read-all`, () => body, options)));
    }

    /**
     * @param {Template} template
     * @param {{ limit?: number, order?: string, after?: bigint, key?: string, signal?: AbortSignal }} options
     */
    async takeAll(template, { limit, order, after, ...options } = {}) {
        checkOptions("takeAll", options, OPTIONS);
        const body = encodePage(template, limit, order, after);
        return page(template, await this.#store.change("POST", `${this.#path}/take-all`, body, options));
    }

    /**
     * @param {Template} template
     * @param {Options | ((fields: any[], held: Held) => unknown)} [options]
     * @param {(fields: any[], held: Held) => unknown} [work]
     * @returns {Promise<any>}
     */
    async take(template, options, work) {
        if (typeof options === "function") return await this.take(template, undefined, options);
        const held = await this.hold(template, options);
        if (!held) return null;
        let result;
        try {
            result = work ? await work(held.fields, held) : held.fields;
        } catch (error) {
            // If this fails, too, the tuple returns when the session ends.
            await held.release().catch(() => {});
            throw error;
        }
        // The function may have caught the refusal. An acknowledgement would drop the tuple without its results.
        await (held.wasRefused ? held.release() : held.acknowledge());
        return result;
    }

    /**
     * @param {Template} template
     * @param {Options} options
     */
    async hold(template, { timeout = 0, signal, ...others } = {}) {
        checkOptions("take", others, OPTIONS);
        const body = `{"template":${encodeTemplate(template)}${encodeSeconds("timeout", timeout)}}`;
        const hold = await this.#store.hold(`${this.#path}/take`, body, { wait: timeout, signal });
        if (!hold) return null;
        try {
            const { id, tuple } = hold.reply.json;
            const fields = decode(tuple);
            return new Held(this.#store, hold, this.#path, { id, tuple: fields }, converted(template, fields));
        } catch (error) {
            this.#store.discard(hold.session, hold.sequence);
            throw error;
        }
    }

    /**
     * @param {Template} template
     * @param {{ from?: string, signal?: AbortSignal }} [options]
     */
    events(template, options) {
        checkOptions("events", options, [...OPTIONS, "beginning", "silence"]);
        return new Events(this.#store.servers, this.#path, template, options);
    }

    get #name() {
        return JSON.stringify(this.name);
    }

    /**
     * @param {string} body
     * @param {AbortSignal} [signal]
     */
    #run(body, signal) {
        return this.#store.change("POST", "/v1/statements", body, { signal });
    }
}

/** @param {{ id: string, position: string }} json */
const written = ({ id, position }) => ({ id: BigInt(id), position });

/**
 * Backs off before another attempt, because only one of several concurrent changes of a tuple succeeds.
 * @param {number} attempt from 1
 * @param {import("./clock.js").Moment} began the send time of the last attempt
 * @param {AbortSignal} [signal]
 */
const spread = (attempt, began, signal) => pause(Math.random() * Math.min(2 ** attempt, 16) * since(began), signal);

/**
 * Resolves to false if the change found no tuple, and otherwise to true.
 * @param {Promise<unknown>} change
 */
export async function isThere(change) {
    try {
        await change;
        return true;
    } catch (error) {
        if (isCode(error, "no-match")) return false;
        throw error;
    }
}
