import HTTPMessages
import HTTPServer
import MicroblogHTTP
import Synchronization
import Timeouts
import WebBasics

/// Decides how long a request may wait for a remote file, and tells its client to ask again.
final class MediaWaiting: Sendable {
    /// Proxies take a server for dead if it is silent for a minute.
    private static let longest = Duration.seconds(50)
    private static let redirectsParameter = "round"

    /// By the hash of the fields that tell browsers apart. An entry ends with its last request.
    private let queues = Mutex<[Int: BrowserQueue]>([:])

    /// - Throws: a `ResponseInstead` if the work takes too long for this request. The work goes on.
    func wait(for work: Task<MediaFile?, Never>, _ context: RequestContext) async throws -> MediaFile? {
        if context.polls {
            throw ResponseInstead(Response(status: .accepted, headers: [.cacheControl: "no-store", .retryAfter: "1"]))
        }
        let named = Parameters(context.query)[Self.redirectsParameter].flatMap { Int($0) } ?? 0
        let redirects = min(max(named, 0), BrowserQueue.redirectLimit)
        let result = await withTaskGroup(of: Result<MediaFile?, Never>?.self) { group in
            group.addTask { await work.result(within: Self.longest) }
            if context.isFromBrowser {
                group.addTask {
                    let holding = Task<Void, any Error> { await self.holdConnection(context, redirects: redirects) }
                    // The requests of a page that the reader has left must not count.
                    try? await context.connection.whileConnected(holding)
                    return nil
                }
            }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
        guard let result else { throw ResponseInstead(Self.again(context, after: redirects)) }
        return result.get()
    }

    /// Returns when the browser needs the request's connection, or the task is cancelled.
    private func holdConnection(_ context: RequestContext, redirects: Int) async {
        let headers = context.request.headers
        let browser = [context.origin.network, headers[.userAgent], headers[.cookie]].hashValue
        let id = queues.withLock { $0[browser, default: BrowserQueue()].add(redirects: redirects, at: .now) }
        while await Task.pause(for: .milliseconds(50)) {
            if queues.withLock({ $0[browser]?.mustYield(id, at: .now) }) == true { break }
        }
        queues.withLock { queues in
            queues[browser]?.remove(id, at: .now)
            if queues[browser]?.isEmpty == true { queues[browser] = nil }
        }
    }

    private static func again(_ context: RequestContext, after redirects: Int) -> Response {
        var headers: HTTPFields = [.cacheControl: "no-store", .accessControlAllowOrigin: "*"]
        guard redirects < BrowserQueue.redirectLimit else {
            headers[.retryAfter] = "5"
            // Load balancers count a 503 against the server's health.
            return Response(status: .tooManyRequests, headers: headers)
        }
        let kept = context.query.filter { $0.name != redirectsParameter }
            .map { "\(PercentCoding.encode($0.name))=\(PercentCoding.encode($0.value))&" }
        headers[.location] = "\(context.path)?\(kept.joined())\(redirectsParameter)=\(redirects + 1)"
        return Response(status: .found, headers: headers)
    }
}

extension RequestContext {
    /// Whether the client asks again by itself, as the pages' service worker does (RFC 7240, 4.1).
    var polls: Bool { request.headers[.prefer] == "respond-async" }

    /// This includes apps that run in a browser, because they have only six connections, too.
    var isFromBrowser: Bool {
        request.headers[.userAgent]?.hasPrefix("Mozilla/") == true
            && (request.headers.contains(.acceptLanguage) || request.headers.contains(.fetchMode))
    }
}

extension HTTPField.Name {
    fileprivate static let fetchMode = HTTPField.Name("Sec-Fetch-Mode")!
    fileprivate static let prefer = HTTPField.Name("Prefer")!
}
