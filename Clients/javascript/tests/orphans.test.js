import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { any, connect } from "../index.js";
import { Demo } from "./demo.js";

/** Aborting a call at any moment leaves no tuple hidden and no lock held. */
let demo, client;
before(async () => {
    demo = await Demo.start();
    client = await connect();
});
after(async () => {
    await client?.close();
    await demo?.end();
});

/** The attempt that a request belongs to. */
const attempt = new AsyncLocalStorage();
const send = globalThis.fetch;
globalThis.fetch = async (...request) => {
    const current = attempt.getStore();
    if (!current) return await send(...request);
    current.reached();
    try {
        return await send(...request);
    } finally {
        current.reached();
    }
};

/** The milliseconds for which the cluster is unreachable. This is longer than the client's timeout. */
const AWAY = 500;

/** The maximum number of `await` steps between two requests. */
const STEPS = 32;

/**
 * Starts a call repeatedly, and aborts it one step later each time: at the start and end of each request, and at each `await` after that.
 * @param begin starts the call with a signal
 * @param end releases anything that the call got despite the abort
 */
async function abortEverywhere(begin, end) {
    let aborted = 0;
    for (let request = 0, before = -1; aborted > before; request++) {
        before = aborted;
        const steps = Array.from({ length: STEPS }, async (_, step) => {
            const controller = new AbortController();
            let count = 0;
            const reached = async () => {
                if (count++ !== request) return;
                for (let left = step; left > 0; left--) await undefined;
                controller.abort();
            };
            try {
                const got = await attempt.run({ reached }, () => begin(controller.signal));
                if (got !== null) await end(got);
            } catch (error) {
                assert.equal(error.name, "AbortError", error.stack);
                aborted++;
            }
        });
        await Promise.all(steps);
    }
    assert.ok(aborted > STEPS, `${aborted}`);
}

/** Expects that a count soon reaches the value, and stays there. */
async function settles(expected, count) {
    for (const deadline = performance.now() + 20_000; performance.now() < deadline && (await count()) !== expected; ) await sleep(20);
    await sleep(300);
    assert.equal(await count(), expected);
}

test("a take that is aborted at any moment hides no job", async () => {
    const jobs = client.space("q jobs");
    for (let number = 0; number < STEPS; number++) await jobs.write("job", `${number}`);
    await abortEverywhere((signal) => jobs.hold(["job", any(String)], { timeout: 5, signal }), (held) => held.release());
    await settles(STEPS, () => jobs.count(["job", any]));
    await abortEverywhere((signal) => client.queue("q").take({ timeout: 5, signal }), (held) => held.release());
    await settles(STEPS, () => jobs.count(["job", any]));
    assert.equal(await client.space("q running").count([any, any, any, any]), 0);
});

test("a take in a session that is aborted at any moment hides no job, though the session lives", async () => {
    const jobs = client.space("sessions' jobs");
    await jobs.write("job");
    const session = await client.openSession();
    await abortEverywhere((signal) => session.space(jobs.name).hold(["job"], { timeout: 5, signal }), (held) => held.release());
    await settles(1, () => jobs.count(["job"]));
    await session.end();
});

test("a lock whose acquisition is aborted at any moment is free", async () => {
    let number = 0;
    const acquire = async (signal) => {
        const lock = client.lock(`lock ${number++}`, { lease: 3600 });
        return (await lock.acquire({ signal })) && lock;
    };
    await abortEverywhere(acquire, (lock) => lock.release());
    await settles(0, () => client.space("locks").count(["lock", any, any]));
});

test("work that is aborted at any moment does each job or gives it back", async () => {
    const queue = client.queue("aborted");
    const count = 300;
    await queue.addAll(Array.from({ length: count }, (_, number) => `${number}`));
    await abortEverywhere((signal) => queue.work((job) => job, { timeout: 0, signal, concurrency: 2 }), () => {});
    const [jobs, results] = [client.space("aborted jobs"), client.space("aborted results")];
    await settles(count, async () => (await jobs.count(["job", any])) + (await results.count([any, any])));
    assert.equal(await client.space("aborted running").count([any, any, any, any]), 0);
});

test("a cluster that is away at any moment leaves no job hidden and no lock held, though the program lives", async () => {
    // A thread with its own connection keeps the sessions alive, so they would never expire.
    const hasty = await connect({ requestTimeout: 0.2, sessionTimeout: 2 });
    const queue = hasty.queue("away");
    let number = 0;
    const begin = {
        done: () => queue.work((job) => job, { timeout: 0 }),
        failed: () => queue.work(() => assert.fail("no disk"), { timeout: 0, attempts: 2 }),
        "given up": async () => queue.fail(await queue.take({ timeout: 5 }), "no disk", 1),
        released: async () => (await queue.take({ timeout: 5 })).release(),
        locked: () => hasty.lock(`away ${number++}`, { lease: 3 }).use(() => "mine"),
    };
    const moments = Object.values(begin).flatMap((each) => Array.from({ length: 16 }, (_, moment) => ({ each, moment })));
    await client.queue("away").addAll(moments.map((_, job) => `${job}`));
    const cut = ({ each, moment }) => {
        let [count, until] = [0, Infinity];
        const reached = () => {
            if (count++ === moment) until = performance.now() + AWAY;
            if (until < Infinity && performance.now() < until) throw new TypeError("fetch failed");
        };
        return attempt.run({ reached }, each).catch((error) => assert.ok(["unreachable", "outcome-unknown", "session-expired", "lock-lost"].includes(error.code), error.stack));
    };
    await Promise.all(moments.map(cut));
    const parts = { jobs: ["job", any], results: [any, any], failed: [any, any, any] };
    const counts = () => Promise.all(Object.entries(parts).map(([part, template]) => client.space(`away ${part}`).count(template)));
    await settles(moments.length, async () => (await counts()).reduce((sum, each) => sum + each, 0));
    await settles(0, () => client.space("locks").count(["lock", any, any]));
    await hasty.close();
});
