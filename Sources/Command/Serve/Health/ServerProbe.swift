import Cluster
import ClusterStatus
import Gateways
import Glibc
import HTTPServer
import StarlingThreads
import Synchronization

/// Sends a probe through each part that a visitor needs, every few seconds, and puts the result into the server's status.
///
/// It has its own thread, which waits for none of those parts.
final class ServerProbe: Sendable {
    private let server: Server
    private let log: ServerLog
    private let book = Mutex(ProbeBook())
    private let disk = DiskProbe()
    private let isStopped = Atomic(false)

    init(_ server: Server, log: ServerLog) { (self.server, self.log) = (server, log) }

    var passes: Bool { book.withLock { $0.failures.isEmpty } }
    /// Why the server needs a restart; nil if it does not.
    var reasonToRestart: String? { book.withLock { $0.reasonToRestart } }

    func start(_ gateway: GatewayServer, directory: String) throws(ThreadError) {
        try disk.start(in: directory) { [self] outcome in
            server.note { $0.disk = (outcome.freeBytes, outcome.bytes) }
            change { $0.finished(.disk, error: outcome.error) }
        }
        try spawnThread(named: "probe") { [self] in
            while !isStopped.load(ordering: .relaxed) {
                for part in change({ $0.tick() }) { begin(part, gateway) }
                sleep(UInt32(ProbeBook.tickSeconds))
            }
        }
    }

    func stop() {
        isStopped.store(true, ordering: .relaxed)
        disk.stop()
    }

    private func begin(_ part: ProbeBook.Part, _ gateway: GatewayServer) {
        let done: @Sendable () -> Void = { [self] in change { $0.finished(part) } }
        switch part {
        case .disk: disk.begin()
        case .log: server.passThroughLog(done)
        case .replica: server.passThroughReplica(done)
        case .loops: HTTPListener.passThroughLoops(done)
        case .readers: gateway.passThroughReaders(done)
        }
    }

    private func change<Result: Sendable>(_ body: (inout ProbeBook) -> Result) -> Result {
        book.withLock { book in
            let (before, neededRestart) = (book.failures, book.reasonToRestart != nil)
            let result = body(&book)
            if case let failures = book.failures, failures != before {
                server.note { $0.failedProbes = failures }
                for (check, reason) in failures where before[check] != reason {
                    log.warn("this server is not ready: \(reason)")
                }
                if failures.isEmpty { log.say("all parts of this server answer again") }
            }
            if !neededRestart, let reason = book.reasonToRestart { log.warn("this server needs a restart: \(reason)") }
            return result
        }
    }
}
