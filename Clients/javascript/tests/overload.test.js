import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { backoff } from "../lib/backoff.js";
import { now } from "../lib/clock.js";
import { Events } from "../lib/events.js";
import { Lease } from "../lib/lease.js";
import { BUSY, DONE, NO_LEADER, UNKNOWN, until, withSite } from "./machines.js";

/** Milliseconds of `Retry-After: 1`. Timers may fire a millisecond early. */
const SECOND = 995;
const refuseTwice = (site) => (site.answer = () => (site.log.length <= 2 ? BUSY : DONE));
const assertPauses = (site) => assert.ok(site.gaps.length >= 2 && site.gaps.every((gap) => gap >= SECOND), `${site.gaps}`);

describe("an overloaded cluster", { concurrency: true }, () => {
    it("pauses grow, differ, and end within two seconds", () => {
        const pauses = (retryAfter, next = backoff()) => Array.from({ length: 12 }, () => next(retryAfter));
        const [untimed, timed, failover] = [pauses(0), pauses(1), pauses(undefined)];
        assert.ok(untimed[0] <= 0.2 && untimed.slice(3).every((pause) => pause >= 0.8 && pause < 2), `${untimed}`);
        assert.ok(timed.every((pause) => pause >= 1 && pause < 2) && new Set(timed).size === 12, `${timed}`);
        assert.ok(failover[0] <= 0.04 && failover[11] >= 0.25 && failover[11] <= 0.5, `${failover}`);
    });

    it("a request waits for Retry-After, and then waits only for the rest of its time", withSite(async (site) => {
        refuseTwice(site);
        await (await site.connect()).ask("POST", "/take", { body: '{"template":[],"timeout":30}', wait: 30 });
        assertPauses(site);
        assert.ok(JSON.parse(site.log[2].body).timeout <= 28, site.log[2].body);
    }));

    it("a subscription waits for Retry-After", withSite(async (site) => {
        refuseTwice(site);
        for await (const _ of new Events(await site.connect(), "/v1/spaces/s", [], { from: "4.0" })) break;
        assertPauses(site);
    }));

    it("a subscription that ends at once is repeated ever more slowly", withSite(async (site) => {
        site.answer = (_, response) => void response.writeHead(200, { "Content-Type": "text/event-stream" }).end('id: 4.0\n\nevent: error\ndata: {"code":"busy","error":"no"}\n\n');
        const events = new Events(await site.connect(), "/v1/spaces/s", [], { from: "4.0", signal: AbortSignal.timeout(1400) });
        await assert.rejects(events[Symbol.asyncIterator]().next());
        assert.ok(site.log.length <= 5, `${site.gaps}`);
    }));

    for (const hasThread of [true, false]) {
        it(`a renewal waits for Retry-After ${hasThread ? "in the thread, and the main thread adds none" : "without a thread"}`, withSite(async (site) => {
            const servers = await site.connect();
            if (hasThread) await servers.keeper.start();
            site.answer = () => BUSY;
            const lease = new Lease(7.2, now(), { path: "/renew", gone: "gone" }, () => new Error("lost"));
            const { stop } = servers.keeper.keep(lease);
            // The thread keeps the short period. The main thread steps in when the test makes the lease older than half of the long one.
            lease.seconds = 600;
            if (hasThread) await until(() => lease.isRetried);
            lease.state[0] -= 400_000;
            await until(() => site.log.length >= 3).finally(stop);
            servers.keeper.rest();
            assertPauses(site);
        }));
    }

    it("the timeout ends a longer pause", withSite(async (site) => {
        site.answer = () => [503, BUSY[1], { "Retry-After": "60" }];
        const began = performance.now();
        await assert.rejects((await site.connect(0.5)).ask("POST", "/write"), { code: "busy", mayBeDone: false, retryAfter: 60 });
        assert.ok(performance.now() - began < 30_000);
        assert.equal(site.log.length, 1);
    }));

    it("an unknown outcome stays unknown after busy", withSite(async (site) => {
        site.answer = () => (site.log.length === 1 ? UNKNOWN : BUSY);
        await assert.rejects((await site.connect(1)).ask("POST", "/write"), { code: "outcome-unknown", mayBeDone: true });
    }));

    it("a failover ignores Retry-After", withSite(async (site) => {
        const stopping = [503, { code: "busy", error: "this server is stopping; ask another one" }, BUSY[2]];
        site.answer = () => (site.log.length > 8 ? DONE : site.log.length % 2 ? NO_LEADER : stopping);
        assert.deepEqual((await (await site.connect(4)).ask("POST", "/write")).json, { ok: true });
    }));

    it("each attempt at a slow server gets more time", withSite(async (site) => {
        site.answer = () => sleep(700, DONE);
        await (await site.connect()).ask("POST", "/write", { attempt: 0.2 });
        assert.ok(site.log.length <= 4, `${site.log.length}`);
    }));

    it("a large request is sent once although it takes longer than an attempt", withSite(async (site) => {
        site.answer = () => sleep(700, DONE);
        await (await site.connect()).ask("POST", "/write", { attempt: 0.2, body: "x".repeat(500_000) });
        assert.equal(site.log.length, 1);
    }));
});
