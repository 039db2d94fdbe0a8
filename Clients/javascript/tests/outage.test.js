import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import http from "node:http";
import https from "node:https";
import { tmpdir } from "node:os";
import { test } from "node:test";
import { promisify } from "node:util";

import { withMembers } from "../lib/addresses.js";
import { Client } from "../lib/client.js";
import { StarlingError } from "../lib/errors.js";
import { Servers } from "../lib/servers.js";
import { Store } from "../lib/store.js";
import { MemoryServers } from "../lib/testing/servers.js";

const run = promisify(execFile);
const JSON_TYPE = { "Content-Type": "application/json" };
const answer = (_, response) => response.writeHead(200, { ...JSON_TYPE, "Starling-Position": "1.0" }).end('{"cluster_id":"c","members":[]}');

async function listen(context, server) {
    await once(server.listen(0, "127.0.0.1"), "listening");
    context.after(() => server.close().closeAllConnections());
    return `127.0.0.1:${server.address().port}`;
}

/** Returns a client whose next `outage.requests` requests fail. */
function flaky(context) {
    const [servers, outage] = [new MemoryServers(), { requests: 0 }];
    const ask = servers.ask.bind(servers);
    servers.ask = (...request) => (outage.requests-- > 0 ? Promise.reject(new StarlingError("unreachable", "away")) : ask(...request));
    servers.logger = { warn() {} };
    const client = new Client(new Store(servers, 30));
    context.after(() => client.close());
    return { client, outage };
}

test("a page of a proxy is an outage once the cluster has answered", async (context) => {
    const pages = [];
    const proxy = http.createServer((request, response) => {
        const page = request.method === "POST" && pages.pop();
        if (page) response.writeHead(page[0], page[1].startsWith("{") ? JSON_TYPE : {}).end(page[1]);
        else answer(request, response);
    });
    const servers = new Servers([`http://${await listen(context, proxy)}`], { requestTimeout: 60 });
    await servers.meet();
    await servers.ask("POST", "/");
    for (const page of [[200, "soon"], [200, "{}"], [401, "who?"], [404, '{"code":404,"error":"no route"}'], [521, "down"]]) {
        pages.push(page);
        assert.equal((await servers.ask("POST", "/")).json.cluster_id, "c");
    }
    pages.push([413, "too large"]);
    await assert.rejects(servers.ask("POST", "/"), { status: 413 });
});

test("a release in an outage throws nothing, and is delivered later", async (context) => {
    const { client, outage } = flaky(context);
    assert.equal(await client.lock("db", { lease: 600 }).use(() => (outage.requests = 2)), 2);
    assert.ok(await client.lock("db").acquire());
});

test("only endless waits outlast an outage", async (context) => {
    const { client, outage } = flaky(context);
    const space = client.space("s");
    await space.write("tea");
    const waits = [
        (options) => client.lock("db").acquire(options),
        (options) => client.limiter("api", 1, 1).wait(options),
        (options) => space.read(["tea"], options),
        (options) => space.take(["tea"], options),
    ];
    for (const wait of waits) {
        outage.requests = 3;
        await assert.rejects(wait({ timeout: 0 }), { code: "unreachable" });
        assert.ok(await wait({ timeout: Infinity }));
    }
});

test("the other servers are found at the default port", () => {
    assert.deepEqual(withMembers(["https://10.0.0.1"], [{ http: "10.0.0.1:443" }, { http: "10.0.0.2:443" }]), ["https://10.0.0.1", "https://10.0.0.2"]);
});

test("the servers of a client file are checked against its name, and one may be dead", async (context) => {
    const cwd = await mkdtemp(`${tmpdir()}/starling-`);
    context.after(() => rm(cwd, { recursive: true }));
    await run("openssl", "req -x509 -newkey ed25519 -nodes -keyout key -out pem -subj /CN=site -addext subjectAltName=DNS:site.invalid".split(" "), { cwd });
    const living = https.createServer({ key: await readFile(`${cwd}/key`), cert: await readFile(`${cwd}/pem`) }, answer);
    const dead = http.createServer().on("connection", (socket) => socket.destroy());
    const servers = [await listen(context, dead), await listen(context, living)].map((address) => ({ client: address, http: address }));
    const connect = async (tlsName) => {
        await writeFile(`${cwd}/client.json`, JSON.stringify({ cluster: "c", servers, tlsName }));
        const code = `import("${new URL("../index.js", import.meta.url)}").then(({ connect }) => connect({ clientFile: "client.json", wait: false }))`;
        await run(process.execPath, ["-e", code], { cwd, env: { HOME: cwd, NODE_EXTRA_CA_CERTS: "pem" } });
    };
    await connect("site.invalid");
    await assert.rejects(connect("other.invalid"), /ERR_TLS_CERT_ALTNAME_INVALID/);
});
