import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { describe, it } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { any, RetryLater } from "../index.js";
import { waitFor } from "../lib/backoff.js";
import { Client } from "../lib/client.js";
import { Servers } from "../lib/servers.js";
import { SessionStore, Store } from "../lib/store.js";
import { MemoryServers } from "../lib/testing/servers.js";
import { renewer } from "../lib/thread-code.js";

const respond = (json, status = 200) => new Response(JSON.stringify(json), { status, headers: { "Content-Type": "application/json", "Starling-Position": "1.0" } });
const refuse = (code, status) => () => respond({ code, error: code }, status);
const FULL = refuse("limit-reached", 503);

/**
 * Makes a test whose client sends its HTTP requests to a tuplespace in memory.
 * `faults[verb]` answers the next such request instead, and also its repetitions under the same number, as a session does.
 */
const withCluster = (body) => async () => {
    const [memory, servers] = [new MemoryServers(), new Servers([], { requestTimeout: 10 })];
    const [faults, remembered, sent, finishes, lines, leases] = [{}, new Map(), [], [], [], []];
    const fetch = async (path, { method, body, headers, signal }) => {
        const [verb, { timeout = 0 }] = [path.split("/").pop(), JSON.parse(body ?? "{}")];
        const pass = () => memory.ask(method, path, { body, headers, signal, wait: timeout ?? Infinity }).then(({ json }) => respond(json), ({ code, status }) => refuse(code, status)());
        const key = `${verb} ${headers["Starling-Session"]} ${headers["Starling-Sequence"]}`;
        if (path.includes("/queues/") && !["report", "check"].includes(verb)) sent.push(verb);
        if (verb === "finish") finishes.push(JSON.parse(body));
        if (faults[verb]) remembered.set(key, faults[verb]);
        faults[verb] = undefined;
        return await (remembered.get(key) ?? pass)(pass);
    };
    const machine = { address: "", fetch, pulse: { watch: () => () => {}, heard() {}, sendingTime: 0 } };
    servers.machines = { all: [machine], choose: async () => machine, leave() {} };
    servers.keeper = { ...memory.keeper, keep: (lease) => (leases.push(lease), memory.keeper.keep(lease)) };
    const client = new Client(new Store(servers, 3600), { warn: (line) => lines.push(line), error: (line) => lines.push(line) });
    /** Ends the sessions that are kept alive, and lets their heartbeats find that out. */
    const expire = () => Promise.all(leases.map((lease) => (lease.lose(), memory.ask("DELETE", lease.renewal.path))));
    try {
        await body({ client, queue: client.queue("mail"), memory, faults, sent, finishes, lines, expire });
    } finally {
        await client.close();
    }
};

describe("a worker", { concurrency: true, timeout: 300_000 }, () => {
    it("sends one command for each job", withCluster(async ({ queue, sent }) => {
        await queue.addAll(["ann", "bob", "cy"]);
        assert.equal(await queue.work((job, { attempt }) => `${job} ${attempt}`, { timeout: 0 }), 3);
        assert.deepEqual(sent, ["add", "take", "finish", "finish", "finish"]);
    }));

    it("keeps a result until there is memory for it", withCluster(async ({ queue, faults, lines, sent }) => {
        const id = await queue.add("ann", { attempts: 1 });
        faults.finish = faults.progress = FULL;
        let runs = 0;
        await queue.work((_, { progress }) => progress("half").then(() => `${++runs}`), { timeout: 0 });
        assert.equal(await queue.result(id), "1");
        assert.deepEqual(sent, ["add", "take", "progress", "finish", "finish"]);
        assert.match(lines.join(), /progress .* is not stored.* waits: limit-reached/);
    }));

    it("waits for the upgrade of old servers, and says why", withCluster(async ({ queue, faults, lines }) => {
        faults.add = faults.take = refuse("not-found", 404);
        await assert.rejects(queue.add("ann"), { code: "unsupported" });
        await queue.add("ann");
        assert.equal(await queue.work(() => {}, { timeout: 0 }), 1);
        assert.match(lines.join(), /waits: .*upgrade all servers/);
    }));

    for (const [verbs, status] of [[["finish"], "failed"], [["finish", "fail"], "delayed"], [["finish", "fail", "release"], "waiting"]]) {
        it(`loses no job if the cluster refuses ${verbs.join(", ")}`, withCluster(async ({ queue, faults }) => {
            const id = await queue.add("ann", { attempts: 3 });
            for (const verb of verbs) faults[verb] = refuse("not-allowed", 403);
            assert.equal(await queue.work(() => {}, { timeout: 0 }).catch(({ code }) => code), status === "waiting" ? "not-allowed" : 0);
            assert.equal((await queue.state(id)).status, status);
        }));
    }

    it("stores a result after its session has expired, and does not take that job itself", withCluster(async ({ queue, faults, expire, lines }) => {
        const id = await queue.add("ann");
        let runs = 0;
        const make = async () => {
            if (++runs > 1) return "twice";
            await expire();
            await new Promise((resolve) => (faults.check = (pass) => pass().finally(resolve)));
            queue.stop();
            return "once";
        };
        await queue.work(make, { concurrency: 2 });
        assert.deepEqual([await queue.result(id), runs, lines], ["once", 1, []]);
    }));

    it("gives up a job that another worker has reached", withCluster(async ({ queue, expire, lines }) => {
        const id = await queue.add("ann");
        const make = async (_, { signal }) => {
            await expire();
            await queue.finish(await queue.take(), "other");
            await once(signal, "abort");
        };
        assert.deepEqual([await queue.work(make, { timeout: 0 }), await queue.result(id)], [0, "other"]);
        assert.match(lines.join(), /silent for too long/);
    }));

    it("releases a job that arrives as it stops", withCluster(async ({ client, queue, faults }) => {
        await queue.add("ann");
        faults.take = (pass) => pass().finally(() => queue.stop());
        assert.equal(await queue.work(() => assert.fail("too late")), 0);
        assert.deepEqual([(await queue.counts()).waiting, await client.space("mail running").count([any, any, any, any])], [1, 0]);
    }));

    it("is stopped through any object of its queue, and only of its queue", withCluster(async ({ client, queue }) => {
        const [mail, other] = [queue.work(() => {}), client.queue("other").work((job) => job)];
        client.queue("mail").stop();
        assert.equal(await mail, 0);
        assert.equal(await client.queue("other").ask("ann"), "ann");
        await client.close();
        assert.equal(await other, 1);
    }));

    it("finishes its job before any call of close returns, and no new worker takes a job meanwhile", withCluster(async ({ client, queue }) => {
        const [ann] = await queue.addAll(["ann", "bob"]);
        const [gate, events] = [new EventEmitter(), []];
        const working = queue.work(() => (gate.emit("begun"), once(gate, "open").then(() => "sent")));
        await once(gate, "begun");
        const closing = [client.close(), client.close(), working.then(() => client.close())].map(async (closed) => events.push(await closed.then(() => "closed")));
        for (let round = 0; round < 5; round++) assert.equal(await queue.work(() => assert.fail("too late")), 0);
        events.push("open");
        gate.emit("open");
        await Promise.all(closing);
        assert.deepEqual([events, await queue.result(ann)], [["open", "closed", "closed", "closed"], "sent"]);
        assert.equal(await queue.work(() => {}, { timeout: 0 }), 1, "a closed client can be used again");
    }));

    const closers = {
        "at once": (client) => client.close(),
        "after a wait": async (client) => (await sleep(1), await client.close()),
        "in a race": (client) => sleep(1).then(() => Promise.race([client.close(), new Promise(() => {})])),
        "from a timer": (client) => new Promise((resolve) => setTimeout(() => client.close().then(resolve))),
        "with a second listener": async (client) => {
            await sleep(1);
            const closing = client.close();
            closing.catch(() => {});
            await closing;
        },
    };
    for (const [how, close] of Object.entries(closers)) {
        it(`finishes a job that closes its client ${how}`, withCluster(async ({ client, queue }) => {
            const [ann] = await queue.addAll(["ann", "bob"]);
            assert.equal(await queue.work(async () => (await close(client), "sent")), 1);
            assert.deepEqual([await queue.result(ann), (await queue.counts()).waiting], ["sent", 1]);
        }));
    }

    it("ends if onFailure closes its client", withCluster(async ({ client, queue }) => {
        await queue.add("ann");
        assert.equal(await queue.work(() => assert.fail("away"), { attempts: 1, onFailure: () => client.close() }), 0);
    }));

    it("lets its client close during an outage", withCluster(async ({ client, queue }) => {
        await queue.add("ann");
        const [{ servers }, gate] = [client.store, new EventEmitter()];
        const working = assert.rejects(queue.work(() => new Promise(() => gate.emit("begun")), { grace: 0.01 }), { code: "unreachable" });
        await once(gate, "begun");
        servers.requestTimeout = 0.1;
        servers.machines.all[0].fetch = () => Promise.reject(new TypeError("fetch failed", { cause: { code: "ECONNREFUSED" } }));
        await client.close();
        await working;
    }));

    it("sends a result with its steps, unless they write one", withCluster(async ({ queue, finishes, lines }) => {
        const step = { write: { space: "ledger", tuple: ["paid"] } };
        const jobs = {
            acknowledged: (held) => held.acknowledge(),
            steps: (held) => held.finish(step),
            both: (held) => held.finish(step, { result: "paid" }).then(() => "paid"),
            own: (held) => held.finish({ write: { space: queue.results, tuple: [`${held.id}`, "own"] } }),
            "done before": (held) => held.finishUnlessDone({ absent: { space: "ledger", template: ["paid"] } }, { result: "again" }),
        };
        const ids = await queue.addAll(Object.keys(jobs));
        await queue.work((job, held) => jobs[job](held), { timeout: 0, keep: 60 });
        // Servers of 0.5.0 add no result.
        assert.deepEqual(finishes.map(({ result, keep }) => [result, keep]), ["", "", "paid", undefined, "again", "again"].map((result) => [result, 60]));
        assert.deepEqual([await Promise.all(ids.map((id) => queue.wait(id))), lines], [["", "", "paid", "own", "again"], []]);
    }));

    it("logs a return value that comes after the job's end", withCluster(async ({ queue, lines }) => {
        await queue.add("ann");
        await queue.work((_, held) => held.finish().then(() => "paid"), { timeout: 0 });
        assert.match(lines.join(), /return value of job \d+ is dropped/);
    }));

    it("says that it has run no steps if the job's id has a result", withCluster(async ({ client, queue }) => {
        const step = { write: { space: "ledger", tuple: ["paid"] } };
        for (const id of await queue.addAll(["ann", "bob", "cy"])) await queue.results.write(`${id}`, "first");
        await assert.rejects((await queue.take()).finish(step), { code: "statement-failed", message: /ended without its steps/ });
        assert.equal(await (await queue.take()).finishUnlessDone(step), false);
        await (await queue.take()).acknowledge();
        assert.deepEqual([await client.space("ledger").count([any]), (await queue.counts()).running], [0, 0]);
    }));

    it("goes on after jobs that are cancelled, late, put off, or end themselves", withCluster(async ({ queue }) => {
        const jobs = {
            cancelled: ({ id }) => new Promise(() => queue.cancel(id)),
            late: () => new Promise(() => {}),
            later: () => Promise.reject(new RetryLater(3600)),
            own: (held) => void held.acknowledge(),
        };
        for (const job of Object.keys(jobs)) await queue.add(job, job === "late" ? { limit: 0.01, attempts: 1 } : {});
        const codes = [];
        assert.equal(await queue.work((job, held) => jobs[job](held), { timeout: 0, onFailure: ({ error }) => codes.push(error.code) }), 1);
        assert.deepEqual(codes, ["job-cancelled", "job-late"]);
        assert.deepEqual(await queue.counts(), { waiting: 0, delayed: 1, running: 0, failed: 2, isPaused: false });
    }));

    it("reports a death that its take has counted", withCluster(async ({ queue, faults, lines }) => {
        const death = { job: "ann", headers: {}, attempt: 1, error: "its worker died" };
        faults.take = () => respond({ status: "again", notice: { kind: "died", id: "7", retry_in: 0, ...death } });
        const failures = [];
        await queue.work(() => {}, { timeout: 0, onFailure: (failure) => failures.push(failure) });
        assert.deepEqual(failures, [{ queue: "mail", id: 7n, retryIn: 0, ...death }]);
        assert.match(lines[1], /runs again, because its worker died/);
    }));

    it("runs a schedule that was changed while it was due", withCluster(async ({ queue, memory }) => {
        await queue.schedule("report", "@yearly", "old");
        memory.advance(366 * 86_400);
        await queue.schedule("report", "0 0 29 2 *", "new");
        assert.deepEqual((await queue.take({ timeout: 0 })).fields, ["job", "new"]);
    }));

    it("can end jobs by hand, also those from a plain take", withCluster(async ({ queue }) => {
        const [, bob, cy] = await queue.addAll(["ann", "bob", "cy"]);
        const step = { take: { space: "stock", template: [any] } };
        const ann = await queue.take();
        await assert.rejects(ann.finish(step), { code: "statement-failed" });
        assert.equal(await ann.finishUnlessDone(step), false);
        assert.equal(await queue.finish(await queue.jobs.hold(["job", any]), "sent"), true);
        assert.equal(await queue.fail(await queue.jobs.hold(["job", any]), "away", 1), false);
        assert.deepEqual([await queue.result(bob), await queue.failed()], ["sent", [{ id: cy, job: "cy", error: "away" }]]);
    }));

    it("counts a refused finish as an ordinary failure, unless the function handles it", withCluster(async ({ queue }) => {
        const [kite, ball] = await queue.addAll(["kite", "ball"], { attempts: 3, backoff: 0 });
        const runs = [];
        const make = (job, held) => {
            if (runs.push(`${job} ${held.attempt}`) > 9) queue.stop();
            return held.finish({ take: { space: "stock", template: [job] } }).catch((error) => (job === "ball" ? "sold out" : Promise.reject(error)));
        };
        await queue.work(make, { timeout: 0 });
        assert.deepEqual([runs, (await queue.state(kite)).status, await queue.result(ball)], [["kite 1", "ball 1", "kite 2", "kite 3"], "failed", "sold out"]);
    }));

    it("tells of its stop, and returns its job after the grace, also with an older server", withCluster(async ({ queue, faults, sent }) => {
        const id = await queue.add("ann", { attempts: 1 });
        faults.stopping = refuse("not-found", 404);
        assert.equal(await queue.work(() => new Promise(() => queue.stop()), { grace: 0.01 }), 0);
        const { status, attempts } = await queue.state(id);
        assert.deepEqual([status, attempts, sent.includes("stopping")], ["waiting", 0, true]);
        await assert.rejects(queue.work(() => {}, { grace: -1 }), /grace must be/);
    }));

    it("ends a wait for a chain when a later step fails", withCluster(async ({ client, queue }) => {
        const [id, second] = [await queue.add("a", { attempts: 1, then: "second" }), client.queue("second")]; // oxlint-disable-line unicorn/no-thenable
        const waiting = assert.rejects(queue.wait(id), { code: "job-failed", message: "no" });
        await queue.work(() => "b", { timeout: 0 });
        assert.equal(await queue.wait(id, { timeout: 0.01 }), null);
        await second.fail(await second.take(), "no", 1);
        await waiting;
        assert.deepEqual([(await queue.state(id)).queue, await second.result(id), await queue.retry(id)], ["second", null, id]);
        await second.work(() => "c", { timeout: 0 });
        assert.deepEqual([await queue.wait(id), await queue.result(id)], ["c", "b"]);
        await assert.rejects(queue.wait(7n), { code: "job-unknown" });
    }));

    it("keeps a plain tuple whose finish is busy, whatever else its session sends", withCluster(async ({ client, faults }) => {
        const { servers } = client.store;
        const space = new Client(new SessionStore(servers, await client.store.borrow()), console).space("orders");
        await space.write("tea");
        servers.requestTimeout = 1;
        faults.statements = () => space.write("milk").then(refuse("busy", 503));
        await space.take(["tea"], (_, held) => assert.rejects(held.finish(), { code: "busy" }));
        const held = await space.hold(["tea"]);
        faults.statements = refuse("busy", 503);
        await assert.rejects(held.finish(), { code: "busy" });
        await held.finish({ write: { space, tuple: ["served"] } });
        assert.deepEqual([await space.count(["tea"]), await space.count(["served"])], [0, 1]);
    }));

    it("says that a tuple is lost if it cannot be written back", withCluster(async ({ client, faults }) => {
        const space = client.space("orders");
        await space.write("tea");
        const held = await space.hold(["tea"]);
        faults.tuples = refuse("limit-reached", 503);
        await assert.rejects(held.finish({ take: { space, template: ["milk"] } }), { code: "tuple-lost" });
    }));

    it("loses no plain tuple whose steps meet a full memory", withCluster(async ({ client, faults }) => {
        const space = client.space("orders");
        await space.write("tea");
        // The cluster acknowledges the take although it refuses the steps.
        faults.statements = (pass) => pass().then(FULL);
        await assert.rejects((await space.hold(["tea"])).finish(), { code: "limit-reached" });
        assert.equal(await space.count(["tea"]), 1);
    }));

    it("takes no JSON of a proxy for a renewal", async () => {
        const responses = [new Response("{}"), respond({})];
        const cluster = renewer(() => 1, waitFor, () => async () => responses.shift());
        cluster.introduce({ machines: [{ address: "", ip: "memory" }] });
        const lease = { path: "/renew", gone: "gone", state: new Float64Array(4), hasPosition: true };
        for (const renewed of [0, 1]) {
            await cluster.attempt(lease, 60_000);
            assert.equal(lease.state[1], renewed);
        }
    });
});
