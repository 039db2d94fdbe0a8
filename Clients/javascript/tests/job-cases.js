import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

/** The replies that a server and the client for tests must both give. Tests/Clients/README.md describes the format. */
export const CASES = JSON.parse(await readFile(new URL("../../../Tests/Clients/jobs.json", import.meta.url), "utf8"));

export async function replay({ store }, testCase) {
    const name = `case ${CASES.indexOf(testCase)}`;
    const known = new Map([["$queue", name], ["$next", `${name} next`]]);
    const sessions = { a: await store.borrow(), b: await store.borrow() };
    try {
        for (const [index, { verb, with: fields = {}, session = "a", queue = "$queue", reply, error }] of testCase.steps.entries()) {
            const body = JSON.stringify(fields, (_, value) => known.get(value) ?? value);
            const sending = sessions[session].change("POST", `/v1/queues/${encodeURIComponent(known.get(queue))}/${verb}`, body);
            const place = `step ${index + 1}, ${verb}`;
            if (error) await assert.rejects(sending, { code: error }, place);
            else compare((await sending).json, reply, known, place);
        }
    } finally {
        for (const session of Object.values(sessions)) store.discard(session);
    }
}

function compare(found, expected, known, place) {
    const message = `${place} is ${JSON.stringify(found)}, not ${JSON.stringify(expected)}`;
    if (expected === null) return assert.equal(found, undefined, message);
    assert.equal(typeof found, typeof expected, message);
    if (typeof expected === "string" && expected.startsWith("$") && !known.has(expected)) known.set(expected, found);
    if (typeof expected !== "object") return assert.equal(found, known.get(expected) ?? expected, message);
    if (Array.isArray(expected)) assert.equal(found.length, expected.length, message);
    for (const [name, member] of Object.entries(expected)) compare(found[name], member, known, `${place}.${name}`);
}
