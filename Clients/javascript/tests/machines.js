import dns from "node:dns";
import { once } from "node:events";
import http from "node:http";
import https from "node:https";
import { setTimeout as sleep } from "node:timers/promises";

import { Servers } from "../lib/servers.js";

/** Mock machines on loopback addresses, which record their requests and misbehave when a test says so. */

export const DONE = [200, { ok: true }];
export const BUSY = [503, { code: "busy", error: "too much to do" }, { "Retry-After": "1" }];
export const NO_LEADER = [503, { code: "no-leader", error: "there is no leader" }, { "Retry-After": "1" }];
export const UNKNOWN = [504, { code: "outcome-unknown", error: "no answer in time" }];

const sites = new Map();
const { lookup } = dns;
dns.lookup = (name, options, done) => {
    const site = sites.get(name);
    if (!site) return lookup(name, options, done);
    if (site.hangs) return;
    const found = site.ips.map((address) => ({ address, family: 4 }));
    setImmediate(() => (options.all ? done(null, found) : done(null, found[0].address, 4)));
};

/** Three machines with one port and one name. `answer` returns the status, JSON and headers for a request, or nothing to let it wait. */
export class Site {
    name = `site-${sites.size}.test`;
    ips = ["127.0.0.2", "127.0.0.3", "127.0.0.4"];
    frozen = new Set();
    log = [];
    answer = () => DONE;
    servers = [];
    port = 0;

    constructor() {
        sites.set(this.name, this);
    }

    async start(tls) {
        this.scheme = tls ? "https" : "http";
        for (const ip of this.ips) {
            const server = (tls ? https : http).createServer(tls ?? {}, (request, response) => this.#respond(ip, request, response));
            await once(server.listen(this.port, ip), "listening");
            this.port = server.address().port;
            this.servers.push(server);
        }
        return this;
    }

    stop() {
        for (const server of this.servers) {
            server.closeAllConnections();
            server.close();
        }
    }

    get address() {
        return `${this.scheme}://${this.name}:${this.port}`;
    }

    async connect(requestTimeout = 60) {
        const servers = new Servers([this.address], { requestTimeout });
        await servers.meet();
        return servers;
    }

    async #respond(ip, request, response) {
        const { url, headers, socket } = request;
        let body = "";
        await once(request.on("data", (piece) => (body += piece)), "end").catch(() => {});
        let answer = [200, { cluster_id: "c", members: [] }];
        if (url !== "/livez" && url !== "/v1/cluster") {
            const entry = { ip, url, body, host: headers.host, servername: socket.servername, time: performance.now() };
            this.log.push(entry);
            answer = await this.answer(entry, response);
        }
        if (!answer || this.frozen.has(ip)) return;
        if (answer === DONE && url.includes("/events")) {
            return void response.writeHead(200, { "Content-Type": "text/event-stream" }).write('id: 5.0\nevent: write\ndata: {"id":"1","tuple":[1],"caller":""}\n\n');
        }
        response.writeHead(answer[0], { "Content-Type": "application/json", ...answer[2] }).end(JSON.stringify(answer[1]));
    }

    /** The milliseconds between the recorded requests. */
    get gaps() {
        return this.log.slice(1).map(({ time }, index) => time - this.log[index].time);
    }
}

/** Makes a function into a test that gets a running site. */
export const withSite = (body) => async () => {
    const site = await new Site().start();
    try {
        await body(site);
    } finally {
        site.stop();
    }
};

export async function until(condition) {
    for (const end = performance.now() + 30_000; !condition(); await sleep(10)) if (performance.now() > end) throw new Error(`never true: ${condition}`);
}
