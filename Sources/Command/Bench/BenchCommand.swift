import CommandArguments
import PluralNouns
import StarlingClient
import StarlingThreads

struct BenchCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bench", abstract: "Measure a cluster under load.",
        discussion: """
              starling bench write --sessions 64 --requests 100000
              starling bench read --sessions 512 --connections 32 --seconds 5 --json

            Every session has one request outstanding. Sessions share connections, which are spread over the servers. Reads \
            are linearizable; takes find tuples that were written before; posts go to the space blog. With queue, half of \
            the sessions write jobs and half take them; a request is a job, and its latency is that of the take.
            """)

    enum Operation: String, ExpressibleByArgument, CaseIterable {
        case write, read, take, post, queue

        var plan: LoadPlan.Operation {
            switch self {
            case .write: .write
            case .read: .read
            case .take: .take
            case .post: .post
            case .queue: .queue
            }
        }
    }

    @OptionGroup var connection: ConnectionOptions
    @Argument(help: "write, read, take, post or queue.")
    var operation: Operation
    @Option(help: ArgumentHelp("Sessions, each with one request outstanding.", valueName: "count"))
    var sessions = 64
    @Option(
        help: ArgumentHelp(
            "The total number of requests. Default: 10,000, or as many as --seconds allow.", valueName: "count"))
    var requests: Int?
    @Option(help: ArgumentHelp("How long to measure; not for take and queue.", valueName: "seconds"))
    var seconds: Double?
    @Option(help: ArgumentHelp("Size of a tuple's payload.", valueName: "bytes"))
    var size = 256
    @Option(
        help: ArgumentHelp(
            "Write different tuples, numbered from here, instead of the same one for each session.",
            valueName: "number"))
    var numberFrom: Int?
    @Option(
        help: ArgumentHelp(
            "Write the end and latency of each request to a file: 64-bit numbers of nanoseconds in this machine's byte "
                + "order, by the clock CLOCK_MONOTONIC.", valueName: "file"))
    var samples: String?
    @Option(
        help: ArgumentHelp(
            "Connections. Default: one for 8 sessions, and at least one for each server.", valueName: "count"))
    var connections: Int?
    @Flag(help: "Print JSON: operation, sessions, requests, errors, rate, p50_ms, p99_ms.")
    var json = false

    func validate() throws {
        try checkRange("--sessions", sessions, in: 1...60_000)
        if let requests, requests < 1 { throw ValidationError("--requests must be at least 1, not \(requests)") }
        if let seconds, !(seconds > 0) { throw ValidationError("--seconds must be above 0, not \(seconds)") }
        if requests != nil, seconds != nil { throw ValidationError("give --requests or --seconds, not both") }
        if operation == .take || operation == .queue, seconds != nil {
            throw ValidationError("a \(operation.rawValue) is measured by --requests, not --seconds")
        }
        if operation == .queue, sessions % 2 == 1 {
            throw ValidationError("a queue needs an even number of --sessions, not \(sessions)")
        }
        try checkRange("--size", size, in: 0...1_000_000)
        if numberFrom != nil, operation != .write { throw ValidationError("--number-from is for writes") }
        try checkRange("--number-from", numberFrom, in: ClosedRange(NumberedPayload.numbers))
        try checkRange("--connections", connections, in: 1...1_000)
    }

    func run() async throws {
        let address = try ClusterAddress(try connection.settings())
        let extent: LoadPlan.Extent = seconds.map { .seconds($0) } ?? .requests(requests ?? 10_000)
        var plan = LoadPlan(
            operation.plan, sessions: sessions, connections: connections.map { min($0, sessions) }, extent: extent,
            payloadBytes: size, servers: address.endpoints)
        plan.cluster = address.cluster
        plan.token = address.token
        plan.numbersFrom = numberFrom
        plan.keepsSamples = samples != nil
        let showsProgress = !json && Terminal.isWatched
        let file = try samples.map { try SampleFile($0) }
        let report = try await blocking { [plan] () throws(LoadFailure) in
            let driver = try LoadDriver(plan)
            let report = try driver.run { done, seconds in
                file?.append(driver.takeSamples())
                guard showsProgress else { return }
                Terminal.progress(inPlace: "\(Figures.decimal(seconds)) s: \(Figures.count(done, "request"))")
            }
            file?.append(driver.takeSamples())
            return report
        }
        try file?.check()
        if showsProgress { Terminal.progress(inPlace: "") }
        if json { return Terminal.line(report.json) }
        Terminal.lines(
            """
            \(report.operation): \(Figures.grouped(Int(report.rate.rounded()))) a second with \
            \(report.sessions, "session")
            p50 \(Figures.decimal(report.p50, 2)) ms, p99 \(Figures.decimal(report.p99, 2)) ms; \
            \(Figures.count(report.requests, "request")) in \(Figures.decimal(report.seconds)) s, \
            \(report.errors, "attempt failed and was", "attempts failed and were") repeated
            """)
    }
}
