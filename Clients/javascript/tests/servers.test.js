import assert from "node:assert/strict";
import { createServer } from "node:http";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

import { now } from "../lib/clock.js";
import { Events } from "../lib/events.js";
import { Lease } from "../lib/lease.js";
import { Servers } from "../lib/servers.js";

/** Tests how requests fail over between servers that misbehave on purpose. */
const open = [];
after(() => {
    for (const server of open) {
        server.closeAllConnections();
        server.close();
    }
});

async function server(answer) {
    const made = createServer(answer);
    open.push(made);
    await new Promise((resolve) => made.listen(0, "127.0.0.1", resolve));
    return `http://127.0.0.1:${made.address().port}`;
}

const say = (response, status, json) => response.writeHead(status, { "Content-Type": "application/json" }).end(JSON.stringify(json));
const good = () => server((_, response) => say(response, 200, { ok: true }));
const cluster = (addresses, requestTimeout = 60) => new Servers(addresses, { requestTimeout });

test("a server that hangs, breaks off or has no leader is left for another", async () => {
    const hangs = await server(() => {});
    const breaks = await server((request) => request.socket.destroy());
    const leaderless = await server((_, response) => say(response, 503, { code: "no-leader", error: "no leader" }));
    const servers = cluster([hangs, breaks, leaderless, await good()]);
    assert.deepEqual((await servers.ask("POST", "/v1/x", { attempt: 0.2 })).json, { ok: true });
});

test("the only server is met although it is silent at first", async () => {
    const ready = sleep(2000);
    const busy = await server((_, response) => ready.then(() => say(response, 200, { cluster_id: "c", members: [] })));
    await cluster([busy]).meet("c");
});

test("the only address is met although the server behind it dies during the greeting", async () => {
    const answers = [(request) => request.socket.destroy(), (_, response) => response.writeHead(502).end(), (_, response) => say(response, 200, { cluster_id: "c", members: [] })];
    await cluster([await server((request, response) => answers.shift()(request, response))]).meet("c");
    const broken = await server((request) => request.socket.destroy());
    await assert.rejects(cluster([broken]).meet("c"), { code: "unreachable" });
});

test("a subscriber leaves a server that says that it is cut off, and goes on where it was", async () => {
    const stream = (...blocks) => (response) => response.writeHead(200, { "Content-Type": "text/event-stream" }).write(blocks.map((block) => `${block}\n\n`).join(""));
    const write = (position, number) => `id: ${position}\nevent: write\ndata: {"id":"${number}","tuple":[${number}],"caller":""}`;
    const asked = [];
    const cutOff = await server((request, response) => {
        asked.push(request.url);
        stream(write("5.0", 1), 'event: error\ndata: {"code":"no-leader","error":"cut off"}')(response);
    });
    const well = await server((request, response) => {
        asked.push(request.url);
        stream(write("6.0", 2))(response);
    });
    const seen = [];
    for await (const { position } of new Events(cluster([cutOff, well]), "/v1/spaces/s", [], { from: "4.0" })) if (seen.push(position) === 2) break;
    assert.deepEqual(seen, ["5.0", "6.0"]);
    assert.deepEqual(asked.map((url) => url.split("from=")[1]), ["4.0", "5.0"]);
});

test("what is given up ends, also after Node has collected its garbage", async () => {
    setFlagsFromString("--expose-gc");
    const collect = runInNewContext("gc");
    const begins = await server(({ url }, response) => response.writeHead(200, { "Content-Type": url.includes("/events") ? "text/event-stream" : "application/json" }).write(" "));
    const collecting = setInterval(collect, 10);
    try {
        const controller = new AbortController();
        const events = new Events(cluster([begins]), "/v1/spaces/s", [], { from: "4.0", signal: controller.signal });
        const next = events[Symbol.asyncIterator]().next();
        next.catch(() => {});
        await sleep(200);
        controller.abort(new Error("enough"));
        await assert.rejects(next, { message: "enough" });
        // A server that stops in the middle of its response.
        assert.deepEqual((await cluster([begins, await good()]).ask("POST", "/v1/x", { attempt: 0.2 })).json, { ok: true });
    } finally {
        clearInterval(collecting);
    }
});

test("it says whether something may have been done when no server answers", async () => {
    const leaderless = await server((_, response) => say(response, 503, { code: "no-leader", error: "there is no leader" }));
    const late = await server((_, response) => say(response, 504, { code: "outcome-unknown", error: "late" }));
    await assert.rejects(cluster([leaderless], 0.2).ask("POST", "/"), { code: "no-leader", mayBeDone: false, message: /there is no leader/ });
    await assert.rejects(cluster([leaderless, late], 0.2).ask("POST", "/"), { code: "outcome-unknown", mayBeDone: true });
    const gone = await good();
    open.pop().close();
    await assert.rejects(cluster([gone], 0.2).ask("POST", "/"), { code: "unreachable", mayBeDone: false });
});

test("what is refused is not sent again, and what is no server's answer is named", async () => {
    let count = 0;
    const refuses = await server((_, response) => say(response, ++count && 400, { code: "malformed", error: "tuple[0]: no" }));
    await assert.rejects(cluster([refuses]).ask("POST", "/"), { code: "malformed", status: 400, message: "tuple[0]: no" });
    assert.equal(count, 1);
    const page = await server((_, response) => response.end("<html>"));
    await assert.rejects(cluster([page]).ask("POST", "/"), { code: "unexpected", message: /does not answer as a Starling server does/ });
    const elsewhere = await server((_, response) => response.writeHead(302, { Location: page }).end());
    // A token must not follow a redirect.
    await assert.rejects(cluster([elsewhere], 0.2).ask("POST", "/"), { code: "outcome-unknown" });
});

test("the requests in flight are limited, and waiting ones do not block others", async () => {
    let now = 0, most = 0;
    const address = await server(async (request, response) => {
        if (request.url === "/waits") return;
        most = Math.max(most, ++now);
        await sleep(5);
        now--;
        say(response, 200, {});
    });
    const servers = cluster([address], 60);
    const stop = new AbortController();
    const waiting = Array.from({ length: 50 }, () => servers.ask("POST", "/waits", { wait: 60, signal: stop.signal }).catch((error) => error.name));
    await Promise.all(Array.from({ length: 100 }, () => servers.ask("POST", "/")));
    assert.ok(most <= 32, `${most} at once`);
    stop.abort();
    assert.deepEqual(new Set(await Promise.all(waiting)), new Set(["AbortError"]));
});

test("a server that falls silent is left at once, by whoever waits for long, too, and is not asked again", async () => {
    const asked = [];
    let isFrozen = false;
    const freezes = await server((request, response) => {
        if (isFrozen) return asked.push(request.url);
        if (request.url === "/livez") response.end("ok");
        if (request.url.includes("/events")) response.writeHead(200, { "Content-Type": "text/event-stream" }).write(": starling\n\n");
    });
    const well = await server((request, response) => {
        if (request.url.includes("/events")) response.writeHead(200, { "Content-Type": "text/event-stream" }).write('id: 5.0\nevent: write\ndata: {"id":"1","tuple":[1],"caller":""}\n\n');
        else say(response, 200, { ok: true });
    });
    const servers = cluster([freezes, well]);
    const waiting = servers.ask("POST", "/waits", { wait: 3600 });
    const event = new Events(servers, "/v1/spaces/s", [], { from: "4.0" })[Symbol.asyncIterator]().next();
    // The server is alive, so the requests keep waiting there.
    assert.equal(await Promise.race([waiting, event, sleep(1500)]), undefined);
    isFrozen = true;
    const began = performance.now();
    assert.deepEqual((await waiting).json, { ok: true });
    assert.equal((await event).value.position, "5.0");
    assert.ok(performance.now() - began < 3000, `${performance.now() - began} ms`);
    for (let number = 0; number < 5; number++) await servers.ask("POST", "/later");
    assert.deepEqual(new Set(asked), new Set(["/livez"]));
});

test("a stream that falls silent is left, though a proxy's other servers answer", async () => {
    let streams = 0;
    const proxy = await server((request, response) => {
        if (request.url === "/livez") return response.end("ok");
        response.writeHead(200, { "Content-Type": "text/event-stream" });
        response.write(++streams === 1 ? ": starling\n\n" : 'id: 5.0\nevent: write\ndata: {"id":"1","tuple":[1],"caller":""}\n\n');
    });
    const events = new Events(cluster([proxy]), "/v1/spaces/s", [], { from: "4.0", silence: 0.1 });
    assert.equal((await events[Symbol.asyncIterator]().next()).value.position, "5.0");
});

test("whoever gets no events learns that a proxy holds them back", async () => {
    const buffers = await server(({ url }, response) => url === "/livez" && response.end("ok"));
    const events = new Events(cluster([buffers]), "/v1/spaces/s", [], { from: "4.0", beginning: 0.1 });
    await assert.rejects(events[Symbol.asyncIterator]().next(), { code: "unexpected", message: /proxy/ });
});

test("a lease is renewed in time, and a long one not as fast as servers answer", async () => {
    const renewed = { short: 0, long: 0, endless: 0 };
    const servers = cluster([await server(({ url }, response) => say(response, 200, (renewed[url.slice(1)]++, {})))]);
    await servers.keeper.start();
    const kept = Object.entries({ short: 0.6, long: 100 * 86_400, endless: Infinity }).map(([name, seconds]) => {
        const lease = new Lease(seconds, now(), { path: `/${name}`, gone: "gone" }, () => new Error("lost"));
        return { lease, ...servers.keeper.keep(lease) };
    });
    await sleep(1500);
    assert.deepEqual(kept.map(({ lease }) => lease.signal.aborted), [false, false, false]);
    for (const { stop } of kept) stop();
    servers.keeper.rest();
    assert.ok(renewed.short >= 3 && renewed.short < 15, `${renewed.short}`);
    assert.deepEqual([renewed.long, renewed.endless], [0, 0]);
});
