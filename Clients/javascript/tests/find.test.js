import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { after, afterEach, before, test } from "node:test";

import { connect } from "../index.js";
import { Demo } from "./demo.js";

/** Tests where the client looks for a cluster, and its messages when something is missing. */
let demo;
before(async () => (demo = await Demo.start()));
after(() => demo?.end());
afterEach(() => {
    for (const name of Object.keys(process.env)) if (/^(STARLING|XDG)_/.test(name)) Reflect.deleteProperty(process.env, name);
});

const config = (name, text) => {
    const folder = join(demo.home, name, "starling");
    mkdirSync(folder, { recursive: true });
    for (const [file, content] of Object.entries(text)) writeFileSync(join(folder, file), content);
    process.env.XDG_CONFIG_HOME = join(demo.home, name);
    return folder;
};

async function works(settings) {
    const client = await connect(settings);
    const { id } = await client.space("found").write(1);
    await client.space("found").remove(id);
    await client.close();
    return client.store.servers.addresses;
}

async function fails(settings, code, ...words) {
    // A long timeout distinguishes an immediate error from one that comes after retries.
    process.env.STARLING_REQUEST_TIMEOUT ??= "180";
    const started = performance.now();
    await assert.rejects(connect(settings), (error) => {
        assert.equal(error.code, code, error.stack);
        for (const word of words) assert.ok(error.message.includes(word), error.message);
        return true;
    });
    assert.ok(performance.now() - started < 60_000);
}

test("it finds the demo, by whatever names it", async () => {
    const all = [0, 1, 2].map((number) => demo.address(number));
    const { "client-file": clientFile, servers } = demo.context;
    assert.deepEqual(await works(), all);
    assert.deepEqual((await works(`localhost:${demo.ports + 41}`)).length, 3);
    process.env.XDG_CONFIG_HOME = "/nowhere";
    assert.deepEqual(await works({ clientFile }), all);
    process.env.STARLING_CLIENT_FILE = clientFile;
    assert.deepEqual(await works(), all);
    process.env.STARLING_SERVERS = servers[1];
    assert.equal((await works())[0], all[1]);
    process.env.STARLING_WEB = all[2];
    assert.equal((await works())[0], all[2]);
    Reflect.deleteProperty(process.env, "STARLING_WEB");
    Reflect.deleteProperty(process.env, "STARLING_SERVERS");
    Reflect.deleteProperty(process.env, "STARLING_CLIENT_FILE");
    config("file", { "config.yaml": `# mine\nclient-file: "${clientFile}" # of the demo\nuser: ada\n` });
    assert.deepEqual(await works(), all);
});

test("what is missing is said at once, with what to do", async () => {
    config("none", {});
    await fails(undefined, "no-cluster", "starling demo", "STARLING_CLIENT_FILE");
    config("gone", { "context.json": '{"servers":["127.0.0.1:7460"],"client-file":"/gone/client.json"}' });
    await fails(undefined, "no-cluster", "/gone/client.json", "has that demo ended?");
    // No process has this number, so that demo was killed. It must not hide the server of this machine.
    config("killed", { "context.json": '{"servers":["127.0.0.1:7460"],"client-file":"/gone/client.json","pid":4194304}' });
    await fails(undefined, "no-cluster", "no cluster is known");
    await fails({ clientFile: join(demo.home, "gone/starling/context.json") }, "malformed", "is not the client file");
    await fails({ address: "http://127.0.0.1:9", wait: false }, "unreachable", "Is the cluster running?");
    // The program may be a worker, so only its first other request is refused.
    const early = await connect(`http://127.0.0.1:${demo.ports + 20}`);
    await assert.rejects(early.space("found").write(1), { code: "unreachable", message: /port 7480 and not 7460/ });
    await fails("ftp://localhost", "malformed", "ftp://localhost");
    process.env.STARLING_REQUEST_TIMEOUT = "soon";
    await fails(undefined, "malformed", "STARLING_REQUEST_TIMEOUT");
});

test("another cluster at the same address is noticed", async () => {
    const server = createServer((_, response) => response.setHeader("Content-Type", "application/json").end('{"cluster_id":"00000000000000aa","members":[]}'));
    await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
    const http = `127.0.0.1:${server.address().port}`;
    const folder = config("other", { "client.json": JSON.stringify({ cluster: "00000000000000bb", servers: [{ name: "a", client: "127.0.0.1:1", http }] }) });
    await fails({ clientFile: join(folder, "client.json") }, "other-cluster", "00000000000000bb");
    // It is also noticed if it starts after the program.
    const { port } = server.address();
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
    const early = await connect({ clientFile: join(folder, "client.json") });
    await new Promise((resolve) => server.listen(port, "127.0.0.1", resolve));
    await assert.rejects(early.queue("found").work(String), { code: "other-cluster" });
    server.close();
});

test("a token is shown, and its lack is said", async () => {
    const admin = demo.run("admin", "token", "create", "--user", "root", "--role", "admin").trim();
    demo.run("admin", "policy", "set", "--default", '{"write":"signed-in","read":"signed-in","take":"signed-in"}');
    try {
        const write = async (settings) => (await connect(settings)).space("closed").write(1);
        await assert.rejects(write(), { code: "not-allowed", message: /STARLING_TOKEN/ });
        await assert.rejects(write({ token: "wrong" }), { code: "unknown-token", message: /starling login/ });
        await write({ token: admin });
        process.env.STARLING_TOKEN = admin;
        await write();
        await write(demo.address(1));
        Reflect.deleteProperty(process.env, "STARLING_TOKEN");
        // Save a login as `starling login` does. Its token is valid for one cluster only.
        const context = { "context.json": JSON.stringify(demo.context) };
        const login = (servers) => JSON.stringify({ name: "root", token: admin, servers });
        config("login", { ...context, "login.json": login(demo.context.servers.join()) });
        await write();
        config("elsewhere", { ...context, "login.json": login("10.0.0.1:7460") });
        await assert.rejects(write(), { code: "not-allowed" });
        process.env.STARLING_TOKEN = "two words";
        await fails(undefined, "malformed", "STARLING_TOKEN");
    } finally {
        process.env = { HOME: demo.home, PATH: process.env.PATH, STARLING_TOKEN: admin };
        demo.run("admin", "policy", "remove", "--default");
    }
});
