import ClusterStatus
import PluralNouns

/// Counts how long each probe has been on its way. It counts ticks and not time, so that a pause of the whole process is no fault.
struct ProbeBook {
    /// Something that a visitor needs.
    enum Part: CaseIterable {
        case disk, log, replica, loops, readers

        var check: CheckName { self == .disk || self == .log ? .diskResponds : .responds }

        var name: String {
            switch self {
            case .disk: "the disk with the data directory"
            case .log: "the disk with the log"
            case .replica: "the replica thread"
            case .loops: "a thread for HTTP connections"
            case .readers: "the threads for readers, or the index,"
            }
        }
    }

    static let tickSeconds = 2
    /// A probe begins at every second tick. Its part fails its check after 10 seconds, and needs a restart after a minute.
    private static let (interval, failing, fatal) = (2, 5, 30)

    private var ticks = 0
    private var begunAt: [Part: Int] = [:]
    private var errors: [Part: String] = [:]

    /// - Returns: the parts whose next probe must begin now.
    mutating func tick() -> [Part] {
        defer { ticks += 1 }
        guard ticks.isMultiple(of: Self.interval) else { return [] }
        let idle = Part.allCases.filter { begunAt[$0] == nil }
        for part in idle { begunAt[part] = ticks + 1 }
        return idle
    }

    mutating func finished(_ part: Part, error: String? = nil) { (begunAt[part], errors[part]) = (nil, error) }

    /// The reason for each check that fails.
    var failures: [CheckName: String] {
        var failures: [CheckName: String] = [:]
        for part in Part.allCases where failures[part.check] == nil {
            failures[part.check] = waits(for: part, Self.failing) ?? errors[part].map { "\(part.name) fails: \($0)" }
        }
        return failures
    }

    /// Why the server needs a restart; nil if it does not.
    var reasonToRestart: String? { Part.allCases.lazy.compactMap { waits(for: $0, Self.fatal) }.first }

    private func waits(for part: Part, _ limit: Int) -> String? {
        guard let begun = begunAt[part], ticks - begun >= limit else { return nil }
        return "\(part.name) has not answered for more than \(limit * Self.tickSeconds, "second")"
    }
}
