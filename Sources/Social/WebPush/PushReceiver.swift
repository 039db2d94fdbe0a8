import OutgoingHTTP

/// A device's address at its push service, and the keys for its messages.
public struct PushReceiver: Sendable {
    public var endpoint: OutgoingURL
    /// A point on the curve P-256, uncompressed.
    public var key: [UInt8]
    public var secret: [UInt8]
    /// Whether to use RFC 8291 and 8292. The relays of many apps know only the drafts before them.
    public var isStandard: Bool

    public static let secretBytes = 16

    public init(endpoint: OutgoingURL, key: [UInt8], secret: [UInt8], isStandard: Bool) {
        self.endpoint = endpoint
        self.key = key
        self.secret = secret
        self.isStandard = isStandard
    }
}
