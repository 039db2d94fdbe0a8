import Microblog

/// The notifications that one server is sending, or watches another server send. It drops any others.
struct PushesInFlight: Sendable {
    private static let limit = 20_000
    /// The maximum for one person, whose devices may not answer for hours.
    private static let limitForOne = 1_000

    /// How often this server looks for a postponed notification before it counts as gone.
    static let looks = 6

    private var total = 0
    private var people: [AccountName: Int] = [:]
    private var postponed: Set<PostponedPush> = []
    /// How often this server has looked in vain for a postponed notification.
    private var missed: [PostponedPush: Int] = [:]

    /// - Returns: false if there are too many.
    mutating func begin(of name: AccountName) -> Bool {
        let own = people[name] ?? 0
        guard total < Self.limit, own < Self.limitForOne else { return false }
        total += 1
        people[name] = own + 1
        return true
    }

    mutating func end(of name: AccountName) {
        total -= 1
        people[name] = people[name].flatMap { $0 > 1 ? $0 - 1 : nil }
    }

    /// - Returns: false also if this server is sending it already.
    mutating func begin(_ push: PostponedPush) -> Bool {
        guard !postponed.contains(push), begin(of: push.user) else { return false }
        postponed.insert(push)
        return true
    }

    mutating func end(_ push: PostponedPush) {
        postponed.remove(push)
        end(of: push.user)
    }

    /// Notes that this server does not find a postponed notification, or nobody who wants it.
    /// - Returns: whether it is gone for all servers. A server that was cut off learns of it, of subscriptions and of sessions a moment later.
    mutating func isGone(_ push: PostponedPush) -> Bool {
        // Other servers may have sent most of them.
        if missed.count >= Self.limit { missed.removeAll() }
        let count = (missed[push] ?? 0) + 1
        missed[push] = count < Self.looks ? count : nil
        return count >= Self.looks
    }
}
