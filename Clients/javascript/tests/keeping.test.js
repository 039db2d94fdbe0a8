import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { after, before, test } from "node:test";

import { connect } from "../index.js";
import { Demo } from "./demo.js";

/** A program keeps its tuples and locks while it computes, and notices when it has lost them. */
let demo, client;
before(async () => {
    demo = await Demo.start();
    client = await connect({ sessionTimeout: 3 });
});
after(async () => {
    await client?.close();
    await demo?.end();
});

/** Blocks the event loop, so that no timer or response is processed. */
function compute(seconds) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, seconds * 1000);
}

const program = (code) =>
    spawn(process.execPath, ["--input-type=module", "-e", `import { connect } from ${JSON.stringify(new URL("../index.js", import.meta.url))};\n${code}`], {
        stdio: ["ignore", "pipe", "inherit"],
    });

test("a job and a lock are kept while their program computes for longer than they would live", async () => {
    const space = client.space("computing");
    await space.write("job");
    const held = await space.hold(["job"]);
    await client.lock("computing", { lease: 3 }).use(async (token, signal) => {
        compute(5);
        assert.deepEqual([signal.aborted, held.signal.aborted], [false, false]);
        assert.equal(await client.lock("computing").acquire({ timeout: 0 }), null);
        assert.equal(await space.count(["job"]), 0);
    });
    await held.finish({ write: { space: "computed", tuple: ["job"] } });
    assert.equal(await client.space("computed").count(["job"]), 1);
});

test("a block whose lock was lost ends with an error, and its own error counts more", async () => {
    const lock = client.lock("taken away", { lease: 60 });
    const lose = (token) => client.space("locks").remove(token);
    await assert.rejects(lock.use(lose), { code: "lock-lost" });
    await assert.rejects(lock.use(async (token) => (await lose(token), assert.fail("mine"))), { message: "mine" });
    assert.equal(await lock.use(() => lock.release().then(() => "released early")), "released early");
    assert.equal(lock.isHeld, false);
});

test("a stopped program has lost its job and lock when it goes on", async () => {
    await client.space("stopped jobs").write("job");
    const stopped = program(`
        const client = await connect({ sessionTimeout: 1 });
        const lock = client.lock("stopped", { lease: 1 });
        await lock.acquire();
        const job = await client.space("stopped jobs").hold(["job"]);
        // Check continuously, so that the first moment after the process was stopped is covered, too.
        for (let last = Date.now(), told = false; ; ) {
            const time = Date.now();
            const wasStopped = time - last > 1500;
            last = time;
            if (!told) console.log("held");
            told = true;
            if (!wasStopped) continue;
            console.log(lock.isHeld, lock.signal.aborted, job.signal.aborted);
            process.exit();
        }`);
    let said = "";
    stopped.stdout.on("data", (text) => (said += text));
    await once(stopped.stdout, "data");
    stopped.kill("SIGSTOP");
    // The lock is free although its program exists, because the stopped process sends no heartbeats.
    assert.notEqual(await client.lock("stopped").acquire({ timeout: 30 }), null);
    assert.deepEqual(await client.space("stopped jobs").take(["job"], { timeout: 30 }), ["job"]);
    setTimeout(() => stopped.kill("SIGCONT"), 1600);
    await once(stopped, "exit");
    assert.equal(said, "held\nfalse true true\n");
});

test("a program that forgets to close its client ends all the same", async () => {
    await client.space("forgotten").write("job");
    const forgetful = program(`
        const client = await connect();
        await client.lock("forgotten").acquire();
        await client.space("forgotten").hold(["job"]);`);
    assert.deepEqual(await once(forgetful, "exit"), [0, null]);
});
