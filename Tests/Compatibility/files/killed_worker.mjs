// A worker for the released packages and today's. compatibility/killed_workers.py explains the arguments.
import { appendFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

import { connect, PermanentError } from "starling";

const [name, journal, concurrency, sessionTimeout, seconds] = process.argv.slice(2);

async function work(text, job) {
    appendFileSync(journal, `${text} ${name} ${job.attempt}\n`);
    // The job takes time, so that a kill can interrupt it.
    await sleep(Number(seconds) * 1000);
    if (text.startsWith("bad")) throw new PermanentError(text);
    if (text.startsWith("flaky") && job.attempt === 1) throw new Error(text);
    return `${text} by ${name}`;
}

const client = await connect({ requestTimeout: 60, sessionTimeout: Number(sessionTimeout) });
await client.queue("mixed").work(work, { attempts: 100, backoff: 0, concurrency: Number(concurrency) });
