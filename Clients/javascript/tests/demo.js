import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

const PROGRAM = process.env.STARLING ?? "starling";
/** The number of ports that a demo needs: the servers' own, and those 20 and 40 above them. */
const PORTS = 50;
/** The milliseconds that a start may take on a busy machine. */
const STARTING = 180_000;

/** Runs `starling demo` in a temporary home. This process uses the same home, so clients find the demo in the usual way. */
export class Demo {
    home = mkdtempSync(join(tmpdir(), "starling-javascript-"));
    log = "";

    static async start() {
        const demo = new Demo();
        for (const name of Object.keys(process.env)) if (/^(STARLING|XDG)_/.test(name)) Reflect.deleteProperty(process.env, name);
        process.env.HOME = demo.home;
        demo.ports = await freePorts();
        demo.process = spawn(PROGRAM, ["demo", "--no-load", "--port-base", `${demo.ports}`], { stdio: ["pipe", "pipe", "pipe"] });
        for (const stream of [demo.process.stdout, demo.process.stderr]) stream.on("data", (text) => (demo.log += text));
        // The demo saves its context once all of its servers are ready.
        for (const deadline = performance.now() + STARTING; !existsSync(join(demo.home, ".config/starling/context.json")); await sleep(50)) {
            if (!demo.#hasEnded && performance.now() < deadline) continue;
            await demo.end();
            throw new Error(`the demo did not start: ${demo.log}`);
        }
        return demo;
    }

    /** Returns the HTTP address of the server with this index. */
    address(number) {
        return `http://127.0.0.1:${this.ports + 40 + number}`;
    }

    get context() {
        return JSON.parse(readFileSync(join(this.home, ".config/starling/context.json"), "utf8"));
    }

    /** Types a line into the demo. */
    say(line) {
        this.process.stdin.write(`${line}\n`);
    }

    /** Runs a command, and returns its output. */
    run(...command) {
        const { status, stdout, stderr } = spawnSync(PROGRAM, command, { encoding: "utf8" });
        if (status !== 0) throw new Error(`starling ${command.join(" ")}: ${stderr}`);
        return stdout;
    }

    get #hasEnded() {
        return this.process.exitCode !== null || this.process.signalCode !== null;
    }

    async end() {
        this.process.kill("SIGINT");
        if (!this.#hasEnded) await once(this.process, "exit");
        // A browser's processes may still write there.
        rmSync(this.home, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 });
    }
}

async function freePorts() {
    // Test files may run in parallel processes, so each starts at different ports.
    const first = Number(process.env.FIRST_PORT ?? 20_000 + PORTS * (process.pid % 220));
    for (let base = first; base < first + 1000; base += PORTS) {
        const free = await Promise.all([0, 1, 2, 20, 21, 22, 40, 41, 42, 49].map((place) => isFree(base + place)));
        if (free.every(Boolean)) return base;
    }
    throw new Error(`no ports are free from ${first} on`);
}

async function isFree(port) {
    const server = createServer().listen(port, "127.0.0.1");
    try {
        await once(server, "listening");
        return true;
    } catch {
        return false;
    } finally {
        server.close();
    }
}
