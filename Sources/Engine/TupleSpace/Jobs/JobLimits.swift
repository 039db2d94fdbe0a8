/// The numbers in the rules of jobs. Times are milliseconds. As with `Limits`, changing one requires a new feature level.
package enum JobLimits {
    private static let day: UInt64 = 86_400_000

    /// The lease of results, running tuples and marks, and that of errors from their retry on.
    static let week = 7 * day
    static let failedLease = 90 * day
    static let workerLease: UInt64 = 60_000

    /// The attempts of a job that has no limit.
    static let attempts = 5
    static let longestBackoff = 30 * day
    /// The longest pause of a job without a backoff of its own.
    static let longestPause: UInt64 = 300_000

    /// A waiting take sets a job aside only for so long, so that a worker that dies while it is idle hides none.
    package static let settingAside: UInt64 = 1_000
    /// The longest wait for something that no new tuple announces, such as the end of a pause.
    static let polling: UInt64 = 2_000
    /// After so many deaths beside others, a job waits for a worker without jobs, but only for so long.
    package static let isolation: (deaths: Int, milliseconds: UInt64) = (2, 300_000)
    /// After so many deaths, each further one uses an attempt. Otherwise a job that never gets a process to itself could kill workers for ever.
    static let excusedDeaths = 10
    /// The earlier steps of a chain whose links one command renews.
    static let renewedLinks = 100
    /// The delay of a tick that cannot run.
    static let postponing: UInt64 = 60_000

    /// The jobs that one command may add, delete or pass over.
    package static let examined = 1_000
    /// The ticks for which a server attaches the next run. Other workers may run the first ones meanwhile.
    static let attachedRuns = 4
    /// The visible ticks of one schedule that a repair examines, and the delayed ones.
    package static let ticks = 8
    /// The lease of a tick's local time. Clients of earlier releases leave it behind when they remove a schedule.
    static let markLease = 360 * day

    static let resultBytes = Limits.tupleBytes - 512
    /// The longest text of a job that its running tuple repeats.
    static let copiedBytes = 16_384
    static let headerBytes = 8_192
    static let workerBytes = 300
    static let cronBytes = 1_000
    static let errorCharacters = 1_000
    static let tracebackCharacters = 8_000
}
