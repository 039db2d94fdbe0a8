import { isCode, StarlingError } from "./errors.js";
import { checkedText } from "./values.js";

/** @typedef {Record<string, any>} Fields the arguments of a verb, or its reply */

const QUERIES = new Set(["check", "state", "counts", "failed"]);

/** Sends the verbs of one queue. The cluster has their rules: see docs/decisions/jobs.md. */
export class Verbs {
    /**
     * @param {import("./client.js").Client} client
     * @param {string} queue
     */
    constructor({ store, logger }, queue) {
        this.store = store;
        this.logger = logger;
        this.queue = queue;
    }

    /**
     * @param {string} verb
     * @param {Fields} fields `steps` are encoded already
     * @param {(path: string, body: string) => Promise<{ json: any }>} [through] sends the request in a particular session
     * @returns {Promise<Fields>}
     */
    async send(verb, { steps, ...fields } = {}, through) {
        const path = `/v1/queues/${encodeURIComponent(this.queue)}/${verb}`;
        const body = steps ? `{"steps":[${steps.join()}],${encodeFields(fields).slice(1)}` : encodeFields(fields);
        try {
            if (through) return (await through(path, body)).json;
            return (await (QUERIES.has(verb) ? this.store.servers.ask("POST", path, { body }) : this.store.change("POST", path, body))).json;
        } catch (cause) {
            if (!isCode(cause, "not-found")) throw cause;
            throw new StarlingError("unsupported", "this package's queues need servers of 0.4.0 or later: upgrade all servers", { status: 501, cause });
        }
    }

    /**
     * Yields the replies of a verb that goes through a queue page by page.
     * @param {string} verb
     */
    async *pages(verb) {
        let reply = await this.send(verb);
        for (; reply.after !== undefined; reply = await this.send(verb, { after: reply.after })) yield reply;
        yield reply;
    }
}

/**
 * Encodes arguments as plain JSON. Throws for a text that UTF-8 cannot encode.
 * @param {Fields} fields
 */
const encodeFields = (fields) => JSON.stringify(fields, (name, value) => (typeof value === "string" ? checkedText(value, name) : value));
