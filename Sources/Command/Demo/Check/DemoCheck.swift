import Foundation
import Microblog
import StarlingClient

/// Runs the whole demo unattended, with real processes. It puts load on the cluster, posts at one server and reads at all, kills the leader under
/// load and restarts it, and compares all acknowledged posts on all servers. Then it stops and restarts the cluster, and compares again.
struct DemoCheck {
    let servers: Int?
    /// The data directory, or nil for a new one, which is removed after a success.
    let data: String?
    let portBase: Int?
    /// The posts to load, or nil to load none.
    let posts: DemoPosts?
    let kills: Int
    let transport: TransportName

    func run(until signals: StopSignals) async throws {
        let path = try data.map(DemoCommand.absolute) ?? Self.temporaryDirectory()
        let directory = DemoDirectory(path: path)
        let isHere = FileManager.default.fileExists(atPath: directory.clientFile)
        let base = isHere ? portBase : try portBase ?? Self.freePorts(servers ?? 3)
        let (plan, _) = try directory.plan(servers: servers, portBase: base)
        let cluster = try DemoCluster(directory, plan, transport)
        try Demo.checkPorts(cluster)
        let result: Result<Void, any Error> = await withTaskGroup(of: Result<Void, any Error>.self) { group in
            group.addTask {
                do {
                    try await DemoStory(cluster: cluster, posts: posts, kills: kills).play()
                    return .success(())
                } catch {
                    return .failure(error)
                }
            }
            group.addTask {
                for await _ in signals.requests { break }
                return .failure(CLIError(.failed, "interrupted"))
            }
            let first = await group.next() ?? .success(())
            group.cancelAll()
            return first
        }
        _ = await cluster.stopAll()
        do {
            try result.get()
        } catch {
            Terminal.lines("✗ \(error)")
            throw CLIError(.failed, "the check failed; the servers' logs and data are in \(path)")
        }
        if data == nil { try? FileManager.default.removeItem(atPath: path) }
        Terminal.line("everything held")
    }

    private static func temporaryDirectory() throws(CLIError) -> String {
        var template = Array("\(NSTemporaryDirectory())/starling-check-XXXXXX".utf8CString)
        guard mkdtemp(&template) != nil else {
            throw CLIError(
                .failed, "cannot make a directory in \(NSTemporaryDirectory()): \(String(cString: strerror(errno)))")
        }
        return DemoCommand.absolute(String(decoding: template.dropLast().map(UInt8.init(bitPattern:)), as: UTF8.self))
    }

    /// Finds a free range of ports, below those that the kernel uses for outgoing connections.
    private static func freePorts(_ count: Int) throws(CLIError) -> Int {
        for _ in 0..<200 {
            let base = 10_000 + 100 * Int.random(in: 0..<200)
            var isFree = true
            for offset in [0, 20, 40] {
                for index in 0..<count {
                    let address = try ListenAddress("127.0.0.1:\(base + offset + index)", "a port")
                    if !address.isFree { isFree = false }
                }
            }
            if isFree { return base }
        }
        throw CLIError(.failed, "no free ports were found on 127.0.0.1; name some with --port-base")
    }
}

/// Prints a line for each step that has succeeded.
struct CheckMarks {
    private let clock = ContinuousClock()
    private let began = ContinuousClock.now

    func done(_ text: String) {
        let seconds = Figures.decimal(Figures.milliseconds(clock.now - began) / 1_000)
        Terminal.line("✓ \(String(repeating: " ", count: max(0, 6 - seconds.count)))\(seconds) s  \(text)")
    }
}
