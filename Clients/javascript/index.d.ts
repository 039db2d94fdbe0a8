/**
 * A client for Starling, a replicated tuplespace. All times are in seconds, and `Infinity` means forever.
 *
 *     const client = await connect();
 *     const jobs = client.space("jobs");
 *     await jobs.write("resize", "cat.png", 640);
 *     await jobs.take(["resize", any(String), between(1, 800)], { timeout: 10 }, async ([, file, width]) => { … });
 */

// MARK: Values and templates

/** A field of a tuple. Integers beyond 2^53 are bigints, and `Symbol.for("x")` is the symbol x. */
export type Value = null | boolean | number | bigint | string | symbol | Uint8Array | readonly Value[] | { readonly [name: string]: Value };

/** A field of a template that matches more than one value. */
export interface Pattern<Matched = Value> {
    readonly json: string;
    readonly convert: (value: any) => Matched;
}

/** A field of a template. A value matches equal values; `any` and null match anything. */
export type Field = Value | Pattern<any> | typeof any;
/** A template. It matches only tuples with the same number of fields. */
export type Template = readonly Field[] | readonly [];

/** The type of the tuples that a template matches. */
export type Matched<T extends Template> = { -readonly [Index in keyof T]: MatchedField<T[Index]> };
type MatchedField<F> = F extends Pattern<infer Type> ? Type : F extends null | typeof any ? Value : F;

/** `any(String)` matches any string, and likewise for other types. `any` without a call matches anything, and `any(null)` matches only nil. */
export declare const any: {
    (type: StringConstructor): Pattern<string>;
    /** Matches any number. An integer beyond 2^53 is rounded; `any(BigInt)` keeps it exact. */
    (type: NumberConstructor): Pattern<number>;
    (type: BigIntConstructor): Pattern<bigint>;
    (type: BooleanConstructor): Pattern<boolean>;
    (type: Uint8ArrayConstructor): Pattern<Uint8Array>;
    (type: ArrayConstructor): Pattern<Value[]>;
    (type: ObjectConstructor): Pattern<{ [name: string]: Value }>;
    (type: SymbolConstructor): Pattern<symbol>;
    (type: null): Pattern<null>;
};
/** Matches numbers or strings from `lower` to `upper`. With `open`, `upper` is excluded. */
export declare function between(lower: number, upper: number, options?: { open?: boolean }): Pattern<number>;
export declare function between(lower: bigint, upper: bigint, options?: { open?: boolean }): Pattern<number | bigint>;
export declare function between(lower: string, upper: string, options?: { open?: boolean }): Pattern<string>;
/** Matches strings that begin with this text. */
export declare function prefix(text: string): Pattern<string>;
/** Matches strings that contain the regular expression. docs/formats/tuples.md describes its dialect, which has no flags. */
export declare function regex(expression: string | RegExp): Pattern<string>;

// MARK: Connecting

export interface Settings {
    /**
     * The HTTP addresses of servers, such as `http://localhost:7480`. By default, Node finds the cluster as the command line does, and a browser uses the
     * page's origin.
     */
    address?: string | readonly string[];
    /** The path of the cluster's `client.json`. Node only. */
    clientFile?: string;
    /** The access token. By default, Node uses the same token as the command line. */
    token?: string;
    /** How long a request is retried, in addition to the time that it may wait for a match. Default: 10. */
    requestTimeout?: number;
    /**
     * What `connect` does if no server answers. `true`: it waits, however long that takes. `false`: it rejects. By default it returns a client whose `work` waits,
     * and whose other requests reject until a server answers.
     */
    wait?: boolean;
    /** The time without a heartbeat after which this process's held tuples return to their spaces. Default: 30. */
    sessionTimeout?: number;
    /** Gets a line for each failed attempt of a job. Default: `console`. */
    logger?: Logger;
}

/** The part of `console`, pino or winston that this client uses. */
export interface Logger {
    warn(message: string, ...details: any[]): unknown;
    error(message: string, ...details: any[]): unknown;
}

/**
 * Connects to a cluster.
 * @throws {StarlingError} at once if no cluster is known, or if another one answers
 */
export declare function connect(settings?: string | Settings): Promise<Client>;

/** An error of the cluster or the client. */
export declare class StarlingError extends Error {
    constructor(code: string, message: string, details?: { status?: number; mayBeDone?: boolean; cause?: unknown });
    /** The error code: one of those in docs/programming/http.md, or `no-cluster`, `unreachable`, `other-cluster`, `lock-lost`, `job-late`, `job-cancelled`, `worker-stopped` or `unexpected`. */
    readonly code: string;
    /** The HTTP status, if the error came from a server. */
    readonly status?: number;
    /** Whether the request may have taken effect despite the error. */
    readonly mayBeDone: boolean;
    /** The minimum seconds before the next attempt, if the cluster is overloaded. */
    readonly retryAfter?: number;
}

/** Throw this in a job's function to end its retries. The job fails at once, and the worker goes on. */
export declare class PermanentError extends Error {}

/** Throw this in a job's function to run the job again after so many seconds, without using an attempt. */
export declare class RetryLater extends Error {
    constructor(seconds: number);
    readonly seconds: number;
}

interface Tuplespace {
    /** Returns the space with this name. This sends no request: the first write creates a space. */
    space(name: string): Space;
    /**
     * Atomically runs the first alternative whose guard matches. Resolves to null if no guard matches within the timeout.
     * @throws {StarlingError} `statement-failed` if a step fails. In that case nothing is changed
     */
    run(alternatives: Alternative | readonly Alternative[], options?: { timeout?: number; key?: string; signal?: AbortSignal }): Promise<Done | null>;
}

export interface Client extends Tuplespace {
    queue(name: string): Queue;
    /**
     * Returns the lock with this name. `holder` is a name that other clients can see. `lease` is how long the lock stays held after its holder dies (default:
     * 10).
     */
    lock(name: string, options?: { holder?: string; lease?: number }): Lock;
    /**
     * Returns a lock for leader election: its holder is the leader, and its token is the term. `lease` is the longest time without a leader after a leader
     * dies.
     */
    election(name: string, options?: { candidate?: string; lease?: number }): Lock;
    /** Returns the counter with this name. Many clients may change it at the same time. */
    counter(name: string): Counter;
    /** Returns a rate limiter that allows `calls` calls (up to 900) in `seconds` seconds. All clients that pass the same arguments share the limit. */
    limiter(name: string, calls: number, seconds: number): Limiter;
    openSession(options?: { timeout?: number; leaving?: readonly FailureTuple[] }): Promise<TupleSession>;
    /**
     * Stops this client's workers as `Queue.stop` does, and waits for them. Then it releases all tuples and locks that it holds. Meanwhile, a new `work` takes no job.
     *
     * In a job's function or in `onFailure`, it resolves once the cluster knows of the stop, and the client closes after its last job. So it does wherever
     * stacks do not show async callers, as in Firefox.
     */
    close(): Promise<void>;
}

/** A session that stays open until you end it or this process dies. It holds one tuple at a time, which returns to its space when the session ends. */
export interface TupleSession extends Tuplespace {
    /** Aborted when the session has ended at the cluster. */
    readonly signal: AbortSignal;
    /** Sets the failure tuples, which the cluster writes if this process dies. */
    leave(tuples: readonly FailureTuple[]): Promise<void>;
    /** Ends the session without writing its failure tuples. */
    end(): Promise<void>;
}

export interface FailureTuple {
    space: string | Space;
    tuple: readonly Value[];
    lease?: number;
}

// MARK: Spaces

export interface Waiting {
    /** How long to wait for a match. Default: 0, unless the method says otherwise. */
    timeout?: number;
    signal?: AbortSignal;
}

export interface Reading {
    /**
     * `linearizable` (the default) sees every write that was acknowledged before. `sequential` sees at least what this client has seen. `local` sees one
     * server's state.
     */
    consistency?: "linearizable" | "sequential" | "local";
    signal?: AbortSignal;
}

export interface Paging {
    /** The maximum number of tuples, 1 to 1,000. */
    limit?: number;
    order?: "oldest" | "newest";
    /** Starts after the tuple with this id. Pass the `next` of the previous page. */
    after?: bigint;
    signal?: AbortSignal;
}

/** Hides a new tuple for `delay` seconds, or until the time `at` (a number means seconds since 1970). `delay` is at most 366 days, and `at` 10 years ahead. */
export interface Later {
    delay?: number;
    at?: Date | number;
}

export interface Written {
    readonly id: bigint;
    readonly position: string;
}

/** One page of matching tuples, all from the same moment. */
export type Page<T extends Template> = { id: bigint; fields: Matched<T> }[] & {
    /** The `after` of the next page, or undefined on the last page. An empty page may still have a next one. */
    next?: bigint;
    /** The position of this page. Pass it to `events` to get all later changes. */
    position: string;
};

export interface Space {
    readonly name: string;

    write(...fields: Value[]): Promise<Written>;
    /** Writes a tuple with options. With an idempotency `key`, repeating the write within an hour has no effect, even from another process. */
    writeTuple(fields: readonly Value[], options?: { lease?: number; key?: string; signal?: AbortSignal }): Promise<Written>;
    /** Writes many tuples in order, much faster than one by one. Each batch of up to 1,000 tuples or about 900 KB is written atomically. */
    writeAll(tuples: readonly (readonly Value[])[], options?: Later & { lease?: number; signal?: AbortSignal }): Promise<Written[]>;
    /** Writes the tuple unless one matches the template. In that case it resolves to null. */
    writeIfAbsent(fields: readonly Value[], template: Template, options?: { lease?: number; signal?: AbortSignal }): Promise<Written | null>;
    /** Atomically replaces the oldest match, or writes the tuple if nothing matches. A replaced tuple keeps its id and lease. */
    put(fields: readonly Value[], template: Template, options?: { signal?: AbortSignal }): Promise<Written>;
    /** Gives a tuple a new lease, counted from now. Resolves to false if the tuple does not exist or is held. */
    renew(id: bigint, lease: number): Promise<boolean>;
    /** Replaces a tuple's fields, and keeps its id and lease. Resolves to false if the tuple does not exist or is held. */
    replace(id: bigint, ...fields: Value[]): Promise<boolean>;
    /** Removes the tuple with this id. Resolves to false if it does not exist or is held. */
    remove(id: bigint): Promise<boolean>;
    /**
     * Replaces the oldest match with the result of `change`, which is called again if another client changes the tuple first. Resolves to null if nothing
     * matches within the timeout.
     */
    update<T extends Template>(template: T, change: (fields: Matched<T>) => readonly Value[], options?: Waiting): Promise<readonly Value[] | null>;
    /** Atomically moves the oldest match to another space. Resolves to null if nothing matches within the timeout. */
    move<T extends Template>(template: T, other: Space, options?: Waiting): Promise<Matched<T> | null>;

    /** Returns the oldest match without removing it, or null if nothing matches within the timeout. */
    read<T extends Template>(template: T, options?: Waiting & Reading): Promise<Matched<T> | null>;
    readAll<T extends Template>(template: T, options?: Paging & Reading): Promise<Page<T>>;
    count(template: Template, options?: Reading): Promise<number>;

    /** Removes and returns the oldest match, or null if nothing matches within the timeout. */
    take<T extends Template>(template: T, options?: Waiting): Promise<Matched<T> | null>;
    /**
     * Takes the oldest match, and holds it while `work` runs. The tuple is removed when `work` returns, and put back if `work` throws or this process dies.
     * @returns the result of `work`, or null if nothing matches within the timeout
     */
    take<T extends Template, Result>(template: T, options: Waiting, work: (fields: Matched<T>, held: Held<T>) => Result | Promise<Result>): Promise<Result | null>;
    take<T extends Template, Result>(template: T, work: (fields: Matched<T>, held: Held<T>) => Result | Promise<Result>): Promise<Result | null>;
    /** Takes the oldest match, and hides it until you acknowledge or release it. */
    hold<T extends Template>(template: T, options?: Waiting): Promise<Held<T> | null>;
    /** Atomically removes and returns a page of matches. */
    takeAll<T extends Template>(template: T, options?: Paging & { key?: string }): Promise<Page<T>>;

    /** Returns the changes of matching tuples, in order, without gaps or duplicates. They start after the position `from`, or now. */
    events<T extends Template>(template: T, options?: { from?: string; signal?: AbortSignal }): Events<T>;
}

/** A taken tuple that is hidden from other clients. */
export interface Held<T extends Template = Template> {
    readonly id: bigint;
    readonly fields: Matched<T>;
    /** Aborted when the tuple has returned to its space, because the cluster received no heartbeat from this process for too long. */
    readonly signal: AbortSignal;
    /** Removes the tuple permanently. */
    acknowledge(): Promise<void>;
    /**
     * Atomically removes the tuple and runs the steps, as in `finish({ write: { space: done, tuple: ["resized", file] } })`. If a step fails or is refused,
     * nothing is written, and the tuple returns as the newest in its space. After `busy` it is still held: repeat this, or release it. A queue's job is still held
     * after any refusal.
     * @throws {StarlingError} `statement-failed` if a step fails
     */
    finish(...steps: Step[]): Promise<void>;
    /** Like `finish`, for steps that fail if the work was already done. In that case it still removes the tuple, and resolves to false. */
    finishUnlessDone(...steps: Step[]): Promise<boolean>;
    /** Puts the tuple back in its place in the space. */
    release(): Promise<void>;
}

export interface TupleEvent<T extends Template> {
    /** `return`: a taken tuple was put back. `expire`: the tuple's lease ended. `replace`: this tuple replaced another. */
    readonly kind: "write" | "take" | "return" | "expire" | "replace";
    readonly id: bigint;
    readonly fields: Matched<T>;
    /** Save this after you have processed the event. `events(…, { from: position })` resumes after it. */
    readonly position: string;
    /** The user who made the change, or empty if the caller was anonymous. */
    readonly caller: string;
}

/**
 * A stream of events, for `for await`. It continues at another server if one fails.
 * @throws {StarlingError} `position-gone` if the servers no longer keep the events after the position. Read the tuples, and start a new stream
 */
export interface Events<T extends Template> extends AsyncIterable<TupleEvent<T>> {
    /** The position up to which all events were delivered. */
    readonly position?: string;
    /** Fixes the starting position if you gave none, so that no later event is missed. The loop calls this by itself. */
    start(): Promise<void>;
}

// MARK: Transactions, as in docs/programming/http.md

type Where = { space: string | Space; template: Template };
type Writing = { space: string | Space; tuple: readonly (Value | Pattern<any>)[]; lease?: number } & Later;

export interface Alternative {
    guard?: { take: Where } | { read: Where };
    steps?: readonly Step[];
}
export type Step =
    | { write: Writing }
    | { take: Where }
    | { "take-if-any": Where }
    | { read: Where }
    | { absent: Where }
    | { replace: { step: number; tuple: readonly (Value | Pattern<any>)[] } };

export interface Done {
    /** The index of the alternative that ran. */
    readonly alternative: number;
    /** The tuple that the guard and each step found or wrote. */
    readonly results: ({ id: bigint; fields: Value[] } | Written | null)[];
}

/** In a transaction's template: matches anything, or any value of the type, and binds the value to a name. */
export declare function bind(name: string, type?: unknown): Pattern;
/** In a later step: refers to the value that `bind` bound to this name. For an integer, `plus` is added to it. */
export declare function bound(name: string, options?: { plus?: number }): Pattern;
/** In a later step: refers to the id of the tuple that a step found or wrote. The guard is step 0. */
export declare function idOf(step: number): Pattern;

// MARK: Queues, counters, limiters and locks. They use the tuples of docs/programming/recipes.md, so they work with clients in other languages.

/** The options of one job. They override the options of `work`. */
export interface JobOptions {
    /** Default: `"normal"`. */
    priority?: "high" | "normal" | "low";
    /** The maximum number of attempts. */
    attempts?: number;
    /** The seconds that one attempt may take. */
    limit?: number;
    /** The seconds for which the result is kept. Default: a week. */
    keep?: number;
    /** A chain of queues. Each result becomes a job in the next queue. The last queue stores its result under the first job's id. */
    then?: string | readonly string[];
    /** The seconds before the first, second and later retries. The last number repeats. Default: 1, 2, 4 … 300. */
    backoff?: number | readonly number[];
    /** Strings that the worker gets with the job, such as the id of a trace. */
    headers?: { readonly [name: string]: string };
}

/** A job's id. `JSON.stringify` refuses bigints, and a number would lose digits. So write `String(id)` into JSON: all methods accept that string. */
export type JobId = bigint | string;

/** Where a job stands. `JSON.stringify` writes its id as a string. */
export interface JobState {
    readonly id: bigint;
    /** `delayed` includes the wait for a retry. A job is `unknown` if it never existed, was deleted, or if its result has expired. */
    readonly status: "waiting" | "delayed" | "running" | "done" | "failed" | "unknown";
    /** The attempts so far, including a running or successful one. */
    readonly attempts: number;
    /** The job's text, until it is done. */
    readonly job?: string;
    readonly addedAt?: Date;
    /** When a delayed job can start. */
    readonly dueAt?: Date;
    /** When the running attempt began. */
    readonly startedAt?: Date;
    /** When the job was done, or failed. */
    readonly finishedAt?: Date;
    /** The queue of a chain's present step, which the other members describe. It is absent in the queue that was asked. */
    readonly queue?: string;
    /** The worker of a running job. */
    readonly worker?: string;
    readonly progress?: string;
    readonly result?: string;
    /** The error of the last failed attempt. */
    readonly error?: string;
    /** The stack of that error. */
    readonly traceback?: string;
}

/** A failed attempt, as `onFailure` gets it. `JSON.stringify` writes its id as a string. */
export interface JobFailure {
    readonly queue: string;
    /** The id that `add` has returned, as in `failed`: also for a later step of a chain, and for a retried job. */
    readonly id: bigint;
    readonly job: string;
    readonly headers: { readonly [name: string]: string };
    /** The number of the attempt, starting at 1. */
    readonly attempt: number;
    /** What the function threw, or a string if its worker died. */
    readonly error: unknown;
    /** The seconds until the retry, or null if the job has failed for good. */
    readonly retryIn: number | null;
}

export interface FailedJob {
    readonly id: bigint;
    readonly job: string;
    readonly error: string;
}

export interface Schedule {
    readonly id: bigint;
    readonly name: string;
    readonly cron: string;
    readonly zone: string;
    readonly job: string;
    readonly options: { readonly [name: string]: Value };
}

/** A job that this program is working on. */
export interface HeldJob extends Held<[string, Pattern<string>]> {
    /** The number of this attempt, starting at 1. */
    readonly attempt: number;
    /** The headers that the job was added with. */
    readonly headers: { readonly [name: string]: string };
    /** Aborted when another worker has the job, or it is cancelled or has exceeded its `limit` or the `grace`. Outside of `work`: when its session has expired. */
    readonly signal: AbortSignal;
    /** Reports the job's progress, which `queue.progress` returns. */
    readonly progress: (text: string) => Promise<void>;
    /**
     * Atomically ends the job, runs the steps and stores a result, as in `finish({ write: … }, { result: "paid" })`. The function's return value is then dropped.
     * The result is empty by default, unless a step writes to the queue's results itself.
     * @throws {StarlingError} `statement-failed` if a step fails: the job is still held. Also if its id already has a result: the job has then ended without the steps
     */
    finish(...steps: Step[] | [...Step[], { result: string }]): Promise<void>;
    /** Like `finish`. But if a step fails, or the id already has a result, it ends the job without the steps, and resolves to false. */
    finishUnlessDone(...steps: Step[] | [...Step[], { result: string }]): Promise<boolean>;
}

export interface WorkOptions extends Waiting {
    /** Continues if `make` throws. After this many attempts, or a `PermanentError`, `failed` lists the job. */
    attempts?: number;
    /** The number of jobs that run at the same time. Default: 1. */
    concurrency?: number;
    /** The seconds that one attempt may take. */
    limit?: number;
    /** The seconds that jobs may go on after `stop`, `close` or SIGTERM. Their signals are then aborted, and they return without using an attempt. */
    grace?: number;
    /** The seconds for which results are kept. Default: a week. */
    keep?: number;
    /** The seconds before the first, second and later retries. The last number repeats. Default: 1, 2, 4 … 300. */
    backoff?: number | readonly number[];
    /** Called after each failed attempt, for example to tell an error tracker. */
    onFailure?: (failure: JobFailure) => unknown;
}

/**
 * A work queue whose jobs are done even if workers or servers die. Jobs and results are strings; use JSON for structured data.
 * With servers before 0.4.0, methods throw `unsupported`, and `work` waits for the upgrade.
 */
export interface Queue {
    /**
     * Adds a job. If a job with the same `unique` key is waiting or running, it adds nothing, and returns that job's id.
     * @returns the job's id, which you can pass to `wait` and `state`
     */
    add(job: string, options?: JobOptions & Later & { unique?: string }): Promise<bigint>;
    /** Adds many jobs in order, with few requests. */
    addAll(jobs: readonly string[], options?: JobOptions & Later): Promise<bigint[]>;
    /**
     * Adds a job, and waits for its result (default: 60 seconds). Resolves to null if none arrives within the timeout; no worker starts the job after that.
     * @throws {StarlingError} `job-failed` with the job's error, if it has used all its attempts
     */
    ask(job: string, options?: Waiting): Promise<string | null>;
    /**
     * Waits until a job has ended, with all steps of its chain. Resolves to the last result, or to null if there is none within the timeout (default: forever).
     * @throws {StarlingError} `job-failed` as soon as the job has failed for good; `job-unknown` if it was deleted, or its result has expired
     */
    wait(id: JobId, options?: Waiting): Promise<string | null>;
    /** Returns a job's result in this queue, or null if there is none within the timeout. Unlike `wait`, it waits for a failed job. */
    result(id: JobId, options?: Waiting): Promise<string | null>;
    /** Returns the progress that the job last reported, or null if it is not running. */
    progress(id: JobId): Promise<string | null>;
    /** Returns whether the job is waiting, delayed, running, done or failed, with its attempts, times and last error. */
    state(id: JobId): Promise<JobState>;
    /** Returns the numbers of jobs. `delayed` includes those that wait for a retry. */
    counts(): Promise<{ waiting: number; delayed: number; running: number; failed: number; isPaused: boolean }>;

    /**
     * Adds the job on a cron schedule, as in `schedule("report", "0 7 * * mon-fri", "weather", { zone: "Europe/Berlin" })`.
     *
     * You can call this at every start of your program: an identical schedule changes nothing, and a different one with the same name replaces the old one. If
     * runs were missed while no worker was running, the job runs once. With `unique`, a run is skipped while the previous one is waiting or running.
     */
    schedule(name: string, cron: string, job: string, options?: JobOptions & { zone?: string; unique?: string }): Promise<void>;
    /** Removes a schedule. Resolves to false if it does not exist. */
    unschedule(name: string): Promise<boolean>;
    schedules(): Promise<Schedule[]>;

    /**
     * Calls `make` for each job, and stores its result, until no job has arrived for `timeout` (default: forever). Without `attempts`, an error of `make` puts
     * the job back, up to its fifth failure, and `work` throws it. A job may run again if its worker died, but only one result is kept.
     *
     * After `stop` or `close`, or after SIGTERM if the program has no handler of its own, it finishes the running jobs and ends.
     * @returns the number of stored results
     */
    work(make: (job: string, held: HeldJob) => string | null | void | Promise<string | null | void>, options?: WorkOptions): Promise<number>;
    /** Makes the client's workers of this queue take no more jobs, and end after the running ones or their `grace`. A kill then costs those jobs no attempt. */
    stop(): void;
    /** Stops all workers from taking jobs until `resume`, including those of other programs. */
    pause(): Promise<void>;
    resume(): Promise<void>;

    /** Returns the jobs that have used all their attempts, the oldest first. */
    failed(): Promise<FailedJob[]>;
    /**
     * Adds a failed job again, with its options.
     * @returns its id, or null if there is no such job, or if another job with the same `unique` key is waiting or running
     */
    retry(id: JobId): Promise<bigint | null>;
    /** Deletes a waiting, delayed or failed job. Resolves to false if there is no such job, or if it is running. */
    delete(id: JobId): Promise<boolean>;
    /** Deletes a waiting or delayed job, or tells the worker of a running one to end it. That job then counts as failed. False if the job has ended already. */
    cancel(id: JobId): Promise<boolean>;
    /** Deletes all waiting, delayed and failed jobs, and frees their unique keys. Returns their number. Running jobs, results and schedules stay. */
    clear(): Promise<number>;

    /**
     * Takes the next job, which stays hidden while this process is alive. End it with `finish` or `fail`. Resolves to null if no job arrives within the
     * timeout.
     */
    take(options?: Waiting): Promise<HeldJob | null>;
    /** Atomically stores the result and ends the job. Resolves to false if the job already has a result, or another worker has reached it. */
    finish(job: Held<[string, Pattern<string>]>, result?: string): Promise<boolean>;
    /**
     * Records a failed attempt. The job is retried later, unless it has failed `attempts` times or the error is a `PermanentError`. If `signal`
     * is aborted, it is retried at once.
     * @returns whether the job will be retried
     */
    fail(job: Held<[string, Pattern<string>]>, error: unknown, attempts: number, signal?: AbortSignal): Promise<boolean>;
}

export interface Counter {
    /** Atomically adds an integer (default: 1). Returns the new value. */
    add(number?: number): Promise<number>;
    /** Returns the current value, which is 0 if nothing was added yet. */
    value(): Promise<number>;
}

export interface Limiter {
    /** Waits until the next call is allowed. Waiting callers are served in order. Resolves to false if the timeout (default: forever) ends first. */
    wait(options?: Waiting): Promise<boolean>;
}

/** A distributed lock. Its holder renews it until it is released. If the holder dies, the lock is free after its lease. */
export interface Lock {
    /** Waits for the lock. Returns the fencing token, or null if the timeout (default: forever) ends first. */
    acquire(options?: Waiting): Promise<bigint | null>;
    /**
     * Releases the lock. An outage throws nothing by itself: the lock is then free when its lease ends, at the latest.
     * @throws {StarlingError} `lock-lost` if the lock was already lost
     */
    release(): Promise<void>;
    /**
     * Holds the lock while `work` runs. Resolves to null if the lock is not free within the timeout.
     *
     * Later holders get higher tokens. The resource that the lock protects should refuse any token below the highest that it has seen, because a former holder
     * may wake up late.
     * @throws {StarlingError} `lock-lost` at the end, if the lock was lost while `work` ran
     */
    use<Result>(work: (token: bigint, signal: AbortSignal) => Result | Promise<Result>, options?: Waiting): Promise<Result | null>;
    /** Aborted when the lock is lost, or may be. If it expired while this program or its machine slept, `aborted` is true right after waking. */
    readonly signal: AbortSignal;
    /** Whether this object certainly still holds the lock. */
    readonly isHeld: boolean;
}
