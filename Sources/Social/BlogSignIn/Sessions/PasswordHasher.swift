import BlogModel
import IndexRuntime

/// Hashes passwords on a thread of its own, one at a time. Each takes some tenths of a second and 128 MiB. The thread rests after each, so that many
/// sign-ins do not slow down people who post.
package final class PasswordHasher: Sendable {
    let cost: PasswordHash.Cost
    /// Somebody waits for each hash. With the lowest priority, strangers who keep all cores busy would keep everybody from signing in.
    let thread = BackgroundThread(named: "passwords", limit: 32, niceness: 3, rest: 4)
    /// The hash to compare with if there is no such account. Otherwise the shorter time would reveal that.
    private let nobodys: PasswordHash

    package init(cost: PasswordHash.Cost) {
        self.cost = cost
        var hash = PasswordHash(cost: cost)
        hash.salt = Array("starling-nobody!".utf8)
        nobodys = hash
    }

    package func hash(_ password: String) async throws -> PasswordHash {
        try await thread.run { [cost] in try PasswordHash(password, cost: cost) }
    }

    /// The hash that a mailed code matches. The time does not tell how many there are.
    func position(of digits: String, among hashes: [PasswordHash]) async throws -> Int? {
        let fillers = repeatElement(PasswordHash(cost: SignInCode.cost), count: BlogLimits.accountsPerReset)
        let all = Array((hashes + fillers).prefix(BlogLimits.accountsPerReset))
        return try await thread.run { try all.map { try $0.matches(digits) }.firstIndex(of: true) }
    }

    func check(_ password: String, against stored: PasswordHash?) async throws -> Bool {
        let hash = stored?.isSet == true ? stored : nil
        let isSomebody = hash != nil
        return try await thread.run { [nobodys] in try (hash ?? nobodys).matches(password) && isSomebody }
    }
}
