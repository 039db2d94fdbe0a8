import { Cron } from "./cron.js";
import { timeOf } from "./job-state.js";
import { jobTuple, withJSON } from "./job.js";
import { any, idOf } from "./templates.js";

/** Seconds until a schedule that this worker cannot parse is offered again. */
const NOT_UNDERSTOOD = 60;

/** @typedef {import("./transactions.js").Step} Step */

/** The recurring jobs of a queue, with cron schedules. Any running worker of the queue adds them. */
export class Schedules {
    #client;
    #spaces;

    /**
     * @param {import("./client.js").Client} client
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
        const [, what, priority = "normal", others = {}] = jobTuple(this.#spaces.queue, job, options);
        const space = this.#spaces.name("control");
        const tuple = ["schedule", name, cron, zone, what, priority === "normal" ? others : { .../** @type {object} */ (others), priority }];
        const { id } = await this.#client.space(space).writeTuple(["now"], { lease: 1 });
        const steps = [{ write: { space, tuple } }, this.#tick(idOf(1), times.next(timeOf(id).getTime()))];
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
                found.push(withJSON({ id, name, cron, zone, job, options }));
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
        } catch (error) {
            // Another machine may know the time zone.
            this.#client.logger.error(`starling: schedule "${name}" of queue "${this.#spaces.queue}" is left to other workers: ${error}`);
            return await tick.releaseAfter(NOT_UNDERSTOOD);
        }
        const tuple = Object.keys(options).length ? ["job", job, priority ?? "normal", others] : ["job", job];
        const read = { space: this.#spaces.name("control"), template: ["schedule", name, cron, zone, job, options] };
        const following = this.#tick(schedule.id, next);
        const steps = [{ read }, { write: { space: this.#spaces.name("jobs"), tuple } }, following];
        if (typeof options.unique !== "string") return void (await tick.finishUnlessDone(...steps));
        const skip = { guard: { read: { space: read.space, template: ["unique", options.unique, any(BigInt)] } }, steps: [{ read }, following] };
        const done = await tick.finishAndHold([skip, { steps: [...steps, { write: { space: read.space, tuple: ["unique", options.unique, idOf(2)] } }] }]);
        if (!done) return;
        done.session.forget(done.sequence);
        this.#client.store.giveBack(done.session);
        if (done.reply.json.alternative === 0) this.#client.logger.warn(`starling: schedule "${name}" of queue "${this.#spaces.queue}" skips a run, because the previous one has not ended`);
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
