import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { connect } from "../index.js";
import { Demo } from "./demo.js";

/** The seconds after which a test gives up waiting for a worker. */
const PATIENCE = 60;

/** The start of each program. Its jobs run until the test writes a tuple, and so they need their client while it is closing. */
const start = (name, sessionTimeout) => `
    import cluster from "node:cluster";
    import { once } from "node:events";
    import { isMainThread, Worker } from "node:worker_threads";
    import { connect } from ${JSON.stringify(new URL("../index.js", import.meta.url))};
    const [name, client] = [${JSON.stringify(name)}, await connect({ sessionTimeout: ${sessionTimeout} })];
    const job = async (text, { signal, progress }) => {
        await progress("begun");
        await client.space(name).read([text], { timeout: Infinity, signal });
        return "old worker";
    };
    const work = (options, queue = name) => client.queue(queue).work(job, options);
    const closeAndExit = () => client.close().then(() => process.exit(0));
    const inThread = async () => (isMainThread ? await once(new Worker(new URL(import.meta.url)), "exit") : await work());`;

/** `end` says what follows the signal: the test lets the job `finish`, waits for its `return`, or sends a `kill`. An `orphan` may finish it, too. */
const WAYS = {
    "SIGTERM without a handler": { code: "await work();" },
    "a handler that closes the client and exits": { code: `process.on("SIGTERM", closeAndExit); await work();` },
    "a handler that stops a new queue object": { code: `process.on("SIGTERM", () => client.queue(name).stop()); await work();` },
    "a handler of SIGINT that closes the client": { code: `process.on("SIGINT", closeAndExit); await work();`, signal: "SIGINT" },
    "a handler that aborts the signal of work": {
        code: `const stop = new AbortController(); process.on("SIGTERM", () => stop.abort()); await work({ signal: stop.signal }).catch(() => {});`,
    },
    "two queues": { code: `await Promise.all([work(), work({}, name + " 2")]);`, queues: 2 },
    "two queues and a handler": { code: `process.on("SIGTERM", closeAndExit); await Promise.all([work(), work({}, name + " 2")]);`, queues: 2 },
    "a loop of work beside a busy worker": { code: `work(); while (true) await work({ timeout: 0 }, name + " idle");`, exit: 143 },
    "a worker thread": { code: "await inThread();" },
    "a child of cluster": { code: `if (cluster.isPrimary) { const child = cluster.fork(); process.on("SIGTERM", () => child.process.kill()); } else { await work(); cluster.worker.disconnect(); }` },
    "a child of cluster whose primary dies": { code: "if (cluster.isPrimary) cluster.fork(); else await work();", end: "orphan", exit: "SIGTERM" },
    "a grace that ends": { code: "await work({ grace: 0.1 });", end: "return" },
    "a grace that ends while the client closes": { code: `process.on("SIGTERM", closeAndExit); await work({ grace: 0.1 });`, end: "return" },
    "SIGKILL after the stop": { code: "await work();", end: "kill" },
    "SIGKILL while the client closes": { code: `process.on("SIGINT", closeAndExit); await work();`, signal: "SIGINT", end: "kill" },
    "SIGKILL after another listener has ignored SIGTERM": { code: `process.on("SIGTERM", () => {}); await work();`, end: "kill" },
    "SIGKILL of a thread after another listener has ignored SIGTERM": { code: `process.on("SIGTERM", () => {}); await inThread();`, end: "kill" },
};

let demo, client;
before(async () => {
    demo = await Demo.start();
    client = await connect({ logger: { warn() {}, error() {} } });
});
after(async () => {
    await client?.close();
    await demo?.end();
});

/** Starts a program in a process group of its own. Its `exit` is set when all its processes have ended. */
function launch(context, name, code, sessionTimeout = 30) {
    const file = join(demo.home, `${name}.mjs`);
    writeFileSync(file, `${start(name, sessionTimeout)}\n${code}\nawait client.close();`);
    const program = { child: spawn(process.execPath, [file], { detached: true, stdio: ["ignore", "pipe", "pipe"] }), log: "" };
    for (const stream of [program.child.stdout, program.child.stderr]) stream.on("data", (text) => (program.log += text));
    once(program.child, "close").then(([status, signal]) => (program.exit = status ?? signal));
    context.after(() => program.exit === undefined && process.kill(-program.child.pid, "SIGKILL"));
    return program;
}

async function until(condition, what) {
    for (const deadline = performance.now() + PATIENCE * 1000; !(await condition()); await sleep(50)) assert.ok(performance.now() < deadline, `waited in vain until ${what}`);
}

const hasBegun = async (queue, id) => (await queue.progress(id)) === "begun";
const isStopping = async (queue, id) => /stopping/.test((await queue.state(id)).worker);

/** Lets the next release's worker do what is left. Returns the job's result or error, and its attempts. */
async function outcome(queue, id) {
    await until(async () => (await queue.state(id)).status !== "running", "the job has ended or returned");
    await queue.work(() => "new worker", { timeout: 0 });
    const { result, error, attempts } = await queue.state(id);
    return [result ?? error, attempts];
}

describe("a deployment costs no attempt", { concurrency: 4 }, () => {
    for (const [name, { code, signal = "SIGTERM", queues = 1, end = "finish", exit = end === "kill" ? "SIGKILL" : 0 }] of Object.entries(WAYS)) {
        it(`with ${name}`, async (context) => {
            const jobs = [];
            for (const queue of [name, `${name} 2`].slice(0, queues).map((each) => client.queue(each))) jobs.push([queue, ...(await queue.addAll(["first", "second"], { attempts: 1 }))]);
            const program = launch(context, name, code, end === "kill" ? 3 : 30);
            for (const [queue, first] of jobs) await until(() => hasBegun(queue, first), "the job runs");
            program.child.kill(signal);
            if (end !== "return") for (const [queue, first] of jobs) await until(async () => program.exit !== undefined || (await isStopping(queue, first)), "the stop is reported");
            if (end === "kill") program.child.kill("SIGKILL");
            else if (end !== "return") await client.space(name).writeAll([["first"], ["second"]]);
            await until(() => program.exit !== undefined, "the program has ended");
            for (const [queue, first, second] of jobs) {
                const [result, attempts] = await outcome(queue, first);
                // An orphan has limited time, which a busy machine may exceed.
                assert.match(result, { finish: /^old worker$/, orphan: /^(old|new) worker$/ }[end] ?? /^new worker$/, `${result}\n${program.log}`);
                assert.deepEqual([attempts, await outcome(queue, second)], [1, ["new worker", 1]]);
            }
            assert.equal(program.exit, exit, program.log);
        });
    }

    it("for a job that begins after another listener has ignored SIGTERM", async (context) => {
        const [queue, program] = [client.queue("ignored"), launch(context, "ignored", `process.on("SIGTERM", () => {}); await work();`, 3)];
        const [first, second] = await queue.addAll(["first", "second"], { attempts: 1 });
        await until(() => hasBegun(queue, first), "the job runs");
        program.child.kill("SIGTERM");
        await until(() => isStopping(queue, first), "the stop is reported");
        await client.space("ignored").write("first");
        await until(() => isStopping(queue, second), "the stop is reported for the next job");
        program.child.kill("SIGKILL");
        assert.deepEqual(await outcome(queue, second), ["new worker", 1]);
    });

    it("if a job closes its client and exits", async (context) => {
        const queue = client.queue("exits");
        const id = await queue.add("first", { attempts: 1 });
        const program = launch(context, "exits", "await client.queue(name).work(closeAndExit);", 3);
        await until(() => program.exit !== undefined, "the program has ended");
        assert.deepEqual([program.exit, await outcome(queue, id)], [0, ["new worker", 1]]);
    });
});

describe("SIGTERM", () => {
    it("ends a program whose only working thread was terminated", async (context) => {
        const code = `if (!isMainThread) await work();
            const thread = new Worker(new URL(import.meta.url));
            await client.space(name).read(["terminate"], { timeout: Infinity });
            await thread.terminate();
            console.log("terminated");
            await new Promise(() => setInterval(() => {}, 1000));`;
        const [queue, program] = [client.queue("terminated"), launch(context, "terminated", code)];
        const id = await queue.add("first");
        await until(() => hasBegun(queue, id), "the job runs");
        await client.space("terminated").write("terminate");
        await until(() => program.log.includes("terminated"), "the thread has ended");
        program.child.kill("SIGTERM");
        await until(() => program.exit !== undefined, "the program has ended");
        assert.equal(program.exit, "SIGTERM");
    });
});
