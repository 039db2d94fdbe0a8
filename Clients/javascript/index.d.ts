/**
 * A client for Starling, a replicated tuplespace. All times are seconds, and `Infinity` is for ever.
 *
 *     const client = await connect();
 *     const jobs = client.space("jobs");
 *     await jobs.write("resize", "cat.png", 640);
 *     await jobs.take(["resize", any(String), between(1, 800)], { timeout: 10 }, async ([, file, width]) => { … });
 */

// MARK: Values and templates

/** What a tuple's field can be. Integers beyond 2^53 are bigints; `Symbol.for("x")` is the symbol x. */
export type Value = null | boolean | number | bigint | string | symbol | Uint8Array | readonly Value[] | { readonly [name: string]: Value };

/** A field of a template that matches more than one value. */
export interface Pattern<Matched = Value> {
    readonly json: string;
    readonly convert: (value: any) => Matched;
}

/** A field of a template: a value matches what equals it; `any` and null match anything. */
export type Field = Value | Pattern<any> | typeof any;
/** It has as many fields as the tuples that it matches. */
export type Template = readonly Field[] | readonly [];

/** What a template matches. */
export type Matched<T extends Template> = { -readonly [Index in keyof T]: MatchedField<T[Index]> };
type MatchedField<F> = F extends Pattern<infer Type> ? Type : F extends null | typeof any ? Value : F;

/** `any(String)` matches any string, and so on; `any` itself, without a call, matches anything, and `any(null)` only nil. */
export declare const any: {
    (type: StringConstructor): Pattern<string>;
    /** Any number. An integer beyond 2^53 is rounded; `any(BigInt)` keeps it. */
    (type: NumberConstructor): Pattern<number>;
    (type: BigIntConstructor): Pattern<bigint>;
    (type: BooleanConstructor): Pattern<boolean>;
    (type: Uint8ArrayConstructor): Pattern<Uint8Array>;
    (type: ArrayConstructor): Pattern<Value[]>;
    (type: ObjectConstructor): Pattern<{ [name: string]: Value }>;
    (type: SymbolConstructor): Pattern<symbol>;
    (type: null): Pattern<null>;
};
/** Numbers or strings from `lower` to `upper`; with `open` without `upper`. */
export declare function between(lower: number, upper: number, options?: { open?: boolean }): Pattern<number>;
export declare function between(lower: bigint, upper: bigint, options?: { open?: boolean }): Pattern<number | bigint>;
export declare function between(lower: string, upper: string, options?: { open?: boolean }): Pattern<string>;
/** Strings that begin so. */
export declare function prefix(text: string): Pattern<string>;
/** Strings in which the expression is found. It is of the dialect in docs/formats/tuples.md, without flags. */
export declare function regex(expression: string | RegExp): Pattern<string>;

// MARK: Connecting

export interface Settings {
    /** HTTP addresses of servers, such as `http://localhost:7480`. Without it the cluster is found as the command line finds it; in a browser, it is the page's. */
    address?: string | readonly string[];
    /** The file that `starling cluster plan` writes. Only in Node. */
    clientFile?: string;
    /** Says who you are. Node also looks where the command line does. */
    token?: string;
    /** How long a request is tried, at one server after another, beside the time that it may wait for a match. Usually 10. */
    requestTimeout?: number;
    /** After this time without a sign of life, what this process holds returns. Usually 30. */
    sessionTimeout?: number;
}

/** @throws {StarlingError} at once if there is no cluster, or if no server answers */
export declare function connect(settings?: string | Settings): Promise<Client>;

/** What went wrong. */
export declare class StarlingError extends Error {
    constructor(code: string, message: string, details?: { status?: number; mayBeDone?: boolean; cause?: unknown });
    /** For programs: one of docs/programming/http.md, or `no-cluster`, `unreachable`, `other-cluster`, `lock-lost`, `unexpected`. */
    readonly code: string;
    /** The HTTP status, if a server said this. */
    readonly status?: number;
    /** Whether what was asked for may have been done all the same. */
    readonly mayBeDone: boolean;
    /** The minimum seconds before the next attempt, if the cluster is overloaded. */
    readonly retryAfter?: number;
}

interface Tuplespace {
    /** Sends nothing: a space exists from its first tuple on. */
    space(name: string): Space;
    /**
     * Does the first alternative whose guard matches, as a whole or not at all; null if none matched in time.
     * @throws {StarlingError} `statement-failed` if a step failed: then nothing was done
     */
    run(alternatives: Alternative | readonly Alternative[], options?: { timeout?: number; key?: string; signal?: AbortSignal }): Promise<Done | null>;
}

export interface Client extends Tuplespace {
    queue(name: string): Queue;
    /** `holder` is a name that others see; `lease` is how long a dead holder keeps the lock, usually 10. */
    lock(name: string, options?: { holder?: string; lease?: number }): Lock;
    /** Whoever holds this lock leads; its token is the term. `lease` is the longest time without a leader after a leader's death. */
    election(name: string, options?: { candidate?: string; lease?: number }): Lock;
    /** A number that many change at once. */
    counter(name: string): Counter;
    /** At most so many calls (up to 900) in so many seconds, over all machines that name the same. */
    limiter(name: string, calls: number, seconds: number): Limiter;
    openSession(options?: { timeout?: number; leaving?: readonly FailureTuple[] }): Promise<TupleSession>;
    /** What this client holds returns to its place. */
    close(): Promise<void>;
}

/** What is held in it returns when it ends. It is kept until then, or until this process dies. It holds one tuple at a time. */
export interface TupleSession extends Tuplespace {
    /** Aborted when the cluster has ended it. */
    readonly signal: AbortSignal;
    /** Sets the last will: what the cluster writes if this process dies. */
    leave(tuples: readonly FailureTuple[]): Promise<void>;
    /** Ends it without a last will. */
    end(): Promise<void>;
}

export interface FailureTuple {
    space: string | Space;
    tuple: readonly Value[];
    lease?: number;
}

// MARK: Spaces

export interface Waiting {
    /** How long to wait for a match. Usually 0. */
    timeout?: number;
    signal?: AbortSignal;
}

export interface Reading {
    /** `linearizable` (usual) sees every write that was acknowledged before, `sequential` all that this client has seen, `local` what one server has. */
    consistency?: "linearizable" | "sequential" | "local";
    signal?: AbortSignal;
}

export interface Paging {
    /** 1 to 1,000. */
    limit?: number;
    order?: "oldest" | "newest";
    /** Goes on behind this tuple: the `next` of the page before. */
    after?: bigint;
    signal?: AbortSignal;
}

/** When a tuple shows that is written now: after `delay` seconds, or `at` a time (a number is seconds since 1970). At most 366 days from now. */
export interface Later {
    delay?: number;
    at?: Date | number;
}

export interface Written {
    readonly id: bigint;
    readonly position: string;
}

/** The tuples of a page, the whole of one moment. */
export type Page<T extends Template> = { id: bigint; fields: Matched<T> }[] & {
    /** Where the next page begins; undefined if this is the last. A page may be empty and still have one. */
    next?: bigint;
    /** `events` from here on tell what happened since. */
    position: string;
};

export interface Space {
    readonly name: string;

    write(...fields: Value[]): Promise<Written>;
    /** With a `key` the same is written once within an hour, whichever process repeats it. */
    writeTuple(fields: readonly Value[], options?: { lease?: number; key?: string; signal?: AbortSignal }): Promise<Written>;
    /** Writes many tuples by few requests, in their order: each 1,000, or some 900 KB, as one. Far faster than one after the other. */
    writeAll(tuples: readonly (readonly Value[])[], options?: Later & { lease?: number; signal?: AbortSignal }): Promise<Written[]>;
    /** Writes if nothing matches; null if something does. */
    writeIfAbsent(fields: readonly Value[], template: Template, options?: { lease?: number; signal?: AbortSignal }): Promise<Written | null>;
    /** Replaces the oldest match, which keeps its id and lease, or writes if nothing matches, as one. */
    put(fields: readonly Value[], template: Template, options?: { signal?: AbortSignal }): Promise<Written>;
    /** Gives a tuple a new lease from now on; false if it is not there, or held. */
    renew(id: bigint, lease: number): Promise<boolean>;
    /** The id and the lease stay; false if it is not there, or held. */
    replace(id: bigint, ...fields: Value[]): Promise<boolean>;
    /** False if it is not there, or held. */
    remove(id: bigint): Promise<boolean>;
    /** Replaces the oldest match by what `change` returns, which is called again if somebody else was faster; null if nothing matched in time. */
    update<T extends Template>(template: T, change: (fields: Matched<T>) => readonly Value[], options?: Waiting): Promise<readonly Value[] | null>;
    /** Moves the oldest match; null if nothing matched in time. */
    move<T extends Template>(template: T, other: Space, options?: Waiting): Promise<Matched<T> | null>;

    /** The oldest match, which stays; null if nothing matched in time. */
    read<T extends Template>(template: T, options?: Waiting & Reading): Promise<Matched<T> | null>;
    readAll<T extends Template>(template: T, options?: Paging & Reading): Promise<Page<T>>;
    count(template: Template, options?: Reading): Promise<number>;

    /** Takes the oldest match for good; null if nothing matched in time. */
    take<T extends Template>(template: T, options?: Waiting): Promise<Matched<T> | null>;
    /**
     * Takes the oldest match and works on it. It is gone when `work` returns, and back in its place when that throws or this process dies.
     * @returns what `work` returns; null if nothing matched in time
     */
    take<T extends Template, Result>(template: T, options: Waiting, work: (fields: Matched<T>, held: Held<T>) => Result | Promise<Result>): Promise<Result | null>;
    take<T extends Template, Result>(template: T, work: (fields: Matched<T>, held: Held<T>) => Result | Promise<Result>): Promise<Result | null>;
    /** Takes the oldest match and hides it until it is acknowledged or released. */
    hold<T extends Template>(template: T, options?: Waiting): Promise<Held<T> | null>;
    /** Takes a page of matches for good, as one. */
    takeAll<T extends Template>(template: T, options?: Paging & { key?: string }): Promise<Page<T>>;

    /** What happens to tuples that match, in order, without a gap or a repeat: behind `from`, or from now on. */
    events<T extends Template>(template: T, options?: { from?: string; signal?: AbortSignal }): Events<T>;
}

/** A taken tuple that nobody else sees. */
export interface Held<T extends Template = Template> {
    readonly id: bigint;
    readonly fields: Matched<T>;
    /** Aborted when the tuple is back in its place, because the cluster heard nothing of this process for too long. */
    readonly signal: AbortSignal;
    /** The tuple is gone for good. */
    acknowledge(): Promise<void>;
    /**
     * The tuple is gone for good, and the steps are done, as one: `finish({ write: { space: done, tuple: ["resized", file] } })`.
     * @throws {StarlingError} `statement-failed` if a step failed. Then, and if the steps are refused, nothing was done, and the tuple is back, as the youngest.
     */
    finish(...steps: Step[]): Promise<void>;
    /** The same for steps that fail if somebody has done the work before. Then the tuple is gone, too, and the result is false. */
    finishUnlessDone(...steps: Step[]): Promise<boolean>;
    /** The tuple returns to its place. */
    release(): Promise<void>;
}

export interface TupleEvent<T extends Template> {
    /** `return`: a taken tuple is back in its place. `expire`: its lease ended. `replace`: this one stands in its place. */
    readonly kind: "write" | "take" | "return" | "expire" | "replace";
    readonly id: bigint;
    readonly fields: Matched<T>;
    /** Save it when you have dealt with the event: `events(…, { from: position })` goes on behind it. */
    readonly position: string;
    /** The user who did it; empty for anybody. */
    readonly caller: string;
}

/**
 * Loop over it with `for await`. It goes on at another server when one fails.
 * @throws {StarlingError} `position-gone` if the servers do not keep what happened since; then read what is there and begin anew
 */
export interface Events<T extends Template> extends AsyncIterable<TupleEvent<T>> {
    /** Up to here everything was given. */
    readonly position?: string;
    /** Sets the position where it begins, if you gave none: from then on nothing is missed. The loop does that itself. */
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
    /** Which was done, from 0. */
    readonly alternative: number;
    /** What the guard and each step found or wrote. */
    readonly results: ({ id: bigint; fields: Value[] } | Written | null)[];
}

/** In a template of a transaction: matches anything, or what `any(type)` would, and keeps it under a name. */
export declare function bind(name: string, type?: unknown): Pattern;
/** In later steps: what `bind` kept; with `plus` that whole number and so much more. */
export declare function bound(name: string, options?: { plus?: number }): Pattern;
/** In later steps: the id of this step's tuple. The guard is step 0. */
export declare function idOf(step: number): Pattern;

// MARK: Ready parts. They use the tuples of docs/programming/recipes.md, so that programs in other languages take part.

/** How a job is done. What is not said here, `work` says. */
export interface JobOptions {
    /** Usually `"normal"`. */
    priority?: "high" | "normal" | "low";
    /** How often it is tried. */
    attempts?: number;
    /** How many seconds one attempt may take. */
    limit?: number;
    /** For how many seconds its result stays. Usually a week. */
    keep?: number;
    /** Names of queues: the result is a job of the first, whose result is one of the next. The last result is found there under the first job's id. */
    then?: string | readonly string[];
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

/** A job that this program works on. */
export interface HeldJob extends Held<[string, Pattern<string>]> {
    /** Which attempt this is, from 1. Only in `work`. */
    readonly attempt: number;
    /** Aborted when the job is another's, or its time is over (`limit`): nobody wants the result any more. */
    readonly signal: AbortSignal;
    /** Says how far it is, for `queue.progress`. */
    readonly progress: (text: string) => Promise<void>;
}

export interface WorkOptions extends Waiting {
    /** Goes on when `make` throws. The job comes again after 1, 2, 4 … seconds, until so many attempts have failed: then it is among the `failed`. */
    attempts?: number;
    /** How many jobs this does at once. Usually 1. */
    concurrency?: number;
    /** How many seconds one attempt may take. */
    limit?: number;
    /** For how many seconds results stay. Usually a week. */
    keep?: number;
}

/** Jobs that are done although workers and servers die. Jobs and results are strings: JSON, where they are more. */
export interface Queue {
    /**
     * With a `unique` key it adds nothing while a job with this key waits or is worked on, and returns that one's id.
     * @returns the job's id, by which `result` finds what came of it
     */
    add(job: string, options?: JobOptions & Later & { unique?: string }): Promise<bigint>;
    /** Adds many jobs by few requests, in their order. */
    addAll(jobs: readonly string[], options?: JobOptions & Later): Promise<bigint[]>;
    /**
     * Adds a job and waits for its result, usually up to 60 seconds; null if there is none in time. Then nobody begins it any more.
     * @throws {StarlingError} `job-failed` with the error, if it was given up
     */
    ask(job: string, options?: Waiting): Promise<string | null>;
    /** Null if it is not there in time. */
    result(id: bigint, options?: Waiting): Promise<string | null>;
    /** What the job has said last of its progress; null if nobody works on it. */
    progress(id: bigint): Promise<string | null>;

    /**
     * Adds the job again and again, at times in cron's format: `schedule("report", "0 7 * * mon-fri", "weather", { zone: "Europe/Berlin" })`. Say it at each
     * start: the same again changes nothing, and another one replaces it. What was missed while no worker was there comes once.
     */
    schedule(name: string, cron: string, job: string, options?: JobOptions & { zone?: string }): Promise<void>;
    /** False if there was none. */
    unschedule(name: string): Promise<boolean>;
    schedules(): Promise<Schedule[]>;

    /**
     * Makes results of jobs until none has come for `timeout`, which is usually for ever. If `make` throws, so does this, and the job returns, unless there
     * are `attempts`. It may be called again with a job whose worker died; only one result is kept.
     *
     * After `stop`, or a SIGTERM if the program has no handler of its own, it ends with the jobs at hand.
     * @returns how many results it made
     */
    work(make: (job: string, held: HeldJob) => string | Promise<string>, options?: WorkOptions): Promise<number>;
    /** Ends all `work` of this object after the jobs at hand. */
    stop(): void;
    /** No worker takes a job until `resume`, in no program. */
    pause(): Promise<void>;
    resume(): Promise<void>;

    /** The jobs that were given up, the oldest first. */
    failed(): Promise<FailedJob[]>;
    /**
     * Adds a job again that was given up, with its options.
     * @returns its new id; null if there is no such job, or another job with its `unique` key waits or is worked on
     */
    retry(id: bigint): Promise<bigint | null>;
    /** Removes a job that waits or was given up. False if there is none, or somebody works on it. */
    delete(id: bigint): Promise<boolean>;

    /** The next job, hidden while this process lives; null if there is none in time. `finish` it then. */
    take(options?: Waiting): Promise<HeldJob | null>;
    /** Writes the result and ends the job, as one. False if the job has a result already, or has returned and is another's. */
    finish(job: Held<[string, Pattern<string>]>, result: string): Promise<boolean>;
    /**
     * Lets the job come again after a while, or, after so many attempts, gives it up. With an aborted `signal` it comes again at once.
     * @returns whether it comes again
     */
    fail(job: Held<[string, Pattern<string>]>, error: string, attempts: number, signal?: AbortSignal): Promise<boolean>;
}

export interface Counter {
    /** Adds a whole number, usually 1, in one step. Returns the new sum. */
    add(number?: number): Promise<number>;
    /** 0 if nobody has added anything. */
    value(): Promise<number>;
}

export interface Limiter {
    /** Waits until the next call is allowed; who waits longest is first. False if it is not in time. `timeout` is usually for ever. */
    wait(options?: Waiting): Promise<boolean>;
}

/** One holder at a time, who renews the lock until it is released. Soon after its holder's death it is free. */
export interface Lock {
    /** Waits for the lock. Returns the fencing token, or null if it was not free in time; `timeout` is usually for ever. */
    acquire(options?: Waiting): Promise<bigint | null>;
    /** @throws {StarlingError} `lock-lost`, if it was lost before */
    release(): Promise<void>;
    /**
     * Holds the lock while `work` runs; null if it was not free in time. Later holders have higher tokens: what the lock protects refuses lower ones than it
     * has seen, because an old holder may wake up late.
     * @throws {StarlingError} `lock-lost` at the end, if the lock was lost while `work` ran
     */
    use<Result>(work: (token: bigint, signal: AbortSignal) => Result | Promise<Result>, options?: Waiting): Promise<Result | null>;
    /** Aborted when the lock is ours no more, or may not be. Right after this program or its machine has slept, `aborted` is true already. */
    readonly signal: AbortSignal;
    /** Whether the lock is ours for sure. */
    readonly isHeld: boolean;
}
