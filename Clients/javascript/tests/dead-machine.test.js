import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, it } from "node:test";
import tls from "node:tls";
import { gzipSync } from "node:zlib";

import { now } from "../lib/clock.js";
import { Events } from "../lib/events.js";
import { Lease } from "../lib/lease.js";
import { DONE, NO_LEADER, Site, until, withSite } from "./machines.js";

describe("a name with three addresses", { concurrency: true }, () => {
    it("a new client passes a silent address only once", withSite(async (site) => {
        site.frozen.add(site.ips[0]);
        const began = performance.now();
        const servers = await site.connect();
        await Promise.all(Array.from({ length: 10 }, () => servers.ask("POST", "/write")));
        assert.ok(performance.now() - began < 5000);
        assert.ok(site.log.every(({ ip, host }) => ip !== site.ips[0] && host === `${site.name}:${site.port}`));
    }));

    it("writes, waiting requests and events leave a machine that falls silent", withSite(async (site) => {
        const servers = await site.connect();
        await Promise.all(Array.from({ length: 8 }, () => servers.ask("POST", "/warm")));
        const dead = site.log.at(-1).ip;
        site.answer = ({ ip }) => ip !== dead && DONE;
        const events = new Events(servers, "/v1/spaces/s", [], { from: "4.0" })[Symbol.asyncIterator]();
        const waiting = [servers.ask("POST", "/take", { wait: Infinity }), events.next()];
        await until(() => site.log.length >= 10);
        site.frozen.add(dead);
        const began = performance.now();
        await Promise.all([...waiting, servers.ask("POST", "/write")]);
        assert.ok(performance.now() - began < 5000);
        assert.deepEqual(site.log.filter(({ url }) => url === "/write").map(({ ip }) => ip === dead), [true, false]);
        await events.return();
    }));

    it("a silent machine is skipped during an election, and used when it is back", withSite(async (site) => {
        const servers = await site.connect();
        const dead = servers.machines.inTurn[0].ip;
        site.frozen.add(dead);
        site.answer = ({ ip }) => (ip === dead ? DONE : NO_LEADER);
        const writing = servers.ask("POST", "/write");
        await until(() => site.log.length > 6);
        assert.equal(site.log.filter(({ ip }) => ip === dead).length, 1);
        site.frozen.clear();
        await writing;
    }));

    it("the name is looked up again", withSite(async (site) => {
        const [first, second] = site.ips;
        site.ips = [first];
        const servers = await site.connect();
        site.frozen.add(first);
        site.ips = [second];
        await servers.ask("POST", "/write");
        assert.equal(site.log.at(-1).ip, second);
    }));

    it("a name server that hangs does not hold up the move", withSite(async (site) => {
        const servers = await site.connect(10);
        site.frozen.add(servers.machines.inTurn[0].ip);
        site.hangs = true;
        assert.deepEqual((await servers.ask("POST", "/write")).json, { ok: true });
    }));

    it("the thread renews at another machine, and stays there", withSite(async (site) => {
        const servers = await site.connect();
        // Only the thread may renew.
        servers.hurry = () => new Promise(() => {});
        await servers.keeper.start();
        const dead = servers.machines.inTurn[0].ip;
        site.frozen.add(dead);
        const { stop } = servers.keeper.keep(new Lease(3, now(), { path: "/renew", gone: "gone" }, () => new Error("lost")));
        await until(() => site.log.filter(({ ip }) => ip !== dead).length === 2).finally(stop);
        servers.keeper.rest();
        assert.ok(site.log.filter(({ ip }) => ip === dead).length <= 1);
    }));

    it("answers are unpacked, and a token follows no redirect", withSite(async (site) => {
        const servers = await site.connect(0.3);
        site.answer = (_, response) => void response.writeHead(200, { "Content-Type": "application/json", "Content-Encoding": "gzip" }).end(gzipSync('{"packed":1}'));
        assert.deepEqual((await servers.ask("POST", "/read")).json, { packed: 1 });
        site.answer = () => [307, {}, { Location: "/elsewhere" }];
        await assert.rejects(servers.ask("POST", "/read"), { code: "outcome-unknown" });
        assert.ok(site.log.every(({ url }) => url === "/read"));
    }));

    it("the certificate is checked against the name", async () => {
        const [site, other, folder] = [new Site(), new Site(), mkdtempSync(join(tmpdir(), "starling-certificate-"))];
        const command = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert -subj /CN=test -addext subjectAltName=DNS:${site.name}`;
        execFileSync("openssl", command.split(" "), { cwd: folder, stdio: "ignore" });
        const [key, cert] = ["key", "cert"].map((name) => readFileSync(join(folder, name)));
        rmSync(folder, { recursive: true });
        // NODE_EXTRA_CA_CERTS is read only when Node starts.
        const { createSecureContext } = tls;
        tls.createSecureContext = (options) => createSecureContext({ ...options, ca: cert });
        try {
            await Promise.all([site.start({ key, cert }), other.start({ key, cert })]);
            site.frozen.add(site.ips[0]);
            await (await site.connect()).ask("POST", "/write");
            assert.equal(site.log[0].servername, site.name);
            await assert.rejects(other.connect(), { code: "unreachable", message: /ERR_TLS_CERT_ALTNAME_INVALID/ });
        } finally {
            tls.createSecureContext = createSecureContext;
            site.stop();
            other.stop();
        }
    });
});
