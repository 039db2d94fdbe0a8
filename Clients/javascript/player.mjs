// Runs the requests of the suite in Tests/Clients with this library. Input and output have one JSON object on each line.
import { createInterface } from "node:readline";

import { connect, PermanentError, RetryLater } from "./index.js";
import { Pattern } from "./lib/templates.js";
import { decode, encodeTuple } from "./lib/values.js";

/** Seconds until a dead player's tuples are free. This is long, because a busy machine also delays living players. */
const SESSION = 30;
const client = await connect({ sessionTimeout: SESSION });
/** Jobs, locks and elections that this player holds, by their handles and names. */
const jobs = new Map();
const locks = new Map();
/** The queues whose jobs this player runs. */
const queues = new Map();
let handles = 0;

/** Converts seconds; null means forever. */
const seconds = (time) => (time === null ? Infinity : time);
const template = (fields) => fields.map((field) => new Pattern(JSON.stringify(field)));
const waiting = ({ timeout }) => ({ timeout: seconds(timeout) });

const actions = {
    async write({ space, tuple, lease }) {
        await client.space(space).writeTuple(decode(tuple), { lease: seconds(lease) });
    },
    read: ({ space, ...request }) => client.space(space).read(template(request.template), waiting(request)),
    take: ({ space, ...request }) => client.space(space).take(template(request.template), waiting(request)),
    count: ({ space, ...request }) => client.space(space).count(template(request.template)),
    async begin({ space, ...request }) {
        const held = await client.space(space).hold(template(request.template), waiting(request));
        if (!held) return null;
        jobs.set(++handles, held);
        return { job: handles, tuple: held.fields };
    },
    async finish({ job, results = [] }) {
        const held = jobs.get(job);
        if (results.length) await held.finish(...results.map(([space, tuple]) => ({ write: { space, tuple: decode(tuple) } })));
        else await held.acknowledge();
    },
    abandon: ({ job }) => jobs.get(job).release(),
    knows: ({ requests }) => requests.every((request) => request in actions),
    async add({ queue, jobs, options }) {
        const ids = [];
        for (const job of jobs) ids.push(`${await client.queue(queue).add(job, options)}`);
        return ids;
    },
    work({ queue, attempts, concurrency }) {
        queues.set(queue, client.queue(queue));
        const onFailure = ({ attempt, retryIn, headers }) => say({ failure: [attempt, retryIn === null, headers.trace ?? null] });
        return queues.get(queue).work(work, { attempts: attempts ?? undefined, concurrency, onFailure });
    },
    async state({ queue, job }) {
        const { status, attempts, result, error, traceback, addedAt, dueAt, startedAt, finishedAt } = await client.queue(queue).state(job);
        return [status, attempts, result ?? null, error ?? null, traceback ?? null, [addedAt, dueAt, startedAt, finishedAt].map(Boolean)];
    },
    async counts({ queue }) {
        const { waiting, delayed, running, failed } = await client.queue(queue).counts();
        return [waiting, delayed, running, failed];
    },
    clear: ({ queue }) => client.queue(queue).clear(),
    schedule: ({ queue, cron, job, options }) => client.queue(queue).schedule("schedule", cron, job, options),
    stop({ queue }) {
        queues.get(queue).stop();
        return null;
    },
    result: ({ queue, job, ...request }) => client.queue(queue).result(BigInt(job), waiting(request)),
    failed: async ({ queue }) => (await client.queue(queue).failed()).map(({ id, job, error }) => [`${id}`, job, error]),
    cancel: ({ queue, job }) => client.queue(queue).cancel(BigInt(job)),
    async permits({ name, calls, seconds, tries }) {
        const limiter = client.limiter(name, calls, seconds);
        let allowed = 0;
        for (let count = 0; count < tries; count++) allowed += await limiter.wait({ timeout: 0 });
        return allowed;
    },
    async retry({ queue, job }) {
        const again = await client.queue(queue).retry(BigInt(job));
        return again === null ? null : `${again}`;
    },
    async lock({ name, ...request }) {
        const lock = client.lock(name, { lease: SESSION });
        const token = await lock.acquire(waiting(request));
        if (token !== null) locks.set(name, lock);
        return token === null ? null : `${token}`;
    },
    holds: ({ name }) => locks.get(name).isHeld,
    unlock: ({ name }) => locks.get(name).release(),
    async campaign({ name, candidate }) {
        const election = client.election(name, { candidate, lease: SESSION });
        await election.acquire();
        locks.set(`leader of ${name}`, election);
    },
    resign: ({ name }) => locks.get(`leader of ${name}`).release(),
    async subscribe({ space, ...request }) {
        const events = client.space(space).events(template(request.template));
        await events.start();
        const subscription = ++handles;
        follow(subscription, events);
        return { subscription };
    },
};

/** Runs a job, whose JSON text describes its behaviour. */
async function work(text) {
    const { name, dies, exits, computes = 0, waits = 0, fails, permanent, nothing, returns, later, asks } = JSON.parse(text);
    say({ begun: name });
    if (dies) process.kill(process.pid, "SIGKILL");
    if (exits) process.exit(3);
    // This blocks the event loop as a computation does, but leaves the processor to the servers.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, computes * 1000);
    await new Promise((resolve) => setTimeout(resolve, waits * 1000));
    if (asks) await client.space("anything").count([null]);
    if (later) throw new RetryLater(later);
    if (fails) throw new Error(name);
    if (permanent) throw new PermanentError(name);
    if (returns) return "x".repeat(returns);
    return nothing ? undefined : name;
}

async function follow(subscription, events) {
    // Wait, so that the events follow the answer that names the subscription.
    await new Promise((resolve) => setImmediate(resolve));
    for await (const { kind, fields } of events) say({ subscription, kind, tuple: fields });
}

/** Prints an answer in the tuplespace's JSON: handles and counts are numbers, and tuples are arrays. */
function say(answer) {
    const members = Object.entries(answer).map(([name, value]) => `${JSON.stringify(name)}:${text(value)}`);
    process.stdout.write(`{${members.join()}}\n`);
}

function text(value) {
    if (Array.isArray(value)) return encodeTuple(value);
    if (value !== null && typeof value === "object") return `{${Object.entries(value).map(([name, member]) => `"${name}":${text(member)}`)}}`;
    return JSON.stringify(value ?? null);
}

/** Rewrites integers beyond 2^53 as objects, because `JSON.parse` would round them. */
const exact = (line) => line.replace(/("(?:[^"\\]|\\.)*")|(-?\d{16,})(?![\d.eE])/g, (all, string, integer) => string ?? `{"int":"${integer}"}`);

async function answer(line) {
    const request = JSON.parse(exact(line));
    try {
        say({ id: request.id, value: await actions[request.do](request) });
    } catch (error) {
        say({ id: request.id, error: error.code ?? "failed", message: error.message });
    }
}

for await (const line of createInterface({ input: process.stdin })) answer(line);
await client.close();
process.exit();
