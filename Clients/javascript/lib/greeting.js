import { attempt } from "./attempt.js";
import { backoff } from "./backoff.js";
import { now, pause, since } from "./clock.js";
import { PASSING } from "./replies.js";

/** Seconds for which the client waits for a silent server. */
const SILENCE = 5;
/** The maximum number of attempts at an address whose responses fail. */
const GREETINGS = 4;
/** Seconds until the next IP address of a name is tried in parallel with one that has not answered yet (RFC 8305, section 5). */
const HEAD_START = 0.25;

/** @typedef {import("./machines.js").Machine} Machine */
/** @typedef {{ machine: Machine, outcome: import("./attempt.js").Outcome }} Failed */

/**
 * Asks all machines at once for the cluster's status.
 * @param {Machine[]} machines
 * @param {Record<string, string>} headers
 * @param {{ timeout: number, isLastTry?: boolean }} limits `timeout`: seconds for which an overloaded cluster is retried. `isLastTry`: one attempt each
 * @returns {Promise<{ machine: Machine, json: any }>} the first response
 * @throws {AggregateError} with a `Failed` for each machine
 */
export async function greet(machines, headers, { timeout, isLastTry = false }) {
    const began = now();
    const met = new AbortController();
    const { signal } = met;

    /**
     * @param {Machine} machine
     * @param {() => void} passTurn lets the next IP address of the name begin
     */
    async function greetOne(machine, passTurn) {
        const next = backoff();
        // Retry, because this may be the only address: a busy server may be silent for a moment, and one behind a proxy may have just died.
        for (let attempts = 1; ; attempts++) {
            const outcome = await attempt(machine, "/v1/cluster", { headers }, { seconds: SILENCE, signal });
            const { reply, isLate, mayBeDone } = outcome;
            if (reply?.json?.cluster_id) return { machine, json: reply.json };
            passTurn();
            const seconds = next(reply?.retryAfter);
            let goesOn = attempts < GREETINGS && (reply ? PASSING.has(reply.status) : mayBeDone);
            if (isLate) goesOn = since(began) < SILENCE;
            else if (reply?.retryAfter !== undefined) goesOn = since(began) + seconds < timeout;
            if (!goesOn || isLastTry) throw { machine, outcome };
            await pause(seconds, signal);
        }
    }

    /** @type {Map<string, Promise<unknown>>} */
    const turns = new Map();
    const greetings = machines.map(async (machine) => {
        const turn = turns.get(machine.address);
        let passTurn = () => {};
        turns.set(machine.address, new Promise((resolve) => (passTurn = () => resolve(undefined))));
        await turn;
        pause(HEAD_START, signal).then(passTurn, passTurn);
        return await greetOne(machine, passTurn);
    });
    try {
        return await Promise.any(greetings);
    } finally {
        // A request that still waits for a dead machine would keep Node from exiting.
        met.abort();
    }
}
