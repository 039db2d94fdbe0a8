import TupleSpace

/// The load that a `LoadDriver` creates.
public struct LoadPlan: Sendable {
    public enum Operation: String, Sendable, CaseIterable {
        case write
        /// Linearizable reads of a tuple that each session has written before.
        case read
        /// Final takes, without waiting, of tuples that were written before. This needs a number of requests.
        case take
        /// Writes of tuples `(user, topic, message)`.
        case post
        /// A work queue. Every other session writes jobs. The others wait for jobs and take them, and acknowledge each one with their next command.
        /// This needs a number of requests, which counts the jobs, and an even number of sessions.
        case queue
    }

    public enum Extent: Sendable {
        case requests(Int)
        case seconds(Double)
    }

    public var operation: Operation
    /// The number of sessions. Each one has one unanswered request at a time.
    public var sessions: Int
    /// The number of connections. They are spread evenly over the servers, and the sessions evenly over the connections.
    public var connections: Int
    public var extent: Extent
    /// The size of the payload or the message, in bytes.
    public var payloadBytes: Int
    /// At least one server. Connections to servers with a key are encrypted by CURVE.
    public var servers: [ServerEndpoint]
    public var cluster: UInt64 = 0
    public var token = ""
    public var space: String
    /// The tuple that a session writes, by the number of the session. Reads and takes find it by its first two fields.
    public var tuple: @Sendable (Int) -> Tuple
    /// The number of the first measured write. Each further write counts up by one, and writes `tuple` of its own number. If this is nil, all writes
    /// of a session write the session's `tuple`.
    public var numbersFrom: Int?
    /// Whether to keep the time and latency of each measured request, which takes 16 bytes.
    public var keepsSamples = false
    /// The timeout of the sessions, in milliseconds. Only commands keep the sessions alive, so for reads it must be longer than the run.
    public var sessionTimeout: UInt64 = 600_000

    public init(
        _ operation: Operation, sessions: Int, connections: Int? = nil, extent: Extent, payloadBytes: Int = 256,
        servers: [ServerEndpoint]
    ) {
        self.operation = operation
        self.sessions = sessions
        self.connections = connections ?? max(servers.count, min(32, sessions / 8))
        self.extent = extent
        self.payloadBytes = payloadBytes
        self.servers = servers
        let payload = String(repeating: "x", count: payloadBytes)
        switch operation {
        case .post:
            space = "blog"
            tuple = { Tuple([.string("user\($0)"), .string("bench"), .string(payload)]) }
        case .queue:
            space = "bench-jobs"
            tuple = { Tuple([.string("job"), .int(Int64($0)), .string(payload)]) }
        case .write, .read, .take:
            space = "bench"
            tuple = { Tuple([.string("bench"), .int(Int64($0)), .string(payload)]) }
        }
    }

    /// Whether the session takes jobs that other sessions write.
    func isWorker(_ session: Int) -> Bool { operation == .queue && session % 2 == 1 }

    /// Matches the session's own `tuple`. A worker's template matches the tuples of all sessions.
    func template(_ session: Int) -> Template {
        let literals = isWorker(session) ? 1 : 2
        return Template(tuple(session).fields.enumerated().map { $0.offset < literals ? .literal($0.element) : .any })
    }
}

/// A measured request.
public struct LoadSample: Equatable, Sendable, BitwiseCopyable {
    /// The time of the success, according to this machine's CLOCK_MONOTONIC.
    public var nanoseconds: UInt64
    /// The time from the first attempt to the success.
    public var latencyNanoseconds: UInt64
}

/// The results of a `LoadDriver`.
public struct LoadReport: Equatable, Sendable {
    public var operation: String
    public var sessions: Int
    /// The number of requests that succeeded within `seconds`.
    public var requests: Int
    /// The number of attempts that failed or were lost. Each of them was repeated.
    public var errors: Int
    /// Successful requests per second.
    public var rate: Double
    /// The median latency in milliseconds, from the first attempt to the success.
    public var p50: Double
    /// The 99th percentile of the latency, in milliseconds.
    public var p99: Double
    public var seconds: Double

    public init(
        operation: String, sessions: Int, requests: Int, errors: Int, rate: Double, p50: Double, p99: Double,
        seconds: Double
    ) {
        self.operation = operation
        self.sessions = sessions
        self.requests = requests
        self.errors = errors
        self.rate = rate
        self.p50 = p50
        self.p99 = p99
        self.seconds = seconds
    }

    /// A JSON object with the members operation, sessions, requests, errors, rate, p50_ms, p99_ms, seconds.
    public var json: String {
        """
        {"operation":"\(operation)","sessions":\(sessions),"requests":\(requests),"errors":\(errors),\
        "rate":\(Self.rounded(rate, 10)),"p50_ms":\(Self.rounded(p50, 1_000)),"p99_ms":\(Self.rounded(p99, 1_000)),\
        "seconds":\(Self.rounded(seconds, 1_000))}
        """
    }

    private static func rounded(_ value: Double, _ unit: Double) -> Double { (value * unit).rounded() / unit }
}

/// The reason why a `LoadDriver` could not complete its run.
public struct LoadFailure: Error, Equatable, Sendable, CustomStringConvertible {
    public var description: String
    /// The answer of the cluster that ended the run, or nil if there was another reason.
    public var refusal: Failure?
}
