// The parts of Node that the library uses, so that its types can be checked without a package.
declare const process: {
    env: Record<string, string | undefined>;
    pid: number;
    versions?: { node?: string };
    hrtime?: { bigint(): bigint };
    kill(pid: number, signal: "SIGTERM" | 0): void;
    exit(code: number): never;
    send?: unknown;
    on(event: "worker", listener: (thread: import("node:worker_threads").Worker) => void): void;
    emitWarning(message: string): void;
    prependOnceListener(event: "SIGTERM", listener: () => void): void;
    removeListener(event: "SIGTERM", listener: () => void): void;
    listenerCount(event: "SIGTERM"): number;
};
interface BroadcastChannel {
    unref(): void;
}
declare module "node:cluster" {
    export interface Worker {
        exitedAfterDisconnect?: boolean;
        on(event: "disconnect", listener: (this: Worker) => void): this;
        removeListener(event: "disconnect", listener: (this: Worker) => void): this;
    }
    const cluster: { worker?: Worker };
    export default cluster;
}
declare module "node:dns" {
    const dns: { lookup(hostname: string, options: { all: true }, done: (error: unknown, found: { address: string; family: number }[]) => void): void };
    export default dns;
}
declare module "node:http";
declare module "node:https";
declare module "node:zlib";
declare module "node:fs/promises" {
    export function readFile(path: string, encoding: "utf8"): Promise<string>;
}
declare module "node:os" {
    export function homedir(): string;
    export function hostname(): string;
}
declare module "node:path" {
    export function dirname(path: string): string;
    export function resolve(...paths: string[]): string;
}
declare module "node:worker_threads" {
    export const threadId: number;
    export class Worker {
        threadId: number;
        once(event: "exit", listener: () => void): this;
        constructor(text: string, options: { eval: boolean; execArgv: string[]; name: string });
        on(event: "message", listener: (message: any) => void): this;
        on(event: "error" | "exit", listener: (error: unknown) => void): this;
        postMessage(message: unknown): void;
        terminate(): Promise<number>;
        unref(): void;
    }
}
