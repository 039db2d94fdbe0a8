import Foundation
import RichText
import Federation
import HTTPServer
import Microblog
import OutgoingHTTP
import StarlingCollections
import Synchronization
import Timeouts
import TupleJSON
import TupleSpace
import WebBasics

/// Fetches documents from other instances. The instance actor signs these requests, because some instances refuse
/// unsigned ones.
final class FederationClient: Sendable {
    /// How long a result is remembered. Many activities may arrive at once that need the same document.
    private static let memory = TimeSpan.seconds(10)
    /// Requests to one host at the same time.
    static let connections = 16

    private let microblog: Microblog
    private let http: OutgoingHTTP
    /// Many requests may go to one host: when an account moves here, a thousand of its followers may arrive from that
    /// host within a minute.
    private let turns = HostTurns(perHost: connections, inAll: 128, overdue: 512)
    private let state: Mutex<State>

    private struct State {
        var recent: ByteCache<Fetch, (result: FetchResult, valid: Range<WallTime>)>
        /// The fetches in flight, each with the number of callers who wait for it.
        var running: [Fetch: (number: UInt64, task: Task<FetchResult, Never>, callers: Int)] = [:]
        var lastNumber: UInt64 = 0
    }

    init(microblog: Microblog, http: OutgoingHTTP, cacheBytes: Int = CacheSizes.full.fetchedDocuments) {
        self.microblog = microblog
        self.http = http
        state = Mutex(State(recent: ByteCache(limit: cacheBytes)))
    }

    /// Fetches a document, and follows redirects. Instances that an admin blocks are never asked. If several callers
    /// want the same document, it is fetched once.
    ///
    /// This returns at once if the task is cancelled.
    /// - Parameter isFresh: whether to ignore a remembered result.
    func get(_ fetch: Fetch, at site: SiteAddress, isFresh: Bool = false) async -> FetchResult {
        guard let url = OutgoingURL(written: fetch.url) else { return .missing }
        let now = microblog.clock.now
        let (known, number, task) = state.withLock { state -> (FetchResult?, UInt64, Task<FetchResult, Never>?) in
            if !isFresh, let known = state.recent.value(for: fetch), known.valid.contains(now) {
                return (known.result, 0, nil)
            }
            if let running = state.running[fetch] {
                state.running[fetch]?.callers += 1
                return (nil, running.number, running.task)
            }
            state.lastNumber += 1
            let number = state.lastNumber
            let task = Task { await self.fetch(fetch, url, at: site, number) }
            state.running[fetch] = (number, task, 1)
            return (nil, number, task)
        }
        guard let task else { return known ?? .silence }
        defer { leave(fetch, number) }
        return await task.value(within: nil) ?? .silence
    }

    /// Ends a fetch for which nobody waits any more.
    private func leave(_ fetch: Fetch, _ number: UInt64) {
        let task = state.withLock { state -> Task<FetchResult, Never>? in
            guard let running = state.running[fetch], running.number == number else { return nil }
            state.running[fetch]?.callers -= 1
            guard running.callers == 1 else { return nil }
            state.running[fetch] = nil
            return running.task
        }
        task?.cancel()
    }

    private func fetch(
        _ fetch: Fetch, _ url: OutgoingURL, at site: SiteAddress, _ number: UInt64
    ) async -> FetchResult {
        let result = await turns.run(url.host) { () -> (result: FetchResult, hasAnswered: Bool?) in
            let result = await ask(fetch.kind, url, at: site)
            if case .silence = result { return (result, false) }
            return (result, true)
        }
        let now = microblog.clock.now
        state.withLock { state in
            if state.running[fetch]?.number == number { state.running[fetch] = nil }
            guard let result, !Task.isCancelled else { return }
            state.recent.set(
                (result, now..<now + Self.memory), for: fetch, bytes: fetch.url.utf8.count + result.memoryBytes)
        }
        return result ?? .silence
    }

    // MARK: - Requests

    private func ask(_ kind: Fetch.Kind, _ url: OutgoingURL, at site: SiteAddress) async -> FetchResult {
        do {
            let signer = try await kind == .document ? RequestSigner(microblog, site.actor) : nil
            var (reply, location) = try await get(url, kind, at: site, signer)
            if kind == .webFinger, reply.status == 404, let other = await webFingerAddress(insteadOf: url, at: site) {
                (reply, location) = try await get(other, kind, at: site, nil, withQuery: true)
            }
            return Self.result(reply, kind, from: location)
        } catch let failure as OutgoingFailure where failure.kind == .refused {
            return .missing
        } catch {
            return .silence
        }
    }

    /// Tries each signature that the instance may expect.
    private func get(_ url: OutgoingURL, _ kind: Fetch.Kind, at site: SiteAddress, _ signer: RequestSigner?)
        async throws -> (reply: OutgoingReply, url: OutgoingURL)
    {
        guard let signer else { return try await get(url, kind, at: site, nil, withQuery: true) }
        return try await signer.withAcceptedKey(of: url.host, at: site, status: \.reply.status) {
            signer -> (reply: OutgoingReply, url: OutgoingURL) in
            let first = try await get(url, kind, at: site, signer, withQuery: true)
            // Some instances leave the query out when they check a signature.
            guard first.reply.status == 401, first.url.target.contains("?") else { return first }
            return try await get(first.url, kind, at: site, signer, withQuery: false)
        }
    }

    private func get(
        _ url: OutgoingURL, _ kind: Fetch.Kind, at site: SiteAddress, _ signer: RequestSigner?, withQuery: Bool
    ) async throws(OutgoingFailure) -> (reply: OutgoingReply, url: OutgoingURL) {
        try await http.get(
            url, redirects: FederationLimits.redirects, replyBytes: FederationLimits.documentBytes,
            headers: { url in
                let headers = [(name: "Accept", value: Self.accepted(kind)), ("User-Agent", site.agent)]
                guard let signer else { return headers }
                let target = withQuery ? url.target : String(url.target.prefix { $0 != "?" })
                return headers + signer.headers("GET", url, target: target)
            }, if: { [federation = microblog.federation] in !federation.isBlocked(host: $0.host) })
    }

    /// Some domains have only `host-meta`, which says where their WebFinger is (RFC 6415).
    private func webFingerAddress(insteadOf url: OutgoingURL, at site: SiteAddress) async -> OutgoingURL? {
        // The first 404 stands if this fails.
        guard let resource = url.target.split(separator: "resource=").last,
            let meta = url.address(of: "/.well-known/host-meta"),
            let reply = try? await http.get(
                meta, headers: { _ in [(name: "Accept", value: "application/xrd+xml"), ("User-Agent", site.agent)] },
                if: { [federation = microblog.federation] in !federation.isBlocked(host: $0.host) }
            ).reply, reply.status == 200
        else { return nil }
        var tokens = HTMLTokenizer(reply.body)
        while let token = tokens.next() {
            guard case .tag(let tag) = token, tag.text(of: "rel") == "lrdd", let template = tag.text(of: "template")
            else { continue }
            return OutgoingURL(written: template.replacing("{uri}", with: resource)).flatMap {
                $0.description == url.description ? nil : $0
            }
        }
        return nil
    }

    private static func accepted(_ kind: Fetch.Kind) -> String {
        switch kind {
        case .document:
            "\(Documents.mediaType), application/ld+json; profile=\"https://www.w3.org/ns/activitystreams\""
        case .webFinger: "application/jrd+json, application/json"
        }
    }

    /// Reads a response. A document must have a media type of its own: otherwise, it may be a file that somebody
    /// uploaded there.
    private static func result(_ reply: OutgoingReply, _ kind: Fetch.Kind, from url: OutgoingURL) -> FetchResult {
        switch reply.status {
        case 200: break
        case 404: return .notFound
        case 410: return .gone
        case 408, 429, 500...599: return .silence
        default: return .missing
        }
        let type = (reply.header("Content-Type") ?? "").prefix { $0 != ";" }.filter { $0 != " " }.lowercased()
        // Some instances return a page, whatever the request accepts.
        if kind == .document, ["text/html", "application/xhtml+xml"].contains(type),
            let document = Documents.address(inPage: reply.body, at: url.description)
        {
            return .page(document: document)
        }
        // Static hosts serve a WebFinger file with any type. Only the site's owner can put a file at that path.
        guard kind == .webFinger || Documents.mediaTypes.contains(type),
            ["", "identity"].contains(reply.header("Content-Encoding")?.lowercased() ?? ""),
            let document = Documents.parse(reply.body)
        else { return .missing }
        return .found(document, url: url.description)
    }

    /// The beginning of a web page; nil if there is none.
    func page(at url: String, for site: SiteAddress) async -> [UInt8]? {
        guard let url = OutgoingURL(written: url) else { return nil }
        // Links in profiles are often dead, and nobody here can change that.
        let reply = try? await http.get(
            url, replyBytes: 1 << 20,
            headers: { _ in [(name: "Accept", value: "text/html"), ("User-Agent", site.agent)] },
            if: { [federation = microblog.federation] in $0.host == url.host && !federation.isBlocked(host: $0.host) }
        ).reply
        return reply?.status == 200 ? reply?.body : nil
    }

    /// Whether the account domain passes a WebFinger request on to the site, by a redirect or as a proxy.
    func accountDomainLeads(to site: SiteAddress) async -> Bool {
        let target = "/.well-known/webfinger?resource=acct:\(site.host)@\(site.host)"
        guard let url = OutgoingURL(written: "https://\(site.accountDomain)\(target)") else { return false }
        let redirect = Mutex<String?>(nil)
        // The redirect to this site is not followed, because many servers cannot reach their own public address.
        let reply = try? await http.get(
            url, redirects: FederationLimits.redirects,
            headers: { _ in [(name: "Accept", value: Self.accepted(.webFinger)), ("User-Agent", site.agent)] },
            if: { next in
                if next.host == site.host { redirect.withLock { $0 = next.target } }
                return next.host != site.host
            }
        ).reply
        if let redirect = redirect.withLock({ $0 }) { return redirect.removingPercentEncoding == target }
        let links = reply.flatMap { Documents.parse($0.body) }?["links"]?.elements ?? []
        return links.contains { $0["href"]?.string == site.actor }
    }

    /// Sends an activity of the instance actor.
    /// - Returns: whether the inbox took it.
    func send(_ activity: JSON, to inbox: String, at site: SiteAddress) async throws -> Bool {
        guard let url = OutgoingURL(written: inbox), let signer = try await RequestSigner(microblog, site.actor) else {
            return false
        }
        let body = JSON.object([Documents.context]).adding(activity).bytes
        let reply = try await signer.withAcceptedKey(of: url.host, at: site, status: \.status) {
            signer -> OutgoingReply in
            let headers =
                [(name: "Content-Type", value: Documents.mediaType), ("User-Agent", site.agent)]
                + signer.headers("POST", url, body: body)
            return try await http.send(OutgoingRequest("POST", url, headers: headers, body: body))
        }
        return (200..<300).contains(reply.status)
    }

    // MARK: - Searches

    /// Does all fetches of a search. If the task is cancelled, the search ends as if the other instance were
    /// unreachable.
    func find<Search: DocumentSearch>(_ search: Search, at site: SiteAddress, isFresh: Bool = false) async
        -> SearchStep<Search.Found>
    {
        var search = search
        var step = search.begin(microblog.federation)
        while case .fetch(let fetch) = step {
            step = search.resume(await get(fetch, at: site, isFresh: isFresh), microblog.federation)
        }
        return step
    }

    /// Does all fetches of a search for a person.
    /// - Parameter isGone: whether the actor's instance says that the actor is gone for ever.
    func find(
        _ search: ActorResolver, at site: SiteAddress
    ) async -> (person: RemotePerson?, isGone: Bool, isSilent: Bool) {
        var search = search
        var step = search.begin()
        while case .fetch(let fetch) = step { step = search.resume(await get(fetch, at: site)) }
        switch step {
        case .found(let person): return (person, false, false)
        case .silence: return (nil, false, true)
        case .nobody, .fetch: return (nil, search.isGone, false)
        }
    }
}

extension SiteAddress {
    /// The header `User-Agent`. Some instances refuse requests without it.
    var agent: String { "Starling/\(FederationHTTP.release) (+\(self)/about)" }
}

extension FetchResult {
    fileprivate var memoryBytes: Int {
        switch self {
        case .found(let document, let url): Self.memoryBytes(of: document) + url.utf8.count
        case .page(let document): document.utf8.count
        case .gone, .notFound, .missing, .silence: 0
        }
    }

    private static func memoryBytes(of json: JSON) -> Int {
        switch json {
        case .string(let text): 64 + text.utf8.count
        case .array(let elements): elements.reduce(64) { $0 + memoryBytes(of: $1) }
        case .object(let members): members.reduce(64) { $0 + $1.name.utf8.count + memoryBytes(of: $1.value) }
        case .null, .bool, .int, .double: 64
        }
    }
}
