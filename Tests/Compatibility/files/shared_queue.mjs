// A producer or a worker for the released package and today's. compatibility/shared_queue.py explains the arguments.
import { readdirSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

import { connect } from "starling";

const [role, name, meeting, programs, workers, ...jobs] = process.argv.slice(2);

/** Waits until `count` programs have reached this place. */
async function meet(place, count) {
    writeFileSync(`${meeting}/${place}/${name} ${role}`, "");
    while (readdirSync(`${meeting}/${place}`).length < Number(count)) await sleep(20);
}

/** Holds the first job until every worker has one. */
async function work(job) {
    await meet("holding", workers);
    return JSON.stringify([job.toUpperCase(), name]);
}

const client = await connect({ requestTimeout: 60 });
const queue = client.queue("shared");
const ids = [];
for (const job of jobs) ids.push(await queue.add(job));
await meet("added", programs);
if (role === "worker") console.log(await queue.work(work, { timeout: 0.1 }));
else console.log(JSON.stringify(await Promise.all(ids.map((id) => queue.result(id, { timeout: 60 })))));
await client.close();
