// The code of the thread that renews leases. No module imports it: `script/thread-source` copies it into the strings of thread-source.js.

/**
 * A lease to renew: the path and body for `POST`, the interval, and the error code which means that the lease is gone. `state` has the send time of the last
 * renewal (the two numbers of a `Moment`), then whether the lease is gone, and until when this thread retries.
 * `hasPosition`: the cluster's replies have a position, so one without it comes from a proxy.
 * @typedef {{ id: number, path: string, body?: string, every: number, gone: string, state: Float64Array, hasPosition: boolean }} Renewed
 * @typedef {{ machines?: { address: string, ip?: string }[], headers?: Record<string, string>, add?: Renewed, remove?: number, limit?: { id: number, seconds: number } }} Order
 * @typedef {{ address: string, ip?: string, fetch: import("./direct.js").Fetch, failed: number }} Machine `failed`: when it last failed
 */

/**
 * The thread's view of the cluster. It sends each attempt to the machine whose last failure is the oldest. The function must be self-contained, because the
 * thread gets only its source.
 * @param {() => number} steady
 * @param {typeof import("./backoff.js").waitFor} waitFor
 * @param {(ip: string) => import("./direct.js").Fetch} [fetchAt] only in Node
 */
export function renewer(steady, waitFor, fetchAt) {
    /** Milliseconds by which a machine that was silent waits longer for its next turn than one that refused. */
    const silence = 5000;
    /** @type {Machine[]} */
    let machines = [];
    /** @type {Record<string, string> | undefined} */
    let headers;
    return {
        /** @param {Order} order */
        introduce(order) {
            if (!order.machines) return;
            headers = order.headers;
            machines = order.machines.map(({ address, ip }) => {
                const known = machines.find((machine) => machine.address === address && machine.ip === ip);
                return known ?? { address, ip, fetch: ip && fetchAt ? fetchAt(ip) : fetch, failed: 0 };
            });
        },
        count: () => machines.length,
        /**
         * @param {Renewed} thing
         * @param {number} milliseconds the timeout
         * @returns {Promise<{ isDone?: boolean, isAnswered?: boolean, isLate?: boolean, retryAfter?: number }>}
         */
        async attempt({ path, body, gone, state, hasPosition }, milliseconds) {
            const machine = machines.reduce((best, other) => (other.failed < best.failed ? other : best));
            const { address, fetch } = machine;
            const [sent, stop] = [[Date.now(), steady()], new AbortController()];
            const timer = setTimeout(() => stop.abort(), milliseconds);
            try {
                const init = { method: "POST", body, headers: { ...headers, ...(body && { "Content-Type": "application/json" }) } };
                const response = await fetch(address + path, { ...init, signal: stop.signal, redirect: "error" });
                const answer = await response.json().catch(() => undefined);
                if (answer && response.ok && (!hasPosition || response.headers.get("Starling-Position"))) state.set(sent);
                else if (answer?.code === gone) state[2] = 1;
                else {
                    machine.failed = steady();
                    return { isAnswered: true, retryAfter: waitFor(response.status, response.headers.get("Retry-After"), answer) };
                }
                return { isDone: true, isAnswered: true };
            } catch {
                machine.failed = steady() + (stop.signal.aborted ? silence : 0);
                return { isLate: stop.signal.aborted };
            } finally {
                clearTimeout(timer);
            }
        },
    };
}

/**
 * Renews leases for as long as the process lives, even if its other threads are blocked. Like `renewer`, it must be self-contained.
 * @param {() => number} steady
 * @param {typeof import("./backoff.js").backoff} backoff
 * @param {ReturnType<typeof renewer>} cluster
 * @param {(receive: (order: Order) => void) => void} listen
 * @param {(news: { id: number, state: Float64Array }) => void} tell
 */
export function renewAll(steady, backoff, cluster, listen, tell) {
    /** @type {Map<number, any>} timers */
    const timers = new Map();
    /** @type {Map<number, number>} */
    const ends = new Map();
    // Until a server has answered, this thread may lack a proxy or a certificate authority that the main thread has.
    let hasReached = false;
    /** Milliseconds that the last renewal took. */
    let latency = 0;

    /** @param {Renewed} thing */
    async function renew(thing) {
        const { id, every, state } = thing;
        const next = backoff();
        const retryFor = (/** @type {number} */ milliseconds) => {
            // The margin covers the moment until the next attempt begins.
            state[3] = hasReached && milliseconds ? steady() + milliseconds + 1000 : 0;
            if (timers.has(id)) tell({ id, state });
        };
        // The timeout adapts to a slow server, which may take up to 4 s.
        const longest = 4800;
        let limit = Math.min(Math.max(Math.min(1200, every * 500), 1.5 * latency), longest);
        while (timers.has(id) && steady() <= (ends.get(id) ?? Infinity)) {
            const began = steady();
            retryFor(limit);
            const { isDone, isAnswered = false, isLate, retryAfter } = await cluster.attempt(thing, limit);
            hasReached ||= isAnswered;
            if (isDone) {
                latency = steady() - began;
                if (timers.has(id)) timers.set(id, setTimeout(() => renew(thing), Math.max(1, began + every * 1000 - steady())));
                return retryFor(0);
            }
            if (isLate) limit = Math.min(2 * limit, longest);
            const milliseconds = 1000 * next(retryAfter, cluster.count());
            retryFor(milliseconds + 1);
            await new Promise((resolve) => setTimeout(resolve, Math.min(milliseconds, 2 ** 31 - 1)));
        }
        // A worker keeps its session after a job that was late, and lifts the limit.
        if (timers.has(id)) timers.set(id, setTimeout(() => renew(thing), every * 1000));
    }

    listen((order) => {
        cluster.introduce(order);
        if (order.remove !== undefined) {
            clearTimeout(timers.get(order.remove));
            timers.delete(order.remove);
            ends.delete(order.remove);
        }
        const { add, limit } = order;
        if (limit && timers.has(limit.id)) ends.set(limit.id, steady() + limit.seconds * 1000);
        if (add) timers.set(add.id, setTimeout(() => renew(add), add.every * 1000));
    });
}
