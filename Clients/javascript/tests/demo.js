import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";

const PROGRAM = process.env.STARLING ?? fileURLToPath(new URL("../../../.build/release/starling", import.meta.url));
/** Ports are reserved in blocks, by listening at the last port of each, as in Tests/Support/servers. */
const [FIRST_PORT, BLOCK, BLOCKS] = [26_000, 100, 60];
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
        [demo.ports, demo.reservation] = await reservePorts();
        // A server that finds ffmpeg converts a trial clip at each start.
        const env = { ...process.env, PATH: "/nonexistent" };
        demo.process = spawn(PROGRAM, ["demo", "--no-load", "--port-base", `${demo.ports}`], { env, stdio: ["pipe", "pipe", "pipe"] });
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
        this.reservation.close();
        // A browser's processes may still write there.
        rmSync(this.home, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 });
    }
}

/** Returns the first port of a free block, and the listener that reserves it. */
async function reservePorts() {
    for (let block = 0; block < BLOCKS; block++) {
        const base = FIRST_PORT + BLOCK * ((process.pid + block) % BLOCKS);
        const reservation = await listen(base + BLOCK - 1);
        if (!reservation) continue;
        const probes = await Promise.all([0, 1, 2, 20, 21, 22, 40, 41, 42, 49].map((place) => listen(base + place)));
        for (const probe of probes) probe?.close();
        if (probes.every(Boolean)) return [base, reservation.unref()];
        reservation.close();
    }
    throw new Error(`no ports are free from ${FIRST_PORT} on`);
}

/** Returns a listener, or null if the port is in use. */
function listen(port) {
    const server = createServer().listen(port, "127.0.0.1");
    return once(server, "listening").then(() => server, () => null);
}
