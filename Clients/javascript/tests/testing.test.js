import assert from "node:assert/strict";
import { test } from "node:test";
import { runInNewContext } from "node:vm";

import { any, between, PermanentError, prefix } from "../index.js";
import { connect } from "../testing.js";
import { CASES, replay } from "./job-cases.js";

/** The client for tests, which needs no server. */
async function quiet(context) {
    const lines = [];
    const client = await connect({ logger: { warn: (line) => lines.push(line), error: (line) => lines.push(line) } });
    context.after(() => client.close());
    return { client, lines, queue: client.queue("mail") };
}

for (const each of CASES) test(`verbs: ${each.name}`, async (context) => await replay((await quiet(context)).client, each));

test("delays, retries and schedules follow the clock of the test", async (context) => {
    const { client, queue } = await quiet(context);
    const id = await queue.add("ann", { delay: 3600, attempts: 2, backoff: 86_400 });
    const done = [];
    const work = () => queue.work((job, { attempt }) => (job === "ann" && attempt === 1 ? assert.fail("away") : void done.push(job)), { timeout: 0 });
    await work();
    assert.equal((await queue.state(id)).status, "delayed");
    client.advance(3600);
    await work();
    assert.match((await queue.state(id)).traceback, /away\n {4}at /);
    // Set an hour earlier, it would run twice late on a Saturday.
    await queue.schedule("digest", "@weekly", "digest", { unique: "digest" });
    client.advance(7 * 86_400);
    await work();
    assert.deepEqual(done.sort(), ["ann", "digest"]);
    assert.deepEqual(await queue.counts(), { waiting: 0, delayed: 0, running: 0, failed: 0, isPaused: false });
});

test("a result that cannot be stored, or a permanent error, does not run the function again", async (context) => {
    const { queue, lines } = await quiet(context);
    await queue.addAll(["object", "hopeless"], { attempts: 3 });
    let calls = 0;
    const make = (job) => {
        calls++;
        if (job === "hopeless") throw new PermanentError("no such address");
        return { sent: true };
    };
    await queue.work(make, { timeout: 0, onFailure: () => assert.fail("the tracker is away") });
    assert.deepEqual([calls, (await queue.failed()).length, lines.length], [2, 2, 4]);
});

test("ids survive JSON", async (context) => {
    const { queue } = await quiet(context);
    const id = await queue.add("ann");
    const state = JSON.parse(JSON.stringify(await queue.state(id)));
    assert.equal(state.id, `${id}`);
    await assert.rejects(queue.state(Number(id)), /too small for a job's id/);
    assert.equal(await queue.delete(state.id), true);
});

test("a unique key that has outlived its job can be freed", async (context) => {
    const { client, queue } = await quiet(context);
    for (const free of [(id) => queue.delete(id), () => queue.clear()]) {
        const id = await queue.add("report", { unique: "report" });
        await client.space("mail jobs").takeAll([any, any, any, any]);
        await free(id);
        assert.equal(await client.space("mail control").count([any, any, any]), 0);
    }
});

test("unknown options are refused", async (context) => {
    const { client, queue } = await quiet(context);
    const calls = {
        attemps: () => queue.add("a", { attemps: 3 }),
        jobId: () => queue.addAll(["a"], { jobId: "a" }),
        tz: () => queue.schedule("report", "@daily", "a", { tz: "Europe/Berlin" }),
        retries: () => queue.work(() => {}, { retries: 3 }),
        wait: () => client.space("s").take([any], { wait: 3 }),
        ttl: async () => client.lock("l", { ttl: 3 }),
        retryCount: () => client.lock("l").use(() => {}, { retryCount: 0 }),
        timout: () => client.limiter("mail", 1, 60).wait({ timout: 0 }),
        upsert: () => client.space("s").put([1], [any], { upsert: true }),
        since: async () => client.space("s").events([any], { since: "0.0" }),
    };
    for (const [name, call] of Object.entries(calls)) await assert.rejects(call, { code: "malformed", message: new RegExp(`has no option "${name}"; it knows`) });
    assert.equal((await queue.counts()).waiting, 0);
});

test("spaces, events, locks, counters and limiters work", async (context) => {
    const { client } = await quiet(context);
    const space = client.space("photos");
    const events = space.events([prefix("cat"), any]);
    await events.start();
    const waiting = space.take([prefix("cat"), between(1, 800)], { timeout: 5 });
    await space.write("cat.png", 900);
    await space.write("cat.png", 640n);
    assert.deepEqual(await waiting, ["cat.png", 640]);
    const kinds = [];
    for await (const { kind } of events) if (kinds.push(kind) === 3) break;
    assert.deepEqual(kinds, ["write", "write", "take"]);
    assert.equal(await client.lock("db").use(() => client.lock("db").acquire({ timeout: 0 })), null);
    assert.deepEqual([await client.counter("visits").add(), await client.counter("visits").add(4)], [1, 5]);
    const limiter = client.limiter("mail", 1, 60);
    assert.deepEqual([await limiter.wait({ timeout: 0 }), await limiter.wait({ timeout: 0 })], [true, false]);
    client.advance(60);
    assert.equal(await limiter.wait({ timeout: 0 }), true);
});

test("thrown objects, aggregate errors and errors of other realms leave a trace", async (context) => {
    const { queue } = await quiet(context);
    const stateAfter = async (error) => {
        const id = await queue.add("ann", { attempts: 1 });
        await queue.work(() => Promise.reject(error), { timeout: 0 });
        return await queue.state(id);
    };
    assert.equal((await stateAfter({ status: 500, id: 7n })).error, '{"status":500,"id":"7"}');
    assert.equal((await stateAfter(new AggregateError([new Error("refused"), new Error("away")]))).error, "AggregateError: Error: refused; Error: away");
    assert.match((await stateAfter(runInNewContext("new Error('away')"))).traceback, /away\n {4}at /);
});

test("a hook can write its failure as JSON", async (context) => {
    const { queue } = await quiet(context);
    const id = await queue.add("ann", { attempts: 1 });
    let sent = "{}";
    await queue.work(() => assert.fail("away"), { timeout: 0, onFailure: (failure) => (sent = JSON.stringify(failure)) });
    assert.equal(JSON.parse(sent).id, `${id}`);
});

test("a permanent error ends the retries of a job that was taken by hand", async (context) => {
    const { queue } = await quiet(context);
    const id = await queue.add("ann", { attempts: 3 });
    assert.equal(await queue.fail(await queue.take(), new PermanentError("no such address"), 3), false);
    assert.equal((await queue.state(id)).status, "failed");
});

test("milliseconds instead of seconds are refused before a job runs", async (context) => {
    const { queue } = await quiet(context);
    const keep = 86_400_000;
    await assert.rejects(queue.add("ann", { keep }), /keep must be seconds, up to 366 days/);
    await assert.rejects(queue.work(() => {}, { keep, timeout: 0 }), /keep must be seconds, up to 366 days/);
    await assert.rejects(queue.add("ann", { at: Date.now() }), /looks like milliseconds/);
});

test("the due time of a retry follows the clock of the test", async (context) => {
    const { client, queue } = await quiet(context);
    client.advance(86_400);
    const id = await queue.add("ann", { attempts: 2, backoff: 60 });
    await queue.work(() => assert.fail("away"), { timeout: 0, onFailure: () => queue.stop() });
    const { addedAt, dueAt } = await queue.state(id);
    assert.equal(Math.round((dueAt - addedAt) / 60_000), 1);
});

test("SIGTERM is left to a program that handles it with once", async (context) => {
    const { queue } = await quiet(context);
    process.once("SIGTERM", () => {});
    await queue.addAll(["ann", "bob"]);
    assert.equal(await queue.work((job) => void (job === "ann" && process.emit("SIGTERM")), { timeout: 0 }), 2);
});

test("a second result for an id is not dropped silently", async (context) => {
    const { queue, lines } = await quiet(context);
    await queue.results.write(`${await queue.add("ann")}`, "first");
    await queue.work((job) => job, { timeout: 0 });
    assert.match(lines.join(), /is dropped, because its id already has a result/);
});

test("a queue's methods accept a job's id as the string that JSON carries", async (context) => {
    const { queue } = await quiet(context);
    const id = String(await queue.add("ann", { attempts: 1 }));
    assert.equal((await queue.state(id)).status, "waiting");
    await queue.work(() => assert.fail("away"), { timeout: 0 });
    assert.equal(JSON.parse(JSON.stringify(await queue.failed()))[0].id, id);
    const again = String(await queue.retry(id));
    await queue.work((_, { progress }) => progress("half").then(() => queue.progress(again)), { timeout: 0 });
    assert.equal(await queue.result(again), "half");
    assert.equal(await queue.delete(String(await queue.add("bob"))), true);
});
