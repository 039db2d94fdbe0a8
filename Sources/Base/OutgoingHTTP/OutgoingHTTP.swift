import Synchronization
import WebBasics

/// Sends requests to other servers, and keeps connections open for the next requests.
public final class OutgoingHTTP: Sendable {
    public enum Reach: Sendable {
        /// For hosts that strangers name. They are reached by https at port 443, and only if all their addresses are public. The operator may add
        /// others.
        case publicHosts(and: [OutgoingHost])
        /// The same for pages to which strangers link. They may also be at port 80, without encryption.
        case publicPages(and: [OutgoingHost])
        /// For hosts that the operator names. They may be anywhere.
        case anywhere
    }

    public struct Limits: Sendable {
        public var connecting = Duration.seconds(5)
        /// The time from the question for the address to the last byte.
        public var inAll = Duration.seconds(10)
        /// The maximum time in which no byte of the request or of its answer moves.
        public var silence = Duration.seconds(10)
        public var replyBytes = 256 << 10
        /// Whether the beginning of a longer reply is enough. Otherwise, the request fails.
        public var cutsReplies = false
        /// The maximum number of connections to one host.
        public var connections = 4
        /// How long an address may stay silent before the next one is tried, too (RFC 8305, section 5).
        var headStart = Duration.milliseconds(250)

        public init() {}
    }

    let reach: Reach
    let limits: Limits
    /// The header `User-Agent` of requests that have none.
    private let agent: String

    let authorities: TrustedAuthorities
    let lookup: NameLookup
    let proxy: OutgoingProxy?
    let hosts = Mutex(RecentEntries<String, KnownHost>(limit: 1_000))
    let turns: HostTurns
    let pool = TransferPool()

    /// - Parameter agent: tells other servers who sends the requests.
    public convenience init(reach: Reach, limits: Limits = Limits(), agent: String = "Starling") {
        self.init(reach: reach, limits: limits, agent: agent, authorities: .ofSystem)
    }

    /// A client for the server that a command names. It uses no proxy.
    package static func direct(limits: Limits, agent: String) -> OutgoingHTTP {
        OutgoingHTTP(reach: .anywhere, limits: limits, agent: agent, authorities: .ofSystem, proxy: nil)
    }

    /// A client for hosts that the operator names, which also trusts a private certificate authority.
    /// - Parameter authority: in PEM, or empty.
    package static func trusting(_ authority: String) -> OutgoingHTTP {
        OutgoingHTTP(
            reach: .anywhere,
            authorities: authority.isEmpty ? .ofSystem : TrustedAuthorities(and: Array(authority.utf8)))
    }

    init(
        reach: Reach, limits: Limits = Limits(), agent: String = "Starling", authorities: TrustedAuthorities,
        proxy: OutgoingProxy? = .ofProcess, lookup: NameLookup? = nil
    ) {
        self.proxy = proxy
        // A proxy may reach address families that this machine lacks. The operator's hosts are tried at all their addresses.
        let wantsAllFamilies = if case .anywhere = reach { true } else { proxy != nil }
        self.lookup = lookup ?? NameLookup { NameLookup.askSystem($0, inAllFamilies: wantsAllFamilies) }
        self.reach = reach
        self.limits = limits
        self.agent = agent
        self.authorities = authorities
        turns = HostTurns(perHost: limits.connections, inAll: .max)
    }

    deinit { pool.close() }

    /// The reason why requests never go to this address if a stranger names it. Nil if the text of the address shows no reason.
    public static func problem(with url: OutgoingURL) -> String? {
        guard url.isSecure, url.port == 443 else { return "the URL must begin with https:// and have no port" }
        return url.hasName ? nil : "the URL must have a host name, not an IP address"
    }

    /// - Parameter addresses: all addresses of the name. A single one that is not public is enough to refuse the name, because it suggests an attack.
    static func requirePublic(_ addresses: [IPAddress], of name: String) throws(OutgoingFailure) {
        guard !addresses.isEmpty else { throw OutgoingFailure(.unknownName, "\(name) cannot be resolved") }
        guard addresses.allSatisfy(\.isPublic) else {
            throw OutgoingFailure(.refused, "\(name) is not on the public Internet")
        }
    }

    /// Sends one request. It follows no redirect: see `get`.
    /// - Parameters:
    ///   - timeout: as `inAll` in `Limits`, for this request.
    ///   - silence: as in `Limits`, for this request.
    ///   - replyBytes: as in `Limits`, for this request.
    /// - Throws: if there is no complete answer in time, or the request is not allowed.
    public func send(
        _ request: OutgoingRequest, within timeout: Duration? = nil, silence: Duration? = nil, replyBytes: Int? = nil
    ) async throws(OutgoingFailure) -> OutgoingReply {
        try await send(request, streams: OutgoingStreams(), within: timeout, silence: silence, replyBytes: replyBytes)
    }

    /// Sends one request whose body or response is streamed. The other parameters are as above.
    package func send(
        _ request: OutgoingRequest, streams: OutgoingStreams, within timeout: Duration? = nil, silence: Duration? = nil,
        replyBytes: Int? = nil
    ) async throws(OutgoingFailure) -> OutgoingReply {
        var request = request
        if !request.headers.contains(where: { $0.name.lowercased() == "user-agent" }) {
            request.headers.append((name: "User-Agent", value: agent))
        }
        if streams.upload != nil { request.headers.append((name: "Expect", value: "100-continue")) }
        var limits = limits
        limits.inAll = timeout ?? limits.inAll
        limits.silence = silence ?? limits.silence
        limits.replyBytes = replyBytes ?? limits.replyBytes
        return try await send(request, limits, streams)
    }
}
