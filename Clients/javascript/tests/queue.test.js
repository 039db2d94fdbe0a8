/* oxlint-disable unicorn/no-thenable -- an option of jobs */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { after, before, test } from "node:test";

import { any, connect } from "../index.js";
import { Demo } from "./demo.js";
import { CASES, replay } from "./job-cases.js";

/** Every job ends, and blocks no other. */
let demo, client;
before(async () => {
    demo = await Demo.start();
    client = await connect({ logger: { warn() {}, error() {} } });
});
after(async () => {
    await client?.close();
    await demo?.end();
});

/** Starts another program with a client and this queue. Returns its output and its exit. */
function program(queue, code, sessionTimeout = 30) {
    const start = `import { connect } from ${JSON.stringify(new URL("../index.js", import.meta.url))};
        const client = await connect({ sessionTimeout: ${sessionTimeout} });
        const queue = client.queue(${JSON.stringify(queue)});
        ${code}
        await client.close();`;
    const child = spawn(process.execPath, ["--input-type=module", "-e", start], { stdio: ["pipe", "pipe", "inherit"] });
    return { child, begun: once(child.stdout, "data"), ended: once(child, "exit") };
}

/** Returns the remaining tuples of a queue's jobs, apart from results and failures. */
async function traces(name) {
    const templates = { jobs: [["job", any], ["job", any, any, any]], running: [[any, any, any, any]], control: [["unique", any, any]] };
    const counts = Object.entries(templates).flatMap(([part, all]) => all.map((template) => client.space(`${name} ${part}`).count(template)));
    return (await Promise.all(counts)).reduce((sum, count) => sum + count, 0);
}

for (const each of CASES) test(`verbs: ${each.name}`, () => replay(client, each));

test("the urgent comes first, and later what is for later", async () => {
    const queue = client.queue("order");
    await queue.addAll(["low 1", "low 2"], { priority: "low" });
    const began = Date.now();
    await queue.add("later", { priority: "high", delay: 2 });
    await queue.add("at", { at: new Date(began + 2200) });
    await queue.add("plain");
    await queue.add("high", { priority: "high" });
    const done = [];
    const waited = {};
    const note = (job, { attempt }) => ((waited[job] = Date.now() - began), `${done.push(`${job} ${attempt}`)}`);
    assert.equal(await queue.work(note, { timeout: 3 }), 6);
    // On a busy machine, the delayed jobs may be due before the others are done.
    assert.deepEqual(done.filter((job) => !["later 1", "at 1"].includes(job)), ["high 1", "plain 1", "low 1 1", "low 2 1"]);
    assert.ok(waited.later > 1900 && waited.at > 2100, JSON.stringify(waited));
    assert.equal(await traces("order"), 0);
});

test("jobs that fail hold up no others, however many they are", async () => {
    const queue = client.queue("starving");
    await queue.addAll(Array.from({ length: 100 }, (_, number) => `bad ${number}`));
    const good = await queue.add("good");
    const working = queue.work((job) => (job === "good" ? job : assert.fail("no network")), { attempts: 9, concurrency: 4 });
    assert.equal(await queue.result(good, { timeout: 30 }), "good");
    queue.stop();
    assert.equal(await working, 1);
});

test("whatever a function returns or throws, its job ends", async () => {
    const queue = client.queue("strange");
    const strange = {
        number: () => 5,
        large: () => "x".repeat(2 ** 20),
        half: () => "\uD83D",
        wordless: () => {
            throw Object.create(null);
        },
        "half an emoji": () => assert.fail(`${"x".repeat(999)}\u{1F600}`),
        "many halves": () => assert.fail("\uDE00".repeat(3000)),
    };
    await queue.addAll(Object.keys(strange));
    const good = await queue.add("good");
    assert.equal(await queue.work((job) => strange[job]?.() ?? (job === "good" ? "done" : undefined), { attempts: 1, timeout: 0 }), 1);
    assert.equal(await queue.result(good), "done");
    const failed = await queue.failed();
    assert.deepEqual(failed.map(({ job }) => job), Object.keys(strange));
    assert.match(failed[1].error, /at most \d+ bytes/);
    assert.equal(await queue.delete(failed[0].id), true);
    const later = await queue.add("later", { delay: 3600, unique: "later" });
    assert.deepEqual([await queue.delete(later), await queue.delete(later)], [true, false]);
    const again = await queue.retry(failed[1].id);
    assert.equal(await queue.work((job) => `${job} again`, { timeout: 0 }), 1);
    assert.equal(await queue.result(again), "large again");
    assert.equal(await traces("strange"), 0);
});

test("a result is kept though the next job leaves no room beside it", async () => {
    const queue = client.queue("large");
    const ids = await queue.addAll(["small", "x".repeat(1_047_500)]);
    assert.equal(await queue.work((job) => job.slice(0, 4000).padEnd(4000), { timeout: 0 }), 2);
    assert.deepEqual((await Promise.all(ids.map((id) => queue.result(id)))).map((result) => result.length), [4000, 4000]);
    assert.equal(await traces("large"), 0);
});

for (const size of [6, 600_000]) {
    test(`a job of ${size} bytes that kills its workers is given up`, async () => {
        const name = `poison ${size}`;
        const queue = client.queue(name);
        await queue.add("x".repeat(size));
        for (let deaths = 0; deaths < 2; deaths++) {
            const worker = program(name, `await queue.work(() => process.kill(process.pid, "SIGKILL"), { attempts: 2 });`, 3);
            assert.deepEqual(await worker.ended, [null, "SIGKILL"]);
        }
        // The job comes back when the dead worker's session ends, which takes some seconds.
        for (const end = Date.now() + 30_000; Date.now() < end && (await queue.failed()).length === 0; ) {
            assert.equal(await queue.work(() => assert.fail("it would kill this one, too"), { attempts: 2, timeout: 0.5 }), 0);
        }
        assert.deepEqual((await queue.failed()).map(({ error }) => error), ["its worker died"]);
        assert.equal(await traces(name), 0);
    });
}

/** Lets the waiting jobs fail. */
const giveUp = (queue) => queue.work(() => assert.fail("x".repeat(2000)), { attempts: 1, timeout: 0 });

test("a job that is retried has its options again", async () => {
    const [queue, second] = [client.queue("retried"), client.queue("retried then")];
    const options = { attempts: 1, limit: 5.5, keep: 60, unique: "key", then: ["retried then"] };
    const id = await queue.add("job", { priority: "high", ...options });
    await giveUp(queue);
    const again = await queue.retry(id);
    assert.deepEqual(await queue.jobs.read(["job", any, any, any]), ["job", "job", "high", { ...options, id: `${id}`, first: `${id}` }]);
    assert.equal(again, id);
    assert.equal(await queue.add("other", { unique: "key" }), again);
    assert.equal(await queue.work((job) => job, { timeout: 0 }), 1);
    assert.equal(await queue.result(again), "job");
    // The second job of the chain fails, too. Its result still has the id of the first one.
    await giveUp(second);
    await second.retry((await second.failed())[0].id);
    assert.equal(await second.work((job) => `${job}!`, { timeout: 0 }), 1);
    assert.equal(await second.result(again), "job!");
    assert.equal(await traces("retried"), 0);
});

test("a chain goes on after steps, and onFailure names its jobs as failed does", async () => {
    const [queue, second] = [client.queue("named"), client.queue("named then")];
    const id = await queue.add("job", { attempts: 1, then: "named then" });
    const ids = [];
    const fail = async (queue) => {
        await queue.work(() => assert.fail("away"), { timeout: 60, onFailure: (failure) => (ids.push(failure.id), queue.stop()) });
        ids.push(...(await queue.failed()).map((failed) => failed.id));
        await queue.retry(id);
    };
    await fail(queue);
    await fail(queue);
    await queue.work((job, held) => held.finish({ write: { space: "ledger", tuple: [job] } }), { timeout: 0 });
    assert.equal((await queue.state(id)).queue, "named then");
    await fail(second);
    await fail(second);
    await program("named then", `await queue.work(() => process.kill(process.pid, "SIGKILL"));`, 3).ended;
    await fail(second);
    assert.deepEqual(ids, Array(10).fill(id));
});

test("a job is not retried while another one has its key, and leaves nothing when it is deleted", async () => {
    const queue = client.queue("retried keys");
    const id = await queue.add("job", { unique: "key" });
    await giveUp(queue);
    const other = await queue.add("other", { unique: "key" });
    assert.equal(await queue.retry(id), null);
    assert.deepEqual((await queue.failed()).map((failed) => failed.id), [id]);
    await queue.delete(other);
    const again = await queue.retry(id);
    assert.notEqual(again, null);
    await giveUp(queue);
    assert.equal(await queue.delete(again), true);
    assert.equal(await client.space("retried keys control").count(["options", any, any, any, any]), 0);
    assert.equal(await traces("retried keys"), 0);
});

test("programs of earlier releases know no options of jobs that were given up", async () => {
    const queue = client.queue("retried earlier");
    const failed = client.space("retried earlier failed");
    const id = await queue.add("job", { priority: "low" });
    await giveUp(queue);
    // They retry a job by its text, and leave its options.
    await failed.take([`${id}`, any, any]);
    assert.equal(await queue.retry(id), null);
    // They mark a job as failed without writing its options.
    await failed.write("7", "old", "error");
    await queue.retry(7n);
    assert.deepEqual((await queue.take({ timeout: 0 })).fields, ["job", "old", "normal", { id: "7", first: "7" }]);
});

test("the largest jobs can be given up", async () => {
    const queue = client.queue("retried large");
    for (const size of [1_047_000, 1_048_050, 1_048_540]) {
        const id = await queue.add("x".repeat(size), { priority: "high" });
        await giveUp(queue);
        assert.deepEqual((await queue.failed()).map((failed) => failed.id), [id]);
        assert.equal(await queue.delete(id), true);
    }
});

test("a job that is too large to be given up comes again later", async () => {
    const queue = client.queue("too large to give up");
    const id = await queue.add("x".repeat(1_048_566));
    await giveUp(queue);
    assert.deepEqual(await queue.failed(), []);
    assert.equal(await queue.delete(id), true);
});

test("a function that takes too long loses its job, also if it computes for ever", async () => {
    const queue = client.queue("limited");
    let signal;
    await queue.add("waits", { limit: 0.2, attempts: 1 });
    const waits = (_, held) => ((signal = held.signal), new Promise(() => {}));
    assert.equal(await queue.work(waits, { timeout: 0 }), 0);
    assert.equal(signal.reason.code, "job-late");
    assert.match((await queue.failed())[0].error, /limit of 0.2 s/);
    const computes = await queue.add("computes", { limit: 0.5 });
    const worker = program("limited", `await queue.work(() => { console.log("begun"); while (true); });`, 3);
    await worker.begun;
    const working = queue.work((job) => `${job} no more`);
    try {
        assert.equal(await queue.result(computes, { timeout: 30 }), "computes no more");
    } finally {
        queue.stop();
        worker.child.kill("SIGKILL");
    }
    assert.equal(await working, 1);
});

test("a worker goes on after a job that waits for what never comes", async () => {
    const queue = client.queue("never");
    const [, next] = await queue.addAll(["never", "next"]);
    const worker = program("never", `await queue.work((job) => (job === "never" ? new Promise(() => {}) : job), { limit: 0.3, attempts: 1, timeout: 0 });`);
    assert.deepEqual(await worker.ended, [0, null]);
    assert.equal(await queue.result(next), "next");
});

test("a worker that is told to end finishes its job and takes no other", async () => {
    const queue = client.queue("ending");
    const [first] = await queue.addAll(["first", "second"]);
    const worker = program("ending", `await queue.work(async (job) => { console.log(job); await new Promise((go) => process.stdin.resume().on("end", () => setTimeout(go, 500))); return job; });`);
    await worker.begun;
    worker.child.kill("SIGTERM");
    worker.child.stdin.end();
    // The program goes on after `work`, and ends by itself.
    assert.deepEqual(await worker.ended, [0, null]);
    assert.equal(await queue.result(first), "first");
    // The next worker gets the job without waiting for a session to end.
    assert.deepEqual((await queue.take({ timeout: 0 })).fields, ["job", "second"]);
});

test("a question has its answer, a chain its last result, and a key one job", async () => {
    const [questions, next] = [client.queue("questions"), client.queue("next")];
    const working = questions.work((job) => (job === "2 + 2" ? "4" : assert.fail("who knows")), { attempts: 1 });
    assert.equal(await questions.ask("2 + 2"), "4");
    await assert.rejects(questions.ask("why"), { code: "job-failed", message: /who knows/ });
    const id = await questions.add("2 + 2", { then: ["next", "last"] });
    await next.jobs.read(["job", any, any, any], { timeout: 30 });
    assert.equal(await next.work((job) => `${job}!`, { timeout: 0 }), 1);
    assert.equal(await client.queue("last").work((job) => `${job}?`, { timeout: 0 }), 1);
    assert.equal(await client.queue("last").result(id), "4!?");
    questions.stop();
    await working;
    const report = await next.add("report", { unique: "today" });
    assert.equal(await next.add("report", { unique: "today" }), report);
    await next.work(async (job, { progress }) => (await progress("half"), await next.progress(report)), { timeout: 0 });
    assert.equal(await next.result(report), "half");
    assert.notEqual(await next.add("report", { unique: "today" }), report);
});

test("a queue that is paused rests", async () => {
    const queue = client.queue("paused");
    await queue.pause();
    await queue.pause();
    const id = await queue.add("job");
    assert.equal(await queue.work((job) => job, { timeout: 0.2 }), 0);
    await queue.resume();
    assert.equal(await queue.work((job) => job, { timeout: 0 }), 1);
    assert.equal(await queue.result(id), "job");
});

test("a schedule adds its job when it is due, once for all that was missed", async () => {
    const [queue, jobs] = [client.queue("scheduled"), client.space("scheduled jobs")];
    const set = (cron) => queue.schedule("report", cron, "weather", { zone: "Europe/Berlin", attempts: 2, priority: "high" });
    await set("@monthly");
    await set("0 7 * * mon-fri");
    const [{ id, ...schedule }, ...others] = await queue.schedules();
    await set("0 7 * * mon-fri");
    assert.deepEqual(others, []);
    assert.equal((await queue.schedules())[0].id, id);
    assert.deepEqual(schedule, { name: "report", cron: "0 7 * * mon-fri", zone: "Europe/Berlin", job: "weather", options: { attempts: 2, priority: "high" } });
    await assert.rejects(queue.schedule("never", "0 0 30 2 *", "job"), { code: "malformed", message: /never occurs/ });
    // Write a tick that is due, and one of a schedule that was replaced.
    await jobs.write("tick", id, Date.now() - 10 * 86_400_000);
    await jobs.write("tick", id - 1n, Date.now());
    assert.equal(await queue.work((job) => job, { timeout: 0.2 }), 1);
    assert.equal(await jobs.count(["tick", any, any]), 0);
    assert.equal(await queue.unschedule("report"), true);
    assert.equal(await queue.unschedule("report"), false);
});

test("many write many at once, count, and keep to a limit", async () => {
    const space = client.space("many");
    const tuples = Array.from({ length: 2500 }, (_, number) => [number, "x".repeat(number % 1000)]);
    const written = await space.writeAll(tuples);
    assert.deepEqual((await space.readAll([any(Number), any], { after: written[999].id })).map(({ fields }) => fields[0]), Array.from({ length: 1000 }, (_, number) => 1000 + number));
    await assert.rejects(space.writeAll([[1], [() => {}]]), { code: "invalid-tuple", message: /^tuple 1: field 0/ });
    assert.equal(await space.count([1]), 0);
    const counter = client.counter("visits");
    assert.equal(await counter.value(), 0);
    const sums = await Promise.all(Array.from({ length: 50 }, () => counter.add(2)));
    assert.deepEqual([new Set(sums).size, Math.max(...sums), await counter.add(-100), await counter.value()], [50, 100, 0, 0]);
    await assert.rejects(counter.add(0.5), { code: "invalid-tuple" });
    const limiter = client.limiter("api", 3, 1);
    const began = performance.now();
    assert.deepEqual(await Promise.all(Array.from({ length: 3 }, () => limiter.wait())), [true, true, true]);
    assert.equal(await limiter.wait(), true);
    assert.ok(performance.now() - began > 950);
    const hourly = client.limiter("hourly", 1, 3600);
    assert.deepEqual([await hourly.wait(), await hourly.wait({ timeout: 0 })], [true, false]);
});

test("what is no option is refused before anything is written", async () => {
    const queue = client.queue("refused");
    const wrong = [{ attempts: 0 }, { priority: "urgent" }, { limit: -1 }, { keep: Infinity }, { delay: -1 }, { at: new Date("x") }, { then: [""] }, { unique: 5 }];
    for (const options of wrong) await assert.rejects(queue.add("job", options), { code: "malformed" }, JSON.stringify(options));
    await assert.rejects(queue.add(5), { code: "malformed", message: /string/ });
    for (const options of [{ concurrency: 0 }, { attempts: 1.5 }, { limit: 0 }]) await assert.rejects(queue.work(() => "", options), { code: "malformed" });
    assert.throws(() => client.limiter("api", 901, 1), { code: "malformed", message: /900/ });
    assert.equal(await traces("refused"), 0);
});

test("clear deletes all else if another user has delayed a job", async () => {
    const [ann, bob] = await Promise.all(["ann", "bob"].map((user) => connect({ token: demo.run("admin", "token", "create", "--user", user).trim() })));
    await ann.queue("shared").add("ann's", { delay: 3600 });
    await bob.queue("shared").add("bob's", { unique: "bob" });
    await assert.rejects(bob.queue("shared").clear(), { code: "not-allowed" });
    assert.deepEqual({ ...(await bob.queue("shared").counts()) }, { waiting: 0, delayed: 1, running: 0, failed: 0, isPaused: false });
    await Promise.all([ann.close(), bob.close()]);
});

test("closing the client ends its work", async () => {
    const own = await connect();
    const queue = own.queue("closed");
    const working = queue.work((job) => job);
    assert.equal(await queue.ask("ready"), "ready");
    await own.close();
    assert.equal(await working, 1);
});
