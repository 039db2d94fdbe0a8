import Foundation
import Glibc

/// The processes that this one starts from now on, and all that they start. A daemon leaves them by beginning a session of its own.
///
/// A process group for them would take the terminal from the rest of a pipeline, and miss steps that make their own group, as `timeout` does.
struct Descendants: Sendable {
    /// The children that this process had before `exec`, such as a `tee` that waits for its end.
    private let inherited: Set<pid_t>

    /// Makes this process the parent of all orphans among its descendants, so that it can still find them. It must reap them.
    init() {
        // Swift cannot import `prctl`, which is variadic.
        typealias Control = @convention(c) (Int32, UInt, UInt, UInt, UInt) -> Int32
        let setChildSubreaper: Int32 = 36
        if let prctl = dlsym(nil, "prctl") { _ = unsafeBitCast(prctl, to: Control.self)(setChildSubreaper, 1, 0, 0, 0) }
        inherited = Set(Self.childrenByParent()[getpid()] ?? [])
    }

    /// Parents come before their children. A process counts until it is reaped.
    var all: [pid_t] {
        var children = Self.childrenByParent()
        var found: [pid_t] = []
        var generation = [getpid()]
        while !generation.isEmpty {
            generation = generation.flatMap { children.removeValue(forKey: $0) ?? [] }.filter {
                !inherited.contains($0)
            }
            found += generation
        }
        return found
    }

    /// Signals each of them once.
    /// - Returns: their ids.
    func send(_ signal: Int32) -> [pid_t] {
        // Stop them first. Otherwise a script could start its next step after the search, and that step would miss the signal.
        var stopped: [pid_t] = []
        while case let more = all.filter({ !stopped.contains($0) && kill($0, SIGSTOP) == 0 }), !more.isEmpty {
            stopped += more
        }
        for id in stopped { kill(id, signal) }
        // Children go first, so that no parent finds its child stopped.
        for id in stopped.reversed() { kill(id, SIGCONT) }
        return stopped
    }

    /// Reaps the children that have ended, until it meets the one that its owner reaps.
    func reap(except kept: pid_t?) {
        while true {
            var information = siginfo_t()
            guard waitid(P_ALL, 0, &information, WEXITED | WNOHANG | WNOWAIT) == 0 else { return }
            let id = information._sifields._sigchld.si_pid
            guard id != 0, id != kept else { return }
            waitpid(id, nil, WNOHANG)
        }
    }

    /// The processes of this session.
    private static func childrenByParent() -> [pid_t: [pid_t]] {
        let session = getsid(0)
        let names = (try? FileManager.default.contentsOfDirectory(atPath: "/proc")) ?? []
        return Dictionary(grouping: names.compactMap { pid_t($0) }.filter { getsid($0) == session }) { id in
            let line = SystemFile.text("/proc/\(id)/status").split(separator: "\n").first { $0.hasPrefix("PPid:") }
            return line.flatMap { pid_t(String($0.filter(\.isNumber))) } ?? 0
        }
    }
}
