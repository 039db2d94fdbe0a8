/// The hosts that answered quickly last time. Some places are reserved for them. So a stranger who names many slow hosts delays only requests to slow
/// hosts.
struct PromptHosts: Sendable {
    private static let limit = 1_000

    /// Each host with a counter's value at its last quick answer.
    private var hosts: [String: UInt64] = [:]
    private var count: UInt64 = 0

    func contains(_ host: String) -> Bool { hosts[host] != nil }

    mutating func note(_ host: String, isPrompt: Bool) {
        guard isPrompt else {
            hosts[host] = nil
            return
        }
        count += 1
        hosts[host] = count
        if hosts.count > Self.limit, let oldest = hosts.min(by: { $0.value < $1.value }) { hosts[oldest.key] = nil }
    }
}
