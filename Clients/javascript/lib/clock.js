import { onAbort } from "./signals.js";

/** The longest delay of a timer in Node and browsers, in milliseconds. A longer one would fire at once. */
const LONGEST_TIMER = 2 ** 31 - 1;

/**
 * Returns monotonic milliseconds, which are the same in all threads. On Linux this clock stops while the machine sleeps. The function must be self-contained,
 * because `script/thread-source` copies it to a thread.
 * @returns {number}
 */
export const steady = () => (typeof process === "object" && process.hrtime?.bigint ? Number(process.hrtime.bigint()) / 1e6 : performance.timeOrigin + performance.now());

/**
 * A point in time on two clocks: the wall clock, which keeps running while the machine sleeps, and the monotonic one.
 * @typedef {{ date: number, steady: number }} Moment
 */

/** @returns {Moment} */
export const now = () => ({ date: Date.now(), steady: steady() });

/**
 * Returns the seconds since a moment, by the clock that has advanced more. So sleep counts, and setting the wall clock back does no harm.
 * @param {Moment} moment
 */
export const since = (moment) => Math.max(Date.now() - moment.date, steady() - moment.steady) / 1000;

/**
 * Like `setTimeout`, but in seconds, and for delays of any length.
 * @param {number} seconds
 * @param {() => void} callback
 * @param {{ mayEnd?: boolean }} options `mayEnd`: the timer does not keep Node running
 * @returns {() => void} a function that cancels the timer
 */
export function later(seconds, callback, { mayEnd = false } = {}) {
    /** @type {any} */
    let timer;
    const wait = (/** @type {number} */ left) => {
        const next = Math.min(left, LONGEST_TIMER);
        timer = setTimeout(() => (left > next ? wait(left - next) : callback()), next);
        if (mayEnd) timer.unref?.();
    };
    if (seconds < Infinity) wait(seconds * 1000);
    return () => clearTimeout(timer);
}

/**
 * @param {number} seconds
 * @param {AbortSignal} [signal] ends the pause early, with the signal's reason
 * @param {{ mayEnd?: boolean }} [options]
 * @returns {Promise<void>}
 */
export function pause(seconds, signal, options) {
    return new Promise((resolve, reject) => {
        if (signal?.aborted) return reject(signal.reason);
        const forget = onAbort(signal, () => {
            stop();
            reject(signal?.reason);
        });
        const stop = later(seconds, () => {
            forget();
            resolve();
        }, options);
    });
}

/**
 * Returns a function that tells how much of a timeout is left.
 * @param {{ wallClock: () => number }} servers a test can move their clock
 * @param {number} seconds
 */
export function countDown(servers, seconds) {
    const [began, date] = [now(), servers.wallClock()];
    return () => Math.max(0, seconds - Math.max(since(began), (servers.wallClock() - date) / 1000));
}
