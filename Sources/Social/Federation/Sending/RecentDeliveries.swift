/// The activities that instances have received a moment ago, and may not have stored yet.
struct RecentDeliveries: Sendable {
    private struct Key: Hashable {
        var matter: Matter
        var host: String
    }

    /// The milliseconds that an instance is taken to need for storing an activity.
    let pause: UInt64
    private var ends: [Key: UInt64] = [:]
    private var nextCleaning: UInt64 = 0
    /// The time from which all instances are taken to have stored everything.
    private(set) var lastEnd: UInt64 = 0

    init(pause: UInt64) { self.pause = pause }

    mutating func add(_ matter: Matter, to host: String, at now: UInt64) {
        if now >= nextCleaning {
            ends = ends.filter { $0.value > now }
            nextCleaning = now + pause
        }
        lastEnd = now + pause
        ends[Key(matter: matter, host: host)] = lastEnd
    }

    /// The time from which the instance is taken to have stored the activities about these matters; 0 if it has received none lately.
    func time(ofStoring matters: [Matter], at host: String) -> UInt64 {
        matters.compactMap { ends[Key(matter: $0, host: host)] }.max() ?? 0
    }
}
