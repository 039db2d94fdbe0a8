import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { any, between, bind, bound, connect, idOf, prefix } from "../index.js";
import { Demo } from "./demo.js";

/** Tests this library's own promises, in addition to those of Tests/Clients, against three real servers. */
let demo, client;
before(async () => {
    demo = await Demo.start();
    client = await connect();
});
after(async () => {
    await client?.close();
    await demo?.end();
});

/** Waits until a query returns the expected value. */
async function becomes(expected, ask) {
    for (const deadline = performance.now() + 60_000; performance.now() < deadline; await sleep(20)) if ((await ask()) === expected) return;
    assert.equal(await ask(), expected);
}

/** Resolves to the event, or to undefined if it does not come within a minute. */
const soon = (target, event) => Promise.race([once(target, event), sleep(60_000, undefined, { ref: false })]);

const withCode = (code, words = "") => (error) => {
    assert.equal(error.code, code, error.stack);
    assert.ok(error.message.includes(words), error.message);
    return true;
};

test("work is gone when it is done, and back when it fails", async () => {
    const jobs = client.space("jobs");
    await jobs.write("resize", "cat.png", 640);
    const template = ["resize", any(String), between(1, 800)];
    const failed = jobs.take(template, { timeout: 60 }, async () => {
        assert.equal(await jobs.count(template), 0);
        throw new TypeError("no such file");
    });
    await assert.rejects(failed, TypeError);
    assert.equal(await jobs.take(template, async ([, file, width]) => `${file} ${width}`), "cat.png 640");
    assert.equal(await jobs.take(template, () => assert.fail("there is nothing to do")), null);
});

test("large integers, bytes, symbols and maps survive", async () => {
    const space = client.space("values / ä");
    const fields = [2n ** 60n + 1n, new Uint8Array([0, 255]), Symbol.for("s"), { a: [null, 1.5] }, 1e20];
    const { id } = await space.write(...fields);
    assert.deepEqual(await space.read([any(BigInt), any(Uint8Array), any(Symbol), any(Object), any(Number)]), fields);
    assert.deepEqual(await space.read(fields), fields);
    assert.equal(await space.replace(id, 5), true);
    assert.deepEqual(await space.read([any(BigInt)]), [5n]);
    assert.equal(await space.remove(id), true);
    assert.equal(await space.remove(id), false);
});

test("a result and the end of its job are one", async () => {
    const [jobs, done] = [client.space("photos"), client.space("photos done")];
    await jobs.write("cat.png");
    await jobs.take([any(String)], async ([file], held) => {
        await held.finish({ write: { space: done, tuple: [file, "small"] } });
        assert.equal(await done.count([file, "small"]), 1);
    });
    assert.equal(await jobs.count([any]), 0);
});

test("a job whose result is refused is not lost", async () => {
    demo.run("admin", "policy", "set", "closed", '{"write":"nobody"}');
    const token = demo.run("admin", "token", "create", "--user", "bob").trim();
    const bob = await connect({ token });
    // An anonymous client is refused before the job is acknowledged, and bob after that.
    for (const jobs of [client.space("refused"), bob.space("refused")]) {
        await jobs.write("cat.png", null);
        const held = await jobs.hold([any(String), any]);
        await assert.rejects(held.finish({ write: { space: "closed", tuple: [1] } }), withCode("not-allowed"));
        assert.deepEqual(await jobs.take(["cat.png", any(null)]), ["cat.png", null]);
        assert.equal(await jobs.count([any, any]), 0);
    }
    await bob.close();
});

test("a job is back when a step of its results fails, unless that says that it was done", async () => {
    const [orders, stock] = [client.space("orders"), client.space("stock")];
    await orders.write("cat food");
    const ship = [{ take: { space: stock, template: ["cat food"] } }, { write: { space: "shipped", tuple: ["cat food"] } }];
    await assert.rejects((await orders.hold([any])).finish(...ship), withCode("statement-failed"));
    assert.equal(await orders.count([any]), 1);
    await stock.write("cat food");
    await (await orders.hold([any])).finish(...ship);
    await orders.write("cat food");
    const once = [{ absent: { space: "shipped", template: ["cat food"] } }, { write: { space: "shipped", tuple: ["cat food"] } }];
    assert.equal(await (await orders.hold([any])).finishUnlessDone(...once), false);
    assert.deepEqual([await orders.count([any]), await client.space("shipped").count([any])], [0, 1]);
});

test("whoever stops waiting takes nothing", async () => {
    const space = client.space("stopped");
    const controller = new AbortController();
    const waiting = space.take(["x"], { timeout: Infinity, signal: controller.signal });
    setTimeout(() => controller.abort(), 300);
    await assert.rejects(waiting, { name: "AbortError" });
    await assert.rejects(space.read(["x"], { signal: AbortSignal.abort() }), { name: "AbortError" });
    await sleep(200);
    await space.write("x");
    // A busy server that had not learned of the abort yet puts back the tuple that it took.
    await becomes(1, () => space.count(["x"]));
    await sleep(200);
    assert.equal(await space.count(["x"]), 1);
});

test("pages, updates, moves and transactions", async () => {
    const [space, other] = [client.space("pages"), client.space("other pages")];
    for (const number of [1, 2, 3]) await space.write("page", number);
    const first = await space.readAll(["page", any(Number)], { limit: 2 });
    assert.deepEqual(first.map(({ fields }) => fields[1]), [1, 2]);
    assert.deepEqual((await space.readAll(["page", any], { limit: 2, after: first.next })).map(({ fields }) => fields[1]), [3]);
    await Promise.all(Array.from({ length: 10 }, () => space.update(["page", between(1, 100)], ([name, count]) => [name, count + 10])));
    assert.deepEqual(await space.move(["page", between(4, 200)], other), ["page", 101]);
    assert.equal((await space.takeAll(["page", any])).length, 2);
    const alternatives = [
        { guard: { take: { space, template: ["none"] } } },
        { guard: { take: { space: other, template: [prefix("pa"), bind("count")] } }, steps: [{ write: { space, tuple: [bound("count"), idOf(0)], lease: 60 } }] },
    ];
    const { alternative, results } = await client.run(alternatives);
    assert.deepEqual([alternative, results[0].fields, typeof results[1].id], [1, ["page", 101], "bigint"]);
    assert.deepEqual(await space.take([101, any(BigInt)]), [101, results[0].id]);
    assert.equal(await client.run(alternatives, { timeout: 0.1 }), null);
    assert.equal(await space.writeIfAbsent(["a", 1], ["a", any]) !== null, true);
    assert.equal(await space.writeIfAbsent(["a", 2], ["a", any]), null);
    assert.equal((await space.put(["theme", "light"], ["theme", any])).id, (await space.put(["theme", "dark"], ["theme", any])).id);
    assert.deepEqual((await space.takeAll(["theme", any])).map(({ fields }) => fields), [["theme", "dark"]]);
    await assert.rejects(client.run({ steps: [{ wriet: {} }] }), withCode("malformed", '["wriet"]'));
});

test("many who change the same at once keep out of one another's way", async () => {
    const space = client.space("visits");
    await space.write("visits", 0);
    let tries = 0;
    const visit = () => space.update(["visits", any(Number)], ([name, count]) => (tries++, [name, count + 1]));
    await Promise.all(Array.from({ length: 30 }, visit));
    assert.deepEqual(await space.read(["visits", any]), ["visits", 30]);
    // Without back-off they would need about 450.
    assert.ok(tries < 300, `${tries}`);
});

test("a queue and a lock use the tuples of the recipes", async () => {
    const queue = client.queue("thumbnails");
    const id = await queue.add("cat.png");
    assert.equal(await client.space("thumbnails jobs").count(["job", "cat.png"]), 1);
    assert.equal(await queue.work((job) => job.toUpperCase(), { timeout: 0 }), 1);
    assert.equal(await queue.result(id), "CAT.PNG");
    assert.deepEqual(await client.space("thumbnails results").read([any, any]), [`${id}`, "CAT.PNG"]);

    const [first, second] = [client.lock("db", { holder: "first" }), client.lock("db")];
    const token = await first.acquire();
    assert.equal(await client.space("locks").count(["lock", "db", "first"]), 1);
    assert.equal(await second.acquire({ timeout: 0.2 }), null);
    const later = second.use((token) => token);
    await first.release();
    assert.equal(first.signal.aborted, true);
    assert.ok((await later) > token);
});

test("a job that always fails comes again, is given up, and holds up no others", async () => {
    const queue = client.queue("flaky");
    const [bad, good] = [await queue.add("bad"), await queue.add("good")];
    // An aborted signal skips the delay between attempts.
    assert.equal(await queue.fail(await queue.take(), "no disk", 3, AbortSignal.abort()), true);
    const make = (job) => {
        if (job === "bad") throw new Error("no network");
        return "done";
    };
    assert.equal(await queue.work(make, { timeout: 0, attempts: 2 }), 1);
    assert.equal(await queue.result(good), "done");
    assert.deepEqual(await client.space("flaky failed").take([any, any, any]), [`${bad}`, "bad", "Error: no network"]);
    assert.equal(await client.space("flaky jobs").count(["job", any]), 0);
});

test("a lock that somebody took away is lost", async () => {
    // The first renewal finds the loss. The lease itself must not end during the test, even on a busy machine.
    const lock = client.lock("lost", { lease: 9 });
    const token = await lock.acquire();
    await client.space("locks").remove(token);
    await soon(lock.signal, "abort");
    assert.equal(lock.signal.reason?.code, "lock-lost");
    assert.notEqual(await lock.acquire({ timeout: 0 }), null);
    await lock.release();
});

test("a session leaves its last will when its process dies", async () => {
    const program = `
        import { connect } from ${JSON.stringify(new URL("../index.js", import.meta.url))};
        const session = await (await connect()).openSession({ timeout: 5, leaving: [{ space: "deaths", tuple: ["worker", 7] }] });
        await session.space("held").hold(["work"], { timeout: 60 });
        console.log("held");
        setInterval(() => {}, 1000);`;
    await client.space("held").write("work");
    const worker = spawn(process.execPath, ["--input-type=module", "-e", program], { stdio: ["ignore", "pipe", "inherit"] });
    await once(worker.stdout, "data");
    await sleep(6500);
    assert.equal(await client.space("deaths").count(["worker", 7]), 0, "it is kept while its process lives");
    worker.kill("SIGKILL");
    assert.deepEqual(await client.space("deaths").take(["worker", any], { timeout: 60 }), ["worker", 7]);
    assert.equal(await client.space("held").count(["work"]), 1);
});

test("whoever has lost a job hears of it", async () => {
    const session = await client.openSession({ timeout: 5 });
    const jobs = session.space("lost jobs");
    await jobs.write("job");
    const held = await jobs.hold(["job"]);
    // End the session, as if it had timed out.
    await fetch(`${demo.address(1)}/v1/sessions/${session.store.session.id}`, { method: "DELETE" });
    await soon(held.signal, "abort");
    assert.equal(held.signal.reason?.code, "session-expired");
    await assert.rejects(held.acknowledge(), withCode("session-expired"));
    assert.equal(await client.space("lost jobs").count(["job"]), 1);
});

test("work and news go on when a server dies", async () => {
    const space = client.space("failover");
    const events = space.events([any(Number)]);
    await events.start();
    const waiting = Array.from({ length: 5 }, () => space.take([any(Number)], { timeout: 120 }));
    await sleep(300);
    const seen = [];
    const following = (async () => {
        for await (const { kind, fields, position } of events) {
            if (kind === "write") seen.push(fields[0]);
            if (seen.length === 5) return position;
        }
    })();
    demo.say("kill a");
    for (let number = 0; number < 5; number++) await space.write(number);
    assert.deepEqual((await Promise.all(waiting)).flat().sort(), [0, 1, 2, 3, 4]);
    const position = await following;
    assert.deepEqual(seen, [0, 1, 2, 3, 4]);
    demo.say("start a");
    await space.write(5);
    // A later subscriber resumes at the position.
    for await (const { kind, fields } of space.events([any], { from: position })) {
        if (kind !== "write") continue;
        assert.deepEqual(fields, [5]);
        break;
    }
});
