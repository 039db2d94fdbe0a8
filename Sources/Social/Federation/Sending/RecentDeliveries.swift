/// The posts that instances have received a moment ago, and may not have stored yet.
struct RecentDeliveries: Sendable {
    private struct Key: Hashable {
        var post: UInt64
        var host: String
    }

    private var ends: [Key: UInt64] = [:]
    private var nextCleaning: UInt64 = 0

    mutating func add(_ post: UInt64, to host: String, at now: UInt64) {
        if now >= nextCleaning {
            ends = ends.filter { $0.value > now }
            nextCleaning = now + FederationLimits.dependencyMilliseconds
        }
        ends[Key(post: post, host: host)] = now + FederationLimits.dependencyMilliseconds
    }

    /// The time from which the instance is taken to have stored these posts; 0 if it has received none of them lately.
    func time(ofStoring posts: [UInt64], at host: String) -> UInt64 {
        posts.compactMap { ends[Key(post: $0, host: host)] }.max() ?? 0
    }
}
