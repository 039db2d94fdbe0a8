import { now, pause } from "../clock.js";
import { StarlingError } from "../errors.js";
import { MANAGING } from "./managing.js";
import { matches } from "./matching.js";
import { respond } from "./routes.js";
import { StoredQueue } from "./stored-queue.js";
import { found, Tuples } from "./tuples.js";
import { WORKING } from "./working.js";

/** Seconds between two attempts of a request that waits. */
const TICK = 0.005;

/** Takes the place of `Servers`, and does in memory what a cluster does. It has no policies, no limits and no failures. */
export class MemoryServers {
    #tuples = new Tuples();
    #sessions = 0;
    #seats = /** @type {Map<string, import("./working.js").Seat>} */ (new Map());
    #ended = /** @type {Set<string>} */ (new Set());
    #cancelled = /** @type {Set<string>} */ (new Set());
    /** The replies to requests that have a sequence number or an idempotency key. */
    #replies = /** @type {Map<string, Promise<any>>} */ (new Map());
    requestTimeout = 10;
    logger = console;
    machines = { all: [this], choose: async () => this, leave() {} };
    keeper = { async start() {}, rest() {}, keep: (/** @type {import("../lease.js").Lease} */ lease) => this.#keep(lease) };

    get position() {
        return this.#tuples.position;
    }

    wallClock() {
        return this.#tuples.now * 1000;
    }

    /** @param {number} seconds */
    advance(seconds) {
        if (!(seconds >= 0 && seconds < Infinity)) throw new StarlingError("malformed", `the clock only moves forward, not by ${seconds} s`);
        this.#tuples.ahead += seconds;
    }

    /**
     * @param {string} method
     * @param {string} address
     * @param {import("../servers.js").Request} request
     */
    async ask(method, address, { body = "{}", headers = {}, wait = 0, signal } = {}) {
        signal?.throwIfAborted();
        const path = address.split("?")[0].split("/").slice(2).map(decodeURIComponent);
        const session = path[0] === "sessions" ? path[1] : headers["Starling-Session"];
        const holder = session ? { session, sequence: Number(headers["Starling-Sequence"]) } : undefined;
        const key = holder?.sequence ? `${session} ${holder.sequence}` : headers["Idempotency-Key"];
        this.#forHeld(session, (sequence) => sequence <= Number(headers["Starling-Acknowledged"]), "acknowledge");
        const replying = this.#replies.get(key) ?? this.#perform(method, path, JSON.parse(body), holder, wait, signal);
        if (key) this.#replies.set(key, replying);
        const json = await replying;
        if (!json) throw new StarlingError("no-match", "no tuple matched", { status: 404 });
        return { status: 200, json: structuredClone(json), position: this.position };
    }

    /**
     * @param {string} method
     * @param {string[]} path
     * @param {any} body
     * @param {import("./tuples.js").Holder | undefined} holder
     * @param {number} wait seconds
     * @param {AbortSignal} [signal]
     */
    async #perform(method, path, body, holder, wait, signal) {
        for (const end = this.#tuples.now + wait; !this.#cancelled.has(`${holder?.session} ${holder?.sequence}`); await pause(TICK, signal)) {
            if (holder && this.#ended.has(holder.session)) throw new StarlingError("session-expired", "this session has ended", { status: 410 });
            this.#tuples.expire();
            if (path[0] === "sessions") return this.#inSession(method, path[1], path[2], body);
            /** @type {any} */
            const json = path[0] === "queues" ? this.#inQueue(path, body, holder?.session) : respond(this.#tuples, method, path, body, holder);
            if ((json && json.status !== "none") || this.#tuples.now >= end) return json;
        }
        return undefined;
    }

    /**
     * @param {string[]} path
     * @param {any} body
     */
    #inQueue([, name, verb], body, session = "") {
        const seat = this.#seats.get(session) ?? { session };
        this.#seats.set(session, seat);
        return (WORKING[verb] ?? MANAGING[verb])(new StoredQueue(this.#tuples, name), body, seat);
    }

    /**
     * @param {string} method
     * @param {string | undefined} session
     * @param {string | undefined} action
     * @param {any} body
     */
    #inSession(method, session, action, body) {
        if (session === undefined) return { session: `${++this.#sessions}` };
        if (action === "acknowledge") this.#forHeld(session, (sequence) => body.sequences.includes(sequence), "acknowledge");
        if (action === "release") this.#forHeld(session, (sequence) => sequence === body.sequence, "release");
        if (action === "cancel") this.#cancelled.add(`${session} ${body.sequence}`);
        if (method === "DELETE") {
            this.#ended.add(session);
            this.#forHeld(session, () => true, "release");
        }
        return {};
    }

    /**
     * @param {string | undefined} session
     * @param {(sequence: number) => boolean} isMeant
     * @param {"acknowledge" | "release"} action
     */
    #forHeld(session, isMeant, action) {
        for (const entry of this.#tuples.entries.values()) {
            if (!entry.holder || entry.holder.session !== session || !isMeant(entry.holder.sequence)) continue;
            if (action === "acknowledge") this.#tuples.entries.delete(entry.id);
            else this.#tuples.put("return", { ...entry, holder: undefined });
        }
    }

    /** @param {import("../lease.js").Lease} lease */
    #keep(lease) {
        const renew = () => this.ask("POST", lease.renewal.path, { body: lease.renewal.body }).then(() => lease.renewed(now()), (error) => lease.lose(error));
        /** @type {any} */
        const timer = setInterval(renew, Math.min(lease.seconds / 3, 60) * 1000);
        timer.unref?.();
        return { stop: () => clearInterval(timer), limit() {} };
    }

    /**
     * Yields the text of an event stream.
     * @param {unknown} _machine
     * @param {string} address
     * @param {AbortController} connection
     */
    async *stream(_machine, address, connection) {
        const { pathname, searchParams } = new URL(address, "http://memory");
        const [space, template] = [decodeURIComponent(pathname.split("/")[3]), JSON.parse(`${searchParams.get("template")}`)];
        for (let next = Math.floor(Number(searchParams.get("from"))); ; await pause(TICK, connection.signal)) {
            this.#tuples.expire();
            let text = "";
            for (const { kind, entry } of this.#tuples.events.slice(next)) {
                next++;
                if (entry.space === space && matches(template, entry.tuple)) text += `id: ${next}.0\nevent: ${kind}\ndata: ${JSON.stringify({ ...found(entry), caller: "" })}\n\n`;
            }
            yield text;
        }
    }
}
