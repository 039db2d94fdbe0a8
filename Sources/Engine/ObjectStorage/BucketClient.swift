import Base64Coding
import Blobs
import Glibc
import OutgoingHTTP
import Sodium
import StarlingCrypto

/// Sends requests to a bucket. If the service is busy, a request is repeated while there is time.
struct BucketClient: Sendable {
    /// How long a request may take. A large picture needs its time on a slow line, so mainly silence is limited.
    struct Timeouts: Sendable {
        /// The maximum time without progress.
        var silence: Duration
        /// The time in which a request may be repeated.
        var repeating: Duration
        /// The maximum time for each attempt.
        var perTry: Duration

        /// A person waits for a picture. Apps and proxies give up after a minute.
        static let ofPeople = Timeouts(silence: .seconds(10), repeating: .seconds(10), perTry: .seconds(50))
        /// Nobody waits. Some services check a long file before they answer.
        static let inBackground = Timeouts(silence: .seconds(60), repeating: .seconds(180), perTry: .seconds(1_800))
    }

    /// An object with its content.
    struct Object: Sendable {
        var content: [UInt8]
        /// Changes with the content. Nil if the service has no versions.
        var version: String?
    }

    /// An object in a list.
    struct ListedObject: Equatable, Sendable {
        /// Without the folder.
        var name: String
        /// When the object was written, as `2026-12-21T04:00:00` in UTC.
        var written: String
        var byteCount: Int?
        var version: String?
    }

    let bucket: Bucket
    var timeouts: Timeouts
    private let http: OutgoingHTTP
    private let pauses: [Duration]
    private let reads = CircuitBreaker()
    /// A full bucket refuses writes, and can still be read.
    private let writes = CircuitBreaker()
    /// Seconds since 1970.
    let now: @Sendable () -> Int

    /// - Parameter pauses: the pauses before a request is repeated. Shorter ones are for tests.
    init(
        _ bucket: Bucket, pauses: [Duration] = [.milliseconds(300), .seconds(1), .seconds(3)],
        timeouts: Timeouts = .ofPeople, objectBytes: Int = 64 << 20, now: @escaping @Sendable () -> Int = { time(nil) }
    ) {
        var limits = OutgoingHTTP.Limits()
        limits.replyBytes = objectBytes
        limits.connections = 32
        self.bucket = bucket
        self.pauses = pauses
        self.timeouts = timeouts
        self.now = now
        http = OutgoingHTTP(reach: .anywhere, limits: limits)
    }

    /// The same client for work in the background.
    var inBackground: BucketClient {
        var client = self
        client.timeouts = .inBackground
        return client
    }

    /// - Returns: the version of the stored object.
    @discardableResult
    func put(_ id: BlobID, _ content: [UInt8]) async throws(BlobFailure) -> String? {
        try await put(id.description, content, hash: id.bytes)
    }

    /// - Parameter hash: the SHA-256 of the content. The service compares it with what arrives.
    @discardableResult
    func put(_ name: String, _ content: [UInt8], hash: [UInt8]) async throws(BlobFailure) -> String? {
        var request = OutgoingRequest(
            "PUT", bucket.address(of: name), headers: [("Content-Type", "application/octet-stream")], body: content)
        // A bucket with Object Lock demands a checksum. Some services refuse the newer `x-amz-checksum-sha256`.
        if let sum = try? MD5.hash(content) { request.headers.append((RequestSignature.checksum, Base64.encode(sum))) }
        guard let reply = try await send(request, hash: hash) else { throw missingBucket }
        return reply.header("ETag").flatMap(Self.version)
    }

    /// Nil if the bucket has no such object.
    /// - Parameter count: the number of bytes to read from the beginning; nil for all. Some services send all of them even so.
    func get(_ name: String, upTo count: Int? = nil) async throws(BlobFailure) -> Object? {
        let range = count.map { [("Range", "bytes=0-\($0 - 1)")] } ?? []
        return try await send(OutgoingRequest("GET", bucket.address(of: name), headers: range)).map {
            Object(content: $0.body, version: $0.header("ETag").flatMap(Self.version))
        }
    }

    func delete(_ name: String) async throws(BlobFailure) {
        _ = try await send(OutgoingRequest("DELETE", bucket.address(of: name)))
    }

    /// Lists the objects in the folder whose names begin with `beginning`. If that has a slash, they may be in folders within.
    func list(_ beginning: String = "", after name: String? = nil) async throws(BlobFailure) -> [ListedObject] {
        var problem: BlobFailure?
        for listing in bucket.listings {
            do throws(BlobFailure) {
                if let objects = try await list(beginning, after: name, by: listing) { return objects }
            } catch {
                problem = problem ?? error
            }
        }
        throw problem ?? missingBucket
    }

    /// - Returns: nil if this is the wrong way to list the keys.
    private func list(
        _ beginning: String, after name: String?, by listing: Bucket.Listing
    ) async throws(BlobFailure) -> [ListedObject]? {
        var objects: [ListedObject] = []
        var cursor = ListingCursor(after: name.map(listing.key) ?? "", setting: bucket.setting)
        while true {
            let request = OutgoingRequest("GET", listing.page(of: beginning, at: cursor.position))
            guard let reply = try await send(request) else { return nil }
            let page = String(decoding: reply.body, as: UTF8.self)
            // Otherwise, this is a list of buckets.
            guard page.contains("<ListBucketResult") else { return nil }
            var newest: String?
            for item in page.split(separator: "<Contents>", omittingEmptySubsequences: false).dropFirst() {
                guard let key = XMLText.first("Key", in: item) else { continue }
                newest = key
                guard let name = listing.name(of: key, isDeep: beginning.contains("/")) else { continue }
                objects.append(
                    ListedObject(
                        name: name, written: String((XMLText.first("LastModified", in: item) ?? "").prefix(19)),
                        byteCount: XMLText.first("Size", in: item).flatMap { Int($0) },
                        version: XMLText.first("ETag", in: item).flatMap(Self.version)))
            }
            guard XMLText.first("IsTruncated", in: page[...]) == "true" else { return objects }
            try cursor.advance(lastKey: newest, token: XMLText.first("NextContinuationToken", in: page[...]))
        }
    }

    /// The text of an `ETag` without quotation marks. Some services leave them out in lists.
    private static func version(_ tag: String) -> String? {
        let text = tag.filter { $0 != "\"" }
        return text.isEmpty ? nil : text
    }

    // MARK: - Requests

    private enum Answer {
        case found(OutgoingReply)
        /// There is nothing with this name.
        case nothing
        /// Repeating the request would change nothing.
        case refused(String)
        case busy(String)
    }

    /// - Returns: nil if there is nothing with this name.
    private func send(
        _ request: OutgoingRequest, hash: [UInt8] = SHA256.hash("")
    ) async throws(BlobFailure) -> OutgoingReply? {
        let breaker = request.method == "GET" ? reads : writes
        try breaker.enter()
        let deadline = ContinuousClock.now + timeouts.repeating
        var (problem, took) = ("the request was cancelled", Duration.zero)
        for pause in [.zero] + pauses {
            // Repeat a request only if there is time for an answer that takes as long as the last one.
            guard !Task.isCancelled, ContinuousClock.now + pause + took < deadline else { break }
            // A busy service needs a moment before the next attempt.
            try? await Task.sleep(for: pause)
            let began = ContinuousClock.now
            switch await ask(request, hash: hash) {
            case .found(let reply):
                breaker.succeeded()
                return reply
            case .nothing:
                breaker.succeeded()
                return nil
            case .refused(let why):
                breaker.succeeded()
                throw BlobFailure(.unavailable, "The object store cannot be used: \(why).")
            case .busy(let why): (problem, took) = (why, .now - began)
            }
        }
        let failure = BlobFailure(.unavailable, "The object store cannot be used now: \(problem).")
        // A reader who has gone says nothing about the service.
        if !Task.isCancelled { breaker.failed(failure) }
        throw failure
    }

    private func ask(_ request: OutgoingRequest, hash: [UInt8]) async -> Answer {
        // Sign the request each time, because a signature is good for some minutes only.
        let signed = RequestSignature(bucket, now: now()).signed(request, hash: hash)
        let reply: OutgoingReply
        do {
            reply = try await http.send(signed, within: timeouts.perTry, silence: timeouts.silence)
        } catch {
            guard error.kind == .unanswered else { return .refused(error.description) }
            return .busy("\(error). Check the address in \(bucket.setting), and whether the service runs")
        }
        if (200...299).contains(reply.status) {
            guard request.method == "PUT", Self.isPage(reply.body) else { return .found(reply) }
            return .busy("\(bucket.url.host) answers with a web page. Check the address in \(bucket.setting)")
        }
        let refusal = BucketRefusal(reply, of: bucket, now: now())
        if reply.status == 404, refusal.code != "NoSuchBucket" { return .nothing }
        return refusal.isTemporary ? .busy(refusal.quotation) : .refused(refusal.advice)
    }

    /// The answer that a stranger gets.
    func askWithoutKey(_ url: OutgoingURL) async throws(BlobFailure) -> OutgoingReply {
        do {
            return try await http.send(OutgoingRequest("GET", url), within: timeouts.perTry, silence: timeouts.silence)
        } catch {
            throw BlobFailure(.unavailable, "The object store cannot be used now: \(error).")
        }
    }

    /// Whether this is a page for people. A proxy may send one with the status 200 while the service is away, and the object is lost.
    private static func isPage(_ body: [UInt8]) -> Bool {
        let beginning = String(decoding: body.prefix(256), as: UTF8.self).lowercased()
        return beginning.contains("<!doctype html") || beginning.contains("<html")
    }

    private var missingBucket: BlobFailure {
        BlobFailure(
            .unavailable, "The object store has no bucket at \(bucket.url): make it, or correct \(bucket.setting).")
    }
}
