import ByteCoding
import ClientProtocol
import TupleSpace
import ZeroMQ

/// Puts load on a cluster and measures it, with many sessions over few connections. A single thread drives them and allocates no memory for a
/// request, because it shares the machine with the measured servers.
///
/// A driver belongs to one thread. `run` blocks it until the measurement is complete.
public final class LoadDriver {
    struct Session {
        var id: SessionID
        var connection: Int
        var sequence: UInt64 = 0
        var startedAt: UInt64 = 0
        /// The time in nanoseconds when the request is sent again; 0 if that is not necessary.
        var resendAt: UInt64 = 0
        var refusals: UInt64 = 0
        var isOutstanding = false
    }

    /// The current step of all sessions. The next phase begins when every session has finished this one.
    enum Phase {
        case open, prepare, measure, end
    }

    let plan: LoadPlan
    let context: Context
    let poller = Poller()
    var connections: [LoadConnection] = []
    var sessions: [Session] = []
    /// The encoded operation or query of each session in this phase.
    var payloads: [[UInt8]] = []
    var isQuery = false

    var phase = Phase.open
    /// The number of requests that may still begin in this phase, before the time `beginUntil`.
    var toBegin = 0
    var beginUntil: UInt64 = .max
    var outstanding = 0
    var completed = 0
    var errors = 0
    var lastCompletion: UInt64 = 0
    var resends: [Int] = []
    /// The next time to ask the connections' monitors.
    var eventsReadAt: UInt64 = 0
    var histogram = LatencyHistogram()
    var samples: [LoadSample] = []
    private var numbered: NumberedPayload?
    var fatal: LoadFailure?
    private var progress: (Int, Double) -> Void = { _, _ in }

    public init(_ plan: LoadPlan) throws(LoadFailure) {
        guard plan.sessions > 0, plan.connections > 0, !plan.servers.isEmpty else {
            throw LoadFailure(description: "a run needs at least one session, one connection and one server")
        }
        if case .seconds = plan.extent, plan.operation == .take || plan.operation == .queue {
            throw LoadFailure(
                description: "a \(plan.operation.rawValue) is measured by a number of requests, not of seconds")
        }
        if plan.operation == .queue, plan.sessions % 2 == 1 {
            throw LoadFailure(description: "a queue needs as many sessions that write as sessions that take")
        }
        self.plan = plan
        do throws(ZeroMQError) {
            context = try Context(maximumSockets: Int32(clamping: plan.connections * 16 + 64))
        } catch {
            throw LoadFailure(description: "\(error)")
        }
    }

    /// Opens the sessions, prepares tuples, measures, and ends the sessions.
    /// - Parameter progress: called about once a second during the measurement, with the number of completed requests and the elapsed seconds.
    public func run(progress: @escaping (Int, Double) -> Void = { _, _ in }) throws(LoadFailure) -> LoadReport {
        self.progress = progress
        defer { for connection in connections { connection.close(poller) } }
        try connectAll()
        for index in 0..<plan.sessions {
            // The writer and the worker of a queue share a connection, so that every connection has some of both.
            let place = plan.operation == .queue ? index / 2 : index
            sessions.append(
                Session(id: SessionID(.random(in: 1...UInt64.max)), connection: place % plan.connections))
        }
        payloads = [[UInt8]](
            repeating: encoded(.openSession(timeoutMilliseconds: plan.sessionTimeout)), count: plan.sessions)
        try drive(.open, requests: plan.sessions)
        try prepare()
        let report = try measure()
        isQuery = false
        payloads = [[UInt8]](repeating: encoded(.endSession), count: plan.sessions)
        try drive(.end, requests: plan.sessions)
        return report
    }

    /// Returns the measured requests that were completed since the last call, in this order, if the plan keeps
    /// them. Call it in `progress` and after `run`.
    public func takeSamples() -> [LoadSample] {
        defer { samples.removeAll(keepingCapacity: true) }
        return samples
    }

    // MARK: Phases

    private func prepare() throws(LoadFailure) {
        payloads = (0..<plan.sessions).map { encoded(.write(space: plan.space, tuple: plan.tuple($0))) }
        if let first = plan.numbersFrom {
            numbered = try NumberedPayload(from: first) { [plan] in
                var writer = ByteWriter()
                Operation.write(space: plan.space, tuple: plan.tuple($0)).encode(into: &writer)
                return writer.bytes
            }
        }
        switch plan.operation {
        case .write, .post: return
        case .read:
            try drive(.prepare, requests: plan.sessions)
            payloads = (0..<plan.sessions).map { session in
                var query = ByteWriter()
                Query.read(space: plan.space, template: plan.template(session)).encode(into: &query)
                var payload = ByteWriter()
                query.bytes.withUnsafeBytes {
                    QueryRequest.encode(consistency: .linearizable, timeout: .none, query: $0, into: &payload)
                }
                return payload.bytes
            }
            isQuery = true
        case .take:
            guard case .requests(let count) = plan.extent else { return }
            // Every session takes the same share of the requests, and must find as many tuples.
            try drive(.prepare, requests: roundedUp(count))
            payloads = (0..<plan.sessions).map {
                encoded(.take(space: plan.space, template: plan.template($0), timeout: .none, holds: false))
            }
        case .queue:
            for session in 0..<plan.sessions where plan.isWorker(session) {
                payloads[session] = encoded(
                    .take(space: plan.space, template: plan.template(session), timeout: .forever, holds: true))
            }
        }
    }

    private func measure() throws(LoadFailure) -> LoadReport {
        errors = 0
        histogram = LatencyHistogram()
        let start = MachineClock.monotonicNanoseconds
        switch plan.extent {
        case .requests(let count):
            switch plan.operation {
            case .take: try drive(.measure, requests: roundedUp(count))
            case .queue: try drive(.measure, requests: roundedUp(2 * count))
            case .write, .read, .post: try drive(.measure, requests: count)
            }
        case .seconds(let seconds):
            try drive(.measure, requests: .max, until: start + UInt64(max(0, seconds) * 1e9))
        }
        let seconds = Double(max(1, lastCompletion - start)) / 1e9
        // Each job takes two requests: a write and a take.
        let requests = plan.operation == .queue ? completed / 2 : completed
        return LoadReport(
            operation: plan.operation.rawValue, sessions: plan.sessions, requests: requests, errors: errors,
            rate: Double(requests) / seconds, p50: Double(histogram.value(at: 0.5)) / 1e6,
            p99: Double(histogram.value(at: 0.99)) / 1e6, seconds: seconds)
    }

    private func roundedUp(_ count: Int) -> Int { (count + plan.sessions - 1) / plan.sessions * plan.sessions }

    private func encoded(_ operation: Operation) -> [UInt8] {
        var writer = ByteWriter()
        operation.encode(into: &writer)
        return writer.bytes
    }

    /// Makes every session send one request after another, until `requests` have been done or the time is over.
    private func drive(_ phase: Phase, requests: Int, until: UInt64 = .max) throws(LoadFailure) {
        self.phase = phase
        toBegin = requests
        beginUntil = until
        completed = 0
        lastCompletion = 0
        let start = MachineClock.monotonicNanoseconds
        var reportAt = start + 1_000_000_000
        // Each session gets the same share, because takes must find the tuples that the same session has written.
        share = requests == .max ? .max : (requests + sessions.count - 1) / sessions.count
        done = [Int](repeating: 0, count: sessions.count)
        for session in sessions.indices { begin(session, at: start) }
        flush()
        while outstanding > 0 {
            do throws(ZeroMQError) {
                try poller.wait(milliseconds: resends.isEmpty ? 20 : 5)
            } catch {
                throw LoadFailure(description: "\(error)")
            }
            receive()
            if let fatal { throw fatal }
            let now = MachineClock.monotonicNanoseconds
            maintainConnections(at: now)
            flush()
            if phase == .measure, now >= reportAt {
                reportAt += 1_000_000_000
                progress(completed, Double(now - start) / 1e9)
            }
            // Sessions that cannot be ended in time expire by themselves.
            if phase == .end, now >= start + 5_000_000_000 { return }
        }
    }

    /// The number of requests for each session in this phase. `done` counts those that have begun.
    private var share = 0
    private var done: [Int] = []

    func begin(_ index: Int, at now: UInt64) {
        guard toBegin > 0, now < beginUntil, done[index] < share else { return }
        if toBegin != .max { toBegin -= 1 }
        done[index] += 1
        outstanding += 1
        sessions[index].sequence += 1
        sessions[index].startedAt = now
        sessions[index].refusals = 0
        sessions[index].isOutstanding = true
        // A repeated request must have the same bytes, so the payload stays until the session's next request.
        if phase == .measure, let next = numbered?.next() { payloads[index] = next }
        append(index)
    }
}
