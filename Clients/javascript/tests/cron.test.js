import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { Cron } from "../lib/testing/cron.js";

test("schedules are due when all languages say so", async () => {
    const cases = JSON.parse(await readFile(new URL("../../../Tests/Clients/cron.json", import.meta.url), "utf8"));
    assert.ok(cases.length > 50);
    for (const { cron, zone, after, next, error } of cases) {
        const ask = () => new Date(new Cron(cron, zone).next(Date.parse(after ?? "2026-12-22"))).toISOString().replace(".000", "");
        if (error) assert.throws(ask, { code: "malformed" }, cron);
        else assert.equal(ask(), next, `${cron} in ${zone} after ${after}`);
    }
});
