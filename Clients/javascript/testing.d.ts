import type { Client, Logger } from "./index.js";

export interface TestClient extends Client {
    /** Moves the tuplespace's clock forward, so that delays, schedules and leases come to their end. */
    advance(seconds: number): void;
}

/** Returns a client of a new, empty tuplespace in memory. It needs no server, and has no policies and no limits. */
export declare function connect(options?: { logger?: Logger }): Promise<TestClient>;
