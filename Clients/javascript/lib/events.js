import { backoff, waitFor } from "./backoff.js";
import { later, now, pause, since } from "./clock.js";
import { isOutage, retryAfterOf, StarlingError } from "./errors.js";
import { outlast } from "./outage.js";
import { PASSING } from "./replies.js";
import { onAbort } from "./signals.js";
import { converted, encodeTemplate } from "./templates.js";
import { decode } from "./values.js";

/** Seconds of silence after which the next server is tried. A stream begins with a comment, and has a heartbeat every 15 seconds. */
const BEGINNING = 5;
const SILENCE = 20;
/** After this many streams in a row that never began, the client assumes that a proxy buffers them. */
const MOST_HELD_BACK = 3;
/** Seconds that a stream must work before its next failure counts as the first one. */
const STEADY = 2;

/** The changes of matching tuples, in order, without gaps or duplicates, even if servers fail. Another process can resume at `position`. */
export class Events {
    #servers;
    #path;
    #template;
    #signal;
    #beginning;
    #silence;
    /** The number of streams in a row that never began. */
    #heldBack = 0;

    /**
     * @param {import("./servers.js").Servers} servers
     * @param {string} path of the space
     * @param {readonly unknown[]} template
     * @param {{ from?: string, signal?: AbortSignal, beginning?: number, silence?: number }} options
     *     `beginning`: the timeout for the start of the stream; `silence`: the timeout between its pieces
     */
    constructor(servers, path, template, { from, signal, beginning = BEGINNING, silence = SILENCE } = {}) {
        this.#beginning = beginning;
        this.#silence = silence;
        this.#servers = servers;
        this.#path = path;
        this.#template = template;
        this.#signal = signal;
        /** The position up to which all events were delivered. */
        this.position = from;
    }

    /** Fixes the starting position if none was given, so that no later event is missed. */
    async start() {
        // Any read returns the current position. This one is cheap, because it needs only an index.
        this.position ??= (await this.#servers.ask("POST", `${this.#path}/count`, { body: '{"template":[{"symbol":"starling"}]}', signal: this.#signal })).position;
    }

    /** @returns {AsyncGenerator<any>} */
    async *[Symbol.asyncIterator]() {
        await outlast(this.#servers, { wait: Infinity, signal: this.#signal }, () => this.start());
        for (let next = backoff(); ; ) {
            const machine = await this.#servers.machines.choose();
            const began = now();
            let [hasBegun, retryAfter] = [false, /** @type {number | undefined} */ (undefined)];
            const connection = new AbortController();
            const stop = () => connection.abort();
            this.#signal?.throwIfAborted();
            const forget = onAbort(this.#signal, stop);
            try {
                for await (const { id, event, data } of this.#messages(machine, connection)) {
                    hasBegun = true;
                    if (event === "error") {
                        // The server is stopping or cut off, or this client was too slow. If events are lost, the next server responds with 410.
                        if (["busy", "no-leader", "position-gone"].includes(data.code)) {
                            this.#servers.machines.leave(machine);
                            if (data.code === "busy") retryAfter = waitFor(503, null, data);
                            break;
                        }
                        throw new StarlingError(data.code, data.error);
                    }
                    if (id) this.position = id;
                    if (event) yield { kind: event, id: BigInt(data.id), fields: converted(this.#template, decode(data.tuple)), position: id, caller: data.caller };
                }
            } catch (error) {
                this.#signal?.throwIfAborted();
                // Retry if the connection broke, or if another server may accept the subscription.
                if (error instanceof StarlingError && !isOutage(error) && !PASSING.has(error.status ?? 0)) throw error;
                retryAfter = retryAfterOf(error);
            } finally {
                forget();
                stop();
            }
            // The pauses keep growing if servers accept the subscription and end it at once.
            if (hasBegun && since(began) >= STEADY) next = backoff();
            await pause(next(retryAfter, this.#servers.machines.all.length), this.#signal);
        }
    }

    /**
     * @param {import("./machines.js").Machine} machine
     * @param {AbortController} connection
     */
    async *#messages(machine, connection) {
        const query = `template=${encodeURIComponent(encodeTemplate(this.#template))}&from=${this.position}`;
        const giveUp = () => connection.abort();
        let stop = later(this.#beginning, () => {
            this.#heldBack++;
            giveUp();
        });
        try {
            let text = "";
            for await (const piece of this.#servers.stream(machine, `${this.#path}/events?${query}`, connection)) {
                this.#heldBack = 0;
                stop();
                stop = later(this.#silence, giveUp);
                const blocks = (text + piece).split("\n\n");
                text = blocks.pop() ?? "";
                yield* blocks.map(message);
            }
        } catch (error) {
            if (this.#heldBack < MOST_HELD_BACK) throw error;
            throw new StarlingError("unexpected", "no events come through: a proxy must not buffer the responses below /v1 (nginx: proxy_buffering off)", { cause: error });
        } finally {
            stop();
        }
    }
}

/**
 * Parses a server-sent event. A heartbeat has only an id.
 * @param {string} block
 */
function message(block) {
    /** @type {Record<string, string>} */
    const fields = {};
    for (const line of block.split("\n")) {
        const colon = line.indexOf(":");
        if (colon > 0) fields[line.slice(0, colon)] = line.slice(colon + 1).trimStart();
    }
    return { id: fields.id, event: fields.event, data: fields.data && JSON.parse(fields.data) };
}
