import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mock, test } from "node:test";

import { later, now, since } from "../lib/clock.js";
import { HeldJob } from "../lib/held-job.js";
import { Lease } from "../lib/lease.js";

/** Lets the tests control both the wall clock and the monotonic clock. */
function clocks(use) {
    const time = { date: 1e12, steady: 1e6 };
    const [date, steady] = [mock.method(Date, "now", () => time.date), mock.method(process.hrtime, "bigint", () => BigInt(time.steady) * 1_000_000n)];
    try {
        use(time);
    } finally {
        date.mock.restore();
        steady.mock.restore();
    }
}

const lease = () => new Lease(10, now(), { path: "", gone: "gone" }, () => new Error("lost"));

test("a machine's sleep counts, and a clock that is set back does no harm", () =>
    clocks((time) => {
        const began = now();
        // The machine sleeps. On Linux the monotonic clock stops meanwhile.
        time.date += 5000;
        assert.equal(since(began), 5);
        time.date -= 3_600_000;
        time.steady += 6000;
        assert.equal(since(began), 6);
    }));

test("whoever wakes up knows at once that a lease is over, before any timer", () =>
    clocks((time) => {
        for (const clock of ["date", "steady"]) {
            const { signal } = lease();
            let told = 0;
            signal.addEventListener("abort", () => told++);
            time[clock] += 9999;
            assert.equal(signal.aborted, false);
            signal.throwIfAborted();
            time[clock] += 2;
            assert.throws(() => signal.throwIfAborted(), { message: "lost" });
            assert.deepEqual([signal.aborted, told], [true, 1]);
        }
    }));

test("what another thread has renewed or found gone counts at once", () =>
    clocks((time) => {
        const [renewed, gone] = [lease(), lease()];
        time.date += 11_000;
        renewed.state.set([time.date, time.steady]);
        assert.equal(renewed.signal.aborted, false);
        // A late response to an older request changes nothing.
        renewed.renewed({ date: time.date - 11_000, steady: time.steady });
        assert.equal(renewed.signal.aborted, false);
        gone.state.set([time.date, time.steady, 1]);
        assert.equal(gone.signal.aborted, true);
    }));

test("a time that is longer than a timer can count is waited for", () => {
    const timers = [];
    const set = mock.method(globalThis, "setTimeout", (callback, milliseconds) => (timers.push({ callback, milliseconds }), { unref() {} }));
    let isOver = false;
    try {
        later(100 * 86_400, () => (isOver = true));
        for (let next = 0; next < timers.length; next++) timers[next].callback();
    } finally {
        set.mock.restore();
    }
    assert.ok(isOver);
    assert.ok(timers.every(({ milliseconds }) => milliseconds < 2 ** 31));
    assert.equal(timers.reduce((sum, { milliseconds }) => sum + milliseconds, 0), 100 * 86_400_000);
});

test("a job's time limit ends it, also if the timer fires a moment early", () =>
    clocks((time) => {
        let fire;
        const set = mock.method(globalThis, "setTimeout", (callback) => void (fire ??= callback));
        try {
            const place = { session: { lost: lease().signal, keepFor() {} } };
            const job = new HeldJob(place, { id: "1", job: "x" });
            job.watch(1);
            let told = 0;
            job.signal.addEventListener("abort", () => told++);
            time.steady += 999;
            assert.equal(job.signal.aborted, false);
            fire();
            assert.deepEqual([told, job.signal.reason.code], [1, "job-late"]);
        } finally {
            set.mock.restore();
        }
    }));

test("Node runs on while somebody waits for the end of what is tidied up", () => {
    const program = `import { Store } from ${JSON.stringify(new URL("../lib/store.js", import.meta.url))};
        const store = new Store({}, 30);
        store.cleanUp(() => new Promise(() => {}));
        await store.settle(0.1);`;
    assert.equal(spawnSync(process.execPath, ["--input-type=module", "-e", program]).status, 0);
});
