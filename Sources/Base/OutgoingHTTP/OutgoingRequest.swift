public struct OutgoingRequest: Sendable {
    public var method: String
    public var url: OutgoingURL
    public var headers: [(name: String, value: String)]
    public var body: [UInt8]

    public init(
        _ method: String, _ url: OutgoingURL, headers: [(name: String, value: String)] = [], body: [UInt8] = []
    ) {
        self.method = method
        self.url = url
        self.headers = headers
        self.body = body
    }
}

public struct OutgoingReply: Sendable {
    public var status: Int
    public var headers: [(name: String, value: String)]
    public var body: [UInt8]

    /// The first header with this name, in upper or lower case.
    public func header(_ name: String) -> String? {
        headers.first { $0.name.lowercased() == name.lowercased() }?.value
    }
}

/// The reason why there is no answer: a sentence for people, without the capital and the full stop.
public struct OutgoingFailure: Error, Equatable, Sendable, CustomStringConvertible {
    public enum Kind: Sendable {
        /// The request is never allowed.
        case refused
        /// No address is known of the host's name.
        case unknownName
        /// This machine does not trust the host's certificate, or it is for another name.
        case untrusted
        /// The host may answer later.
        case unanswered
    }

    public var kind: Kind
    public var description: String
    /// The details of a failed transfer, for callers that word their own message. Comparisons ignore them.
    package private(set) var transfer: TransferFailure?

    public init(_ kind: Kind, _ description: String) {
        self.kind = kind
        self.description = description
    }

    init(_ failure: TransferFailure, of host: String) {
        switch failure.stage {
        case .certificate: self.init(.untrusted, "\(host) cannot be used: \(failure.reason)")
        case .handshake: self.init(.unanswered, "\(host) cannot be used: \(failure.reason)")
        default: self.init(.unanswered, "\(host) does not answer: \(failure.reason)")
        }
        transfer = failure
    }

    public static func == (left: Self, right: Self) -> Bool {
        left.kind == right.kind && left.description == right.description
    }
}
