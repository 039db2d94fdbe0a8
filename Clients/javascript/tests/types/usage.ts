// Uses the declarations as a TypeScript program would. This file is type-checked, and never run.
import { connect as made } from "../../lib/client.js";
import { any, between, connect, type Value } from "starling";

const client = await connect();
const jobs = client.space("jobs");
await jobs.write("resize", "cat.png", 640, new Uint8Array(2), 2n ** 60n, { a: [null] });

const width: number | null = await jobs.take(["resize", any(String), between(1, 800)], { timeout: 10 }, async ([kind, file, width], held) => {
    const texts: [string, string] = [kind, file];
    await held.finish({ write: { space: client.space("done"), tuple: texts } });
    return width;
});
const found = await jobs.read(["resize", any(BigInt), any, null, 5]);
if (found) {
    const all: [string, bigint, Value, Value, number] = found;
    all.at(width ?? 0);
}
for await (const event of jobs.events([any(String), any(Boolean)], { from: "12.0" })) {
    const flag: boolean = event.fields[1];
    if (flag) break;
}
const page = await jobs.readAll([any(Uint8Array)], { limit: 5 });
const bytes: Uint8Array[] = page.map(({ fields: [only] }) => only);
await jobs.update(["visits", any(Number)], ([name, count]) => [name, count + bytes.length]);
await client.queue("photos").work((job) => job.toUpperCase(), { timeout: 1 });
const ids: bigint[] = await client.queue("photos").addAll(["a", "b"], { priority: "low", delay: 60, then: "albums" });
await client.queue("photos").work(async (job, { attempt, signal, progress }) => (signal.aborted ? job : `${attempt}`), { attempts: 3, concurrency: 4, limit: 60 });
await client.queue("photos").work((job, held) => held.finish({ write: { space: "done", tuple: [job] } }, { result: job }));
const sum: number = await client.counter("visits").add(ids.length);
if (!(await client.limiter("api", 5, 1).wait({ timeout: sum }))) await jobs.writeAll([["a", 1], ["b"]], { lease: 60 });
const token: bigint | null = await client.lock("db").use((token) => token);
await client.run({ guard: { take: { space: jobs, template: ["a", any] } }, steps: [{ write: { space: "b", tuple: ["a", token] } }] });

// @ts-expect-error: a function is no value
await jobs.write(() => 5);
// @ts-expect-error: the second field is a string
await jobs.take(["resize", any(String)], ([, file]) => file * 2);
// @ts-expect-error: there is no such option
await jobs.read(["resize"], { timeOut: 5 });

// @ts-expect-error: there is no such priority
await client.queue("photos").add("a", { priority: "urgent" });

// The declarations must match the implementation.
const declared: typeof connect = made;
export { declared };
