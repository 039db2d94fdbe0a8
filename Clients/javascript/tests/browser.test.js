import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { existsSync, mkdtempSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { createServer, request } from "node:http";
import { join } from "node:path";
import { test } from "node:test";

import { connect } from "../index.js";
import { Demo } from "./demo.js";

const BROWSER = ["/usr/bin/chromium", "/usr/bin/google-chrome"].find(existsSync);
const FILES = new URL("../", import.meta.url);

/**
 * The test page. Its `report` function sends the results.
 * @param settings the argument of `connect`; omit it if the cluster is at the page's own address
 */
const page = (settings) => `<!doctype html><title>Starling</title><script type="module">
    import { any, connect } from "/starling/index.js";
    const report = (result) => fetch("/report", { method: "POST", body: JSON.stringify(result) });
    try {
        const client = await connect(${settings ? JSON.stringify(settings) : ""});
        const space = client.space("browser");
        // Wait for more tuples than a browser has connections.
        const waiting = Array.from({ length: 8 }, () => space.take([any(Number), any], { timeout: 60 }));
        const events = [];
        const following = (async () => {
            for await (const { kind, fields } of space.events([any(Number), any])) if (kind === "write" && events.push(fields[0]) === 8) return;
        })();
        for (let number = 0; number < 8; number++) await space.write(number, new Uint8Array([number]));
        const taken = await Promise.all(waiting);
        await following;
        await client.close();
        await report({ taken: taken.map(([number, bytes]) => number === bytes[0]), events });
    } catch (error) {
        await report({ error: String(error.stack) });
    }
</script>`;

/** Serves a site with its own app, and optionally proxies the cluster at the same address. */
function site(demo, settings, reported) {
    return createServer(async (incoming, response) => {
        const { url, method, headers } = incoming;
        if (url === "/") response.setHeader("Content-Type", "text/html").end(page(settings));
        else if (url.startsWith("/starling/")) response.setHeader("Content-Type", "text/javascript").end(await readFile(new URL(url.slice(10), FILES)));
        else if (url === "/report") {
            let text = "";
            for await (const piece of incoming) text += piece;
            response.end();
            reported(JSON.parse(text));
        } else if (url.startsWith("/v1/") && !settings) {
            const outgoing = request(demo.address(0) + url, { method, headers }, (answer) => {
                response.writeHead(answer.statusCode, answer.headers);
                response.flushHeaders();
                answer.pipe(response);
            });
            outgoing.on("error", () => response.destroy());
            response.on("close", () => outgoing.destroy());
            incoming.pipe(outgoing);
        } else response.writeHead(404).end();
    });
}

/** Opens the page, and returns what it reports. */
async function open(demo, settings) {
    let server, browser, ended;
    try {
        return await new Promise((resolve, reject) => {
            setTimeout(() => reject(new Error("the page has reported nothing")), 300_000).unref();
            server = site(demo, settings, resolve);
            server.listen(demo.ports + 49, "127.0.0.1", () => {
                const flags = ["--headless=new", "--no-sandbox", "--disable-gpu", "--no-first-run", "--disable-background-networking", "--disable-component-update"];
                // Use a new profile, because a browser that has just exited may still use its own.
                const folder = `--user-data-dir=${mkdtempSync(join(demo.home, "browser-"))}`;
                browser = spawn(BROWSER, [...flags, folder, `http://127.0.0.1:${demo.ports + 49}/`], { stdio: "ignore" }).on("error", reject);
                ended = new Promise((resolve) => browser.on("exit", resolve).on("error", resolve));
                ended.then(() => reject(new Error("the browser has ended")));
            });
        });
    } finally {
        browser?.kill();
        await ended;
        server.closeAllConnections();
        await new Promise((resolve) => server.close(resolve));
    }
}

test("a page loads it as it stands, and works with the cluster behind its own address, or with a token at another", { skip: !BROWSER && "there is no browser" }, async () => {
    const demo = await Demo.start();
    try {
        const token = demo.run("admin", "token", "create", "--user", "page").trim();
        for (const settings of [undefined, { address: demo.address(0), token }]) {
            assert.deepEqual(await open(demo, settings), { taken: Array(8).fill(true), events: [0, 1, 2, 3, 4, 5, 6, 7] });
        }
        const client = await connect();
        assert.equal(await client.space("browser").count([null, null]), 0);
        await client.close();
    } finally {
        await demo.end();
    }
});
