import { Cron } from "./cron.js";
import { jobTuple } from "./job.js";
import { any, idOf } from "./templates.js";

/** Seconds until a schedule that this worker cannot parse is offered again. */
const NOT_UNDERSTOOD = 60;

/** @typedef {import("./transactions.js").Step} Step */

/** The recurring jobs of a queue, with cron schedules. Any running worker of the queue adds them. */
export class Schedules {
    #client;
    #spaces;

    /**
     * @param {import("./client.js").Tuplespace} client
     * @param {import("./job.js").Spaces} spaces
     */
    constructor(client, spaces) {
        this.#client = client;
        this.#spaces = spaces;
    }

    /**
     * Adds a schedule, or replaces the one with this name. An identical schedule changes nothing.
     * @param {string} name
     * @param {string} cron
     * @param {string} job
     * @param {import("./job.js").JobOptions & { zone?: string }} options
     */
    async set(name, cron, job, { zone = "UTC", ...options } = {}) {
        const times = new Cron(cron, zone);
        const [, what, priority = "normal", others = {}] = jobTuple(job, options);
        const space = this.#spaces.name("control");
        const tuple = ["schedule", name, cron, zone, what, priority === "normal" ? others : { .../** @type {object} */ (others), priority }];
        const { id } = await this.#client.space(space).writeTuple(["now"], { lease: 1 });
        const steps = [{ write: { space, tuple } }, this.#tick(idOf(1), times.next(time(id)))];
        await this.#client.run([{ guard: { read: { space, template: tuple } } }, { guard: { take: { space, template: named(name) } }, steps }, { steps }]);
    }

    /** @param {string} name */
    async remove(name) {
        return (await this.#client.run({ guard: { take: { space: this.#spaces.name("control"), template: named(name) } } })) !== null;
    }

    async all() {
        const space = this.#client.space(this.#spaces.name("control"));
        const found = [];
        for (let after = /** @type {bigint | undefined} */ (undefined); ; ) {
            const page = await space.readAll(named(any(String)), { after });
            for (const { id, fields } of page) {
                const [, name, cron, zone, job, options] = fields;
                found.push({ id, name, cron, zone, job, options });
            }
            if (page.next === undefined) return found;
            after = page.next;
        }
    }

    /**
     * Atomically adds a schedule's job and the tick for its next run.
     * @param {import("./held.js").Held} tick
     * @param {number} now the cluster's time, ms since 1970
     */
    async due(tick, now) {
        const [, id, due] = tick.fields;
        const schedule = (await this.all()).find((each) => each.id === BigInt(id));
        // The schedule was removed or replaced.
        if (!schedule) return await tick.acknowledge();
        const { name, cron, zone, job, options } = schedule;
        const { priority, ...others } = options;
        let next;
        try {
            // All runs that were missed while no worker was running become one run.
            next = new Cron(cron, zone).next(Math.max(Number(due), now));
        } catch {
            return await tick.releaseAfter(NOT_UNDERSTOOD);
        }
        const tuple = Object.keys(options).length ? ["job", job, priority ?? "normal", others] : ["job", job];
        const read = { space: this.#spaces.name("control"), template: ["schedule", name, cron, zone, job, options] };
        await tick.finishUnlessDone({ read }, { write: { space: this.#spaces.name("jobs"), tuple } }, this.#tick(schedule.id, next));
    }

    /**
     * Returns the step that writes a tick, which stays hidden until the schedule is due.
     * @param {unknown} id the schedule's
     * @param {number} due
     * @returns {Step}
     */
    #tick(id, due) {
        return { write: { space: this.#spaces.name("jobs"), tuple: ["tick", id, due], at: due / 1000 } };
    }
}

/** @param {unknown} name */
const named = (name) => ["schedule", name, any(String), any(String), any(String), any(Object)];

/**
 * Returns the time when a tuple was written, by the cluster's clock.
 * @param {bigint} id
 */
const time = (id) => Number(id >> 16n);
