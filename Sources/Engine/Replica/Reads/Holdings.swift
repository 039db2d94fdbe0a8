import TupleSpace

/// Counts the requests in a table and their bytes, in total and for each reader who has a share.
package struct Holdings: Sendable {
    package struct Amount: Sendable {
        var count = 0
        var bytes = 0

        static func + (a: Amount, b: Amount) -> Amount { Amount(count: a.count + b.count, bytes: a.bytes + b.bytes) }
    }

    /// Requests of this size always fit, as far as bytes are concerned. Their number limits them.
    private static let smallBytes = 256

    private(set) var total = Amount()
    private var shares: [String: Amount] = [:]

    package init() {}

    subscript(reader: Requester) -> Amount { reader.hasShare ? shares[reader.name] ?? Amount() : Amount() }

    package mutating func add(bytes: Int, for reader: Requester) { change(Amount(count: 1, bytes: bytes), reader) }
    package mutating func remove(bytes: Int, for reader: Requester) { change(Amount(count: -1, bytes: -bytes), reader) }

    private mutating func change(_ amount: Amount, _ reader: Requester) {
        total = total + amount
        guard reader.hasShare else { return }
        let own = self[reader] + amount
        shares[reader.name] = own.count > 0 ? own : nil
    }

    /// Why there is no room for another request. A reader may hold as much as is left for everybody else.
    /// - Parameters:
    ///   - things: the name of the requests, for the message.
    ///   - others: the requests in another table that count toward the same limit.
    package func refusal(
        ofBytes bytes: Int, for reader: Requester, limit: (count: Int, bytes: Int), _ things: StaticString,
        with others: Holdings? = nil
    ) -> Failure? {
        let all = total + (others?.total ?? Amount())
        let own = self[reader] + (others?[reader] ?? Amount())
        let isCounted = all.count + own.count >= limit.count
        guard isCounted || bytes > Self.smallBytes && all.bytes + own.bytes >= limit.bytes else { return nil }
        let amount = isCounted ? "\(limit.count) \(things)" : "\(limit.bytes) bytes of \(things)"
        return Failure(
            .busy,
            own.count > 0
                ? "you have used your share of this server's limit of \(amount); try again with fewer at a time"
                : "this server holds \(amount), which is its limit")
    }
}
