import Cluster
import Foundation
import Synchronization

/// Runs one server as a process, and carries out the decisions of its `Supervisor`.
final class Watchdog: Sendable {
    let name: String
    private let executable: String
    private let environment: [String: String]
    let log: String
    private let say: @Sendable (String) -> Void
    /// The interval between ticks. None of the supervisor's times is shorter than half a second.
    private static let tick = Duration.milliseconds(100)

    private let serving = Mutex(false)
    private let starts = Mutex(0)
    private let end = Mutex<ChildExit?>(nil)
    private let inputs: AsyncStream<Supervisor.Input>
    private let input: AsyncStream<Supervisor.Input>.Continuation

    init(_ server: UpFile.Server, of file: UpFile, executable: String, say: @escaping @Sendable (String) -> Void) {
        name = server.name
        self.executable = executable
        self.say = say
        log = "\(file.logs)/\(server.name).log"
        environment = file.environment(of: server)
        (inputs, input) = AsyncStream.makeStream()
    }

    var isServing: Bool { serving.withLock { $0 } }
    /// How the server ended for good, or nil if it has not.
    var finalExit: ChildExit? { end.withLock { $0 } }

    /// Stops the server cleanly. `run` then returns.
    func stop() { input.yield(.stop) }

    /// Restarts the server, and waits until it serves again or has ended for good.
    func restart() async {
        let before = starts.withLock { $0 }
        input.yield(.restart)
        while !Task.isCancelled, finalExit == nil, !isServing || starts.withLock({ $0 }) == before {
            try? await Task.sleep(for: Self.tick)
        }
    }

    /// Runs the server until it is stopped, or ends for good.
    func run() async {
        // This clock stops while the machine sleeps, so that no server seems to hang afterwards.
        let clock = SuspendingClock()
        let began = clock.now
        let ticking = Task { [input] in
            while !Task.isCancelled {
                try? await Task.sleep(for: Self.tick)
                input.yield(.tick)
            }
        }
        defer { ticking.cancel() }
        var supervisor = Supervisor(name)
        var child: ChildProcess?
        input.yield(.begin)
        for await event in inputs {
            for action in supervisor.step(event, at: clock.now - began) {
                switch action {
                case .start:
                    child = start()
                    starts.withLock { $0 += 1 }
                case .terminate: child?.send(SIGTERM)
                case .kill: child?.send(SIGKILL)
                case .say(let sentence): say(sentence)
                case .finished: input.finish()
                }
            }
            serving.withLock { $0 = supervisor.isServing }
            if case .exited(let exit) = event, supervisor.isOver { end.withLock { $0 = exit } }
        }
    }

    private func start() -> ChildProcess? {
        do throws(CLIError) {
            let child = try ChildProcess(
                executable, ["serve", "--ends-with-input"], environment: environment, log: log
            ) { [input] message in input.yield(ServiceManager.saysWell(message) ? .answered : .progressed) }
            say("server \(name) starts: pid \(child.pid), its log is \(log)")
            Task { [input] in input.yield(.exited(await child.exit())) }
            return child
        } catch {
            say(error.text)
            input.yield(.exited(.code(ExitCode.failed.rawValue)))
            return nil
        }
    }
}
