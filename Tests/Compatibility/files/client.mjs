// Uses all that the JavaScript package offers, as a program does, and prints each result as a line of JSON.
// The check installs the package beside it and names the cluster in STARLING_CLIENT_FILE. It prints nothing that differs each time.
/* oxlint-disable unicorn/no-thenable -- an option of jobs */
import { setTimeout as sleep } from "node:timers/promises";

import { any, between, bind, bound, connect, idOf, PermanentError, prefix, regex, StarlingError } from "starling";
import { connect as connectInMemory } from "starling/testing";

/** Prints a result. What JSON does not know is printed as a word with its type. */
function say(name, result) {
    const known = (_, value) => {
        if (value instanceof Uint8Array) return `bytes ${[...value]}`;
        return ["bigint", "symbol"].includes(typeof value) ? `${typeof value} ${String(value)}` : value;
    };
    console.log(JSON.stringify([name, result ?? null], known));
}

/** Prints as what kind of error a call fails, and with which code. */
async function fails(name, call) {
    try {
        say(name, await call());
    } catch (error) {
        say(name, error instanceof StarlingError ? { code: error.code, status: error.status ?? null, mayBeDone: error.mayBeDone } : error.constructor.name);
        if (error instanceof StarlingError) say(`${name}: retry after`, error.retryAfter);
    }
}

const client = await connect({ requestTimeout: 30, sessionTimeout: 30 });

// Spaces
const space = client.space("javascript");
say("name", space.name);
const events = space.events(["a", any(Number)]);
await events.start();
const { id, position } = await space.write("a", 1);
say("write", [typeof id, typeof position]);
const key = { lease: 600, key: "javascript" };
say("a key", (await space.writeTuple(["k"], key)).id === (await space.writeTuple(["k"], key)).id);
say("write if absent", [await space.writeIfAbsent(["a", 1], ["a", any]), typeof (await space.writeIfAbsent(["b"], ["b"], { lease: 60 }))]);
say("put", (await space.put(["a", 2], ["a", any(Number)])).id === id);
say("read", await space.read(["a", any(Number)], { timeout: 5, consistency: "linearizable" }));
say("read nothing", await space.read(["nothing"], { consistency: "local" }));
say("renew", [await space.renew(id, 60), await space.renew(id, Infinity), await space.renew(1n, 60)]);
say("replace", [await space.replace(id, "a", 3), await space.replace(1n, "a", 3)]);
say("update", await space.update(["a", any(Number)], ([name, number]) => [name, number + 1], { timeout: 5 }));
const told = [];
for await (const event of events) {
    told.push([event.kind, event.fields, event.caller, event.id === id, typeof event.position]);
    if (told.length === 4) break;
}
say("events", told);
say("move", [await space.move(["a", any], client.space("javascript other")), await client.space("javascript other").count([any, any])]);
say("remove", [await space.remove((await space.write("gone")).id), await space.remove(id)]);

const values = [null, true, -1, 2n ** 60n, 0.5, "é", new Uint8Array([0, 255]), Symbol.for("s"), [1, ["x"]], { k: null }];
for (const [number, value] of values.entries()) await space.write("value", number, value);
say("values", (await space.readAll(["value", any, any])).map(({ fields }) => fields[2]));
const types = [String, Number, BigInt, Boolean, Uint8Array, Array, Object, Symbol, null];
const patterns = [...types.map((type) => any(type)), prefix("é"), regex(/^.$/), between(0, 1), between(0, 1, { open: true })];
say("patterns", await Promise.all(patterns.map((pattern) => space.count(["value", any, pattern]))));
const page = await space.readAll(["value", any, any], { limit: 3, order: "newest" });
say("a page", page.map(({ fields }) => fields[1]));
say("the next page", (await space.readAll(["value", any, any], { order: "newest", after: page.next })).map(({ fields }) => fields[1]));
say("take all", (await space.takeAll(["value", between(4, 9), any], { limit: 5 })).length);
say("take", await space.take(["value", any, any], { timeout: 5 }));
const many = await space.writeAll(Array.from({ length: 1200 }, (_, number) => ["many", number]), { lease: 600 });
say("write all", [many.length, many.every(({ id }, index) => !index || id > many[index - 1].id), await space.count(["many", any])]);
const past = new Date(Date.UTC(2001, 0));
for (const when of [{ delay: 600 }, { at: 1 }, { at: past }]) await space.writeAll([["later", Object.keys(when)[0]]], when);
say("tuples that show later", (await space.readAll(["later", any])).map(({ fields }) => fields[1]));

// Tuples that are taken to work on them
const [jobs, results] = [client.space("javascript jobs"), client.space("javascript results")];
for (const number of [1, 2, 3, 4]) await jobs.write("job", number);
say("work on a tuple", await jobs.take(["job", any(Number)], { timeout: 5 }, async ([, number], job) => [number, typeof job.id, job.signal.aborted]));
const held = await jobs.hold(["job", any(Number)]);
say("held", held.fields);
await held.release();
await (await jobs.hold(["job", any(Number)])).finish({ write: { space: results, tuple: ["done"] } });
const unique = { absent: { space: results, template: ["done"] } };
say("finish unless done", await (await jobs.hold(["job", any(Number)])).finishUnlessDone(unique));
await (await jobs.hold(["job", any(Number)])).acknowledge();
say("nothing is left", [await jobs.count([any, any]), await results.count(["done"]), await jobs.hold(["job", any])]);

// Transactions
await jobs.write("x", 5);
const moving = { write: { space: "javascript b", tuple: [bound("n"), idOf(0)], lease: 60 } };
const move = { guard: { take: { space: jobs, template: ["x", bind("n")] } }, steps: [moving] };
const done = await client.run(move, { timeout: 5 });
say("a transaction", [done.alternative, done.results[0].fields, done.results.length]);
say("a transaction that waits in vain", await client.run([move], { timeout: 0.1 }));
await fails("a transaction that fails", () => client.run({ steps: [{ take: { space: jobs, template: ["x", any] } }] }));
const later = [{ delay: 600 }, { at: 1 }, { at: past }].map((when, number) => ({ write: { space: "javascript later", tuple: [number], ...when } }));
await client.run({ steps: later });
const read = { space: "javascript later", template: [bind("n", Number)] };
const add = { guard: { read }, steps: [{ replace: { step: 0, tuple: [bound("n", { plus: 5 })] } }] };
say("a transaction that adds", [(await client.run(add)).results[0].fields, await client.space("javascript later").count([6])]);

// The queue, the lock, the election and sessions
const queue = client.queue("javascript queue");
const job = await queue.add("tea");
say("work", await queue.work((what) => what.toUpperCase(), { timeout: 0.1, attempts: 2 }));
say("a result", [await queue.result(job, { timeout: 5 }), await queue.result(1n)]);
const lock = client.lock("javascript lock", { holder: "ada", lease: 20 });
say("a lock", await lock.use(async (token, signal) => [typeof token, signal.aborted, await client.lock("javascript lock").acquire({ timeout: 0.1 })]));
say("whether a lock is held", [await lock.use(() => lock.isHeld), lock.isHeld]);
const election = client.election("javascript", { candidate: "ada", lease: 20 });
say("an election", typeof (await election.acquire({ timeout: 5 })));
await election.release();
const session = await client.openSession({ timeout: 30, leaving: [{ space: "javascript wills", tuple: ["gone"], lease: 60 }] });
await session.leave([]);
await session.space("javascript session").write("a");
say("a session", [await session.space("javascript session").take(["a"]), session.signal.aborted]);
await session.end();
const visits = client.counter("javascript");
say("a counter", [await visits.value(), await visits.add(), await visits.add(5), await visits.add(-2), await visits.value()]);
const calls = client.limiter("javascript", 2, 600);
say("a limiter", [await calls.wait(), await calls.wait({ timeout: 5 }), await calls.wait({ timeout: 0.1 })]);

// What can be said of a job
const options = client.queue("javascript options");
const all = { attempts: 2, limit: 60, keep: 600 };
const upper = (what) => what.toUpperCase();
const low = await options.add("low", { priority: "low", ...all });
await options.add("normal", { priority: "normal" });
await options.add("high", { priority: "high" });
const order = [];
say("work by priority", [await options.work((what) => (order.push(what), what), { timeout: 0 }), order, await options.result(low)]);
const drinks = await options.addAll(["tea", "milk"], { priority: "low", ...all });
say("add all", [await options.work(upper, { timeout: 0, concurrency: 2, ...all }), await Promise.all(drinks.map((id) => options.result(id)))]);
const [soon, [muchLater]] = [await options.add("later", { delay: 0.2 }), await options.addAll(["much later"], { delay: 600 })];
const taken = await options.take({ timeout: 30 });
say("a job for later", [taken.id === soon, taken.fields, await options.finish(taken, "done"), await options.result(soon)]);
say("delete a job", [await options.delete(muchLater), await options.delete(muchLater)]);
const today = await options.add("tea", { at: past, unique: "today" });
say("a unique job", [(await options.add("milk", { at: 1, unique: "today" })) === today, await options.work(upper, { timeout: 0 })]);
say("a unique job after the other", (await options.add("tea", { unique: "today" })) > today);
const chain = ["javascript second", "javascript third"];
const first = await client.queue("javascript first").add("tea", { then: chain });
for (const name of ["javascript first", ...chain]) await client.queue(name).work((what) => `${what}!`, { timeout: 0 });
say("the result of a chain", await client.queue(chain[1]).result(first));

// Jobs that fail, and those that are given up
const failures = client.queue("javascript failures");
const failing = await failures.add("tea", { priority: "high" });
const fail = async () => await failures.fail(await failures.take({ timeout: 30 }), "no water", 2);
say("fail", [await fail(), await fail()]);
say("failed", (await failures.failed()).map(({ id, job, error }) => [id === failing, job, error]));
say("retry", [(await failures.retry(failing)) > failing, await failures.retry(failing)]);
const retried = await failures.take({ timeout: 5 });
say("a job that is retried", retried.fields.slice(0, 3));
await retried.release();
const late = client.queue("javascript late");
await late.add("tea", { limit: 0.2, attempts: 1 });
const slow = (_, { signal }) => sleep(30_000, "late", { signal });
say("a job that takes too long", [await late.work(slow, { timeout: 0 }), (await late.failed()).map(({ job }) => job)]);
await late.add("tea");
await fails("work that fails", () => late.work(() => null.length));
await late.pause();
const paused = await late.work(upper, { timeout: 0 });
await late.resume();
say("a pause", [paused, await late.work(upper, { timeout: 0 })]);

// Jobs whose results somebody waits for, and those that come again and again
const questions = client.queue("javascript questions");
const working = questions.work(
    async (question, { id, attempt, signal, progress }) => {
        if (question !== "tea?") throw new Error("nobody knows");
        await progress("half");
        return JSON.stringify([typeof id, attempt, signal.aborted, await questions.progress(id)]);
    },
    { attempts: 1 },
);
say("ask", JSON.parse(await questions.ask("tea?")));
await fails("ask what nobody knows", () => questions.ask("why?", { timeout: 30 }));
questions.stop();
say("stop", await working);
say("ask nobody", [await questions.ask("tea?", { timeout: 0.1 }), await questions.progress(1n)]);
for (const cron of ["@daily", "0 7 * * mon-fri"]) {
    await questions.schedule("report", cron, "weather", { zone: "Europe/Berlin", priority: "high", then: "javascript mail", ...all });
}
say("schedules", (await questions.schedules()).map(({ id, ...schedule }) => [typeof id, schedule]));
say("unschedule", [await questions.unschedule("report"), await questions.unschedule("report")]);

// The state of a job, its headers and back-off, and the numbers of a queue's jobs
const [states, headers, seen] = [client.queue("javascript states"), { traceparent: "00-1" }, []];
const ids = [await states.add("tea", { headers, backoff: 600 }), ...(await states.addAll(["milk", "mud"], { headers, backoff: [600, 900] }))];
say("a waiting job", [(await states.state(ids[0])).status, (await states.state(String(ids[0]))).job, (await states.state(1n)).status]);
async function brew(what, current) {
    const state = await states.state(current.id);
    seen.push([what, current.headers, state.status, state.startedAt instanceof Date, Boolean(state.worker)]);
    if (what === "mud") throw new PermanentError("no drink");
    if (what === "milk") throw new Error("sour");
}
const onFailure = (failure) => seen.push({ ...failure, id: ids.includes(failure.id), error: failure.error.message });
say("work with a hook", [await states.work(brew, { timeout: 0, attempts: 3, backoff: 700, onFailure }), seen]);
for (const [number, name] of ["done", "delayed", "failed"].entries()) {
    const state = await states.state(ids[number]);
    const times = [state.addedAt, state.dueAt, state.finishedAt].map((time) => time instanceof Date);
    say(`a ${name} job`, [state.status, state.job, state.attempts, state.result, state.progress, Boolean(state.traceback), times]);
}
say("counts", await states.counts());
say("clear", [await states.clear(), await states.counts()]);
await states.schedule("report", "@yearly", "weather", { unique: "report", backoff: 600, headers });
say("a schedule without overlaps", (await states.schedules()).map(({ id, ...schedule }) => [typeof id, schedule]));
const chained = client.queue("javascript first");
say("wait for a chain", [await chained.wait(first, { timeout: 30 }), (await chained.state(first)).queue]);
say("a grace", await chained.work(upper, { timeout: 0, grace: 20 }));
await fails("wait for no job", () => chained.wait(7n));

// The client for tests, and a logger
const logged = [];
const memory = await connectInMemory({ logger: { warn: () => logged.push("warn"), error: () => logged.push("error") } });
const reminders = memory.queue("javascript testing");
const [reminder, early] = [await reminders.add("tea", { delay: 3600 }), await reminders.work(upper, { timeout: 0 })];
memory.advance(3600);
say("without a server", [early, await reminders.work(upper, { timeout: 0 }), await reminders.result(reminder)]);
await reminders.add("tea", { attempts: 2, backoff: 0 });
await reminders.work(() => null.length, { timeout: 0 });
say("a logger", logged);
await memory.close();

// What is wrong is refused, and how.
await fails("no tuple", () => space.write(() => 5));
await fails("a bad expression", () => space.read([regex("(")]));
await fails("a bad space", () => client.space("").count([any]));
await fails("a bad priority", () => questions.add("tea", { priority: "urgent" }));
await fails("a bad schedule", () => questions.schedule("never", "0 0 30 2 *", "tea"));
await fails("a bad limit", () => client.limiter("javascript", 0, 1));
await fails("a bad time", () => questions.add("tea", { delay: 1e9 }));
await fails("an unknown option", () => questions.add("tea", { nonsense: 1 }));
await fails("no cluster", () => connect({ clientFile: "nowhere.json" }));
await client.close();
