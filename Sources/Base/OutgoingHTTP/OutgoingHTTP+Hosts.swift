import AsyncHTTPClient
import NIOCore
import NIOHTTP1
import NIOSSL
import Synchronization
import WebBasics

extension OutgoingHTTP {
    /// The place to which the requests for a host go.
    struct Place: Equatable {
        /// Nil to use the addresses of the host's name.
        var address: IPAddress?
        var port: Int
        var isSecure: Bool
        var usesProxy = false
    }

    /// Connections to one host. They are closed when nobody uses them any more.
    final class HostClient: Sendable {
        let client: HTTPClient
        let place: Place
        /// For example `https://push.example:443`.
        let origin: String

        init(_ host: String, _ place: Place, _ configuration: HTTPClient.Configuration) {
            let name = host.contains(":") ? "[\(host)]" : host
            origin = "\(place.isSecure ? "https" : "http")://\(name):\(place.port)"
            self.place = place
            client = HTTPClient(eventLoopGroupProvider: .singleton, configuration: configuration)
        }

        deinit { Task { [client] in try? await client.shutdown() } }
    }

    /// A host that got one of the latest requests.
    struct KnownHost {
        var client: HostClient
        /// The time at which its address is looked up again.
        var until: ContinuousClock.Instant
        /// Whether the last request got no answer.
        var hasFailed = false
    }

    /// The time for which a found address is used.
    private static let addressLife = Duration.seconds(60)
    /// The time after which an unused client leaves, counted from the end of its address.
    private static let idleLife = Duration.seconds(240)

    // MARK: - Requests

    func send(_ request: OutgoingRequest, _ limits: Limits) async throws(OutgoingFailure) -> OutgoingReply {
        let host = request.url.host
        let progress = RequestProgress(silence: limits.silence, inAll: limits.inAll)
        do {
            return try await withThrowingTaskGroup(of: OutgoingReply?.self) { group in
                group.addTask { try await self.exchange(request, limits, progress) }
                group.addTask {
                    guard try await progress.isSilentAtEnd() else { return nil }
                    throw OutgoingFailure(
                        .unanswered, "\(host) sent nothing for \(limits.silence.components.seconds) seconds")
                }
                defer { group.cancelAll() }
                guard let reply = try await group.next() ?? nil else {
                    let seconds = Int((limits.inAll / .seconds(1)).rounded())
                    throw OutgoingFailure(.unanswered, "\(host) did not answer within \(seconds) seconds")
                }
                return reply
            }
        } catch let failure as OutgoingFailure {
            throw failure
        } catch {
            guard let failure = TLSFailure(error) else {
                throw OutgoingFailure(.unanswered, "\(host) does not answer: \(error)")
            }
            throw OutgoingFailure(
                failure.isOfCertificate ? .untrusted : .unanswered, "\(host) cannot be used: \(failure)")
        }
    }

    private func exchange(
        _ request: OutgoingRequest, _ limits: Limits, _ progress: RequestProgress
    ) async throws -> OutgoingReply {
        let host = try await client(for: request.url)
        // Keep the client until the end. Another request may replace it in `hosts`, and that would close its connections.
        defer { withExtendedLifetime(host) {} }
        var sent = HTTPClientRequest(url: host.origin + request.url.target)
        sent.method = HTTPMethod(rawValue: request.method)
        sent.headers = HTTPHeaders([("Host", request.url.authority)] + request.headers.map { ($0.name, $0.value) })
        sent.body = RequestBody.of(request.body, progress)
        let reply: HTTPClientResponse
        do {
            // `send` ends the request before this time.
            reply = try await host.client.execute(sent, timeout: TimeAmount(limits.inAll * 2))
        } catch {
            noteFailure(of: host, for: request.url)
            if let proxy, host.place.usesProxy, TLSFailure(error) == nil {
                throw proxy.failure(error, reaching: request.url)
            }
            throw error
        }
        progress.note()
        var body: [UInt8] = []
        for try await part in reply.body {
            progress.note()
            let room = limits.replyBytes - body.count
            body += part.readableBytesView.prefix(room)
            // After an early end, the HTTP client closes the connection.
            if limits.cutsReplies, part.readableBytes >= room { break }
            guard part.readableBytes <= room else {
                throw OutgoingFailure(
                    .refused, "the response from \(request.url.host) has more than \(limits.replyBytes) bytes")
            }
        }
        return OutgoingReply(
            status: Int(reply.status.code), headers: reply.headers.map { ($0.name, $0.value) }, body: body)
    }

    // MARK: - Hosts

    private func client(for url: OutgoingURL) async throws(OutgoingFailure) -> HostClient {
        let now = ContinuousClock.now
        let known = hosts.withLock { $0.use(url.origin) }
        if let known, known.until > now { return known.client }
        let place = try await place(of: url, last: known)
        let client =
            if let known, known.client.place == place { known.client } else {
                HostClient(url.host, place, configuration(for: url.host, at: place))
            }
        hosts.withLock { hosts in
            hosts.removeAll { $0.until + Self.idleLife < now }
            hosts.set(KnownHost(client: client, until: now + Self.addressLife), for: url.origin)
        }
        return client
    }

    /// Has the next request look for another address of the host.
    private func noteFailure(of client: HostClient, for url: OutgoingURL) {
        hosts.withLock { hosts in
            guard let known = hosts.use(url.origin), known.client === client else { return }
            hosts.set(KnownHost(client: client, until: .now, hasFailed: true), for: url.origin)
        }
    }

    func place(of url: OutgoingURL, last: KnownHost?) async throws(OutgoingFailure) -> Place {
        let named: [OutgoingHost]
        switch reach {
        case .anywhere:
            var place = Place(port: url.port, isSecure: url.isSecure)
            // A bucket in the operator's own network needs no proxy. The proxy may know a name that this machine does not.
            if proxy != nil { place.usesProxy = await lookup.addresses(of: url.host).allSatisfy(\.isPublic) }
            return place
        case .publicHosts(let hosts):
            if let problem = Self.problem(with: url) { throw OutgoingFailure(.refused, problem) }
            named = hosts
        case .publicPages(let hosts):
            guard url.hasName, url.port == (url.isSecure ? 443 : 80) else {
                throw OutgoingFailure(.refused, "\(url.authority) is not a host name, or has an unusual port")
            }
            named = hosts
        }
        if let host = named.first(where: { $0.name == url.host }) {
            return Place(address: host.address, port: host.port, isSecure: host.isSecure)
        }
        var addresses = await lookup.addresses(of: url.host)
        // The system's order reflects this machine's routes. A proxy is most likely to have IPv4.
        if proxy != nil { addresses = addresses.filter(\.isVersion4) + addresses.filter { !$0.isVersion4 } }
        let address = try Self.address(
            among: addresses, of: url.host, last: last?.client.place.address, hasFailed: last?.hasFailed ?? false)
        return Place(address: address, port: url.port, isSecure: url.isSecure, usesProxy: proxy != nil)
    }

    func configuration(for host: String, at place: Place) -> HTTPClient.Configuration {
        // `RequestProgress` also notices a request that stands still, so the HTTP client needs no limit for reading.
        var configuration = HTTPClient.Configuration(
            tlsConfiguration: place.isSecure ? authorities.configuration : nil, redirectConfiguration: .disallow,
            timeout: .init(connect: TimeAmount(limits.connecting)))
        configuration.connectionPool = .init(
            idleTimeout: .seconds(30), concurrentHTTP1ConnectionsPerHostSoftLimit: limits.connections)
        configuration.connectionPool.retryConnectionEstablishment = false
        configuration.httpVersion = .http1Only
        if let address = place.address { configuration.dnsOverride = [host: address.description] }
        if place.usesProxy { configuration.proxy = proxy?.configuration }
        return configuration
    }
}
