import Federation
import OutgoingHTTP
import Synchronization
import Timeouts

/// Fetches remote files piece by piece into the cache. All readers of a piece share one request.
final class RemoteMedia: Sendable {
    /// The limit for pictures, and for files whose origin sends no ranges.
    static let wholeBytes = 16 << 20
    /// How long a file that could not be fetched, and a silent host, are left alone.
    private static let pause = (file: Duration.seconds(600), host: Duration.seconds(30))
    private static let remembered = 1_000

    private let http: OutgoingHTTP
    private let isAllowed: @Sendable (_ host: String) -> Bool
    /// Video has a cache of its own, so that one film does not evict all avatars.
    let pictures: MediaCache
    private let videos: MediaCache
    private let turns = HostTurns(inAll: 32)
    /// Whole files take much memory while they arrive.
    private let largeTurns = HostTurns(perHost: 1, inAll: 2)
    private let running = Mutex<[String: Task<MediaFile?, Never>]>([:])
    /// By URL or host, the end of the pause.
    private let failures = Mutex<[String: ContinuousClock.Instant]>([:])

    init(hosts: [OutgoingHost], directory: String?, isAllowed: @escaping @Sendable (_ host: String) -> Bool) {
        var limits = OutgoingHTTP.Limits()
        limits.silence = .seconds(5)
        limits.inAll = .seconds(20)
        limits.cutsReplies = true
        http = OutgoingHTTP(reach: .publicHosts(and: hosts), limits: limits)
        self.isAllowed = isAllowed
        pictures = MediaCache(
            directory: directory.map { "\($0)/remote-pictures" }, limit: Int(FederationLimits.pictureBytes / 2))
        videos = MediaCache(
            directory: directory.map { "\($0)/remote-pictures/videos" }, limit: Int(FederationLimits.pictureBytes / 2))
    }

    /// Removes old pieces until the task is cancelled. They expire after days, so an hourly check is enough.
    func run() async {
        repeat {
            for cache in [pictures, videos] { cache.expire() }
        } while (try? await Task.sleep(for: .seconds(3_600))) != nil
    }

    /// Nil if the file cannot be fetched, or must not be shown.
    func file(at url: String) async -> MediaFile? {
        if let known = cachedFile(at: url) { return known }
        return await fetch(url, piece: 0, of: nil)
    }

    func cachedFile(at url: String) -> MediaFile? {
        guard let address = OutgoingURL(written: url), isAllowed(address.host) else { return nil }
        return pictures.read(Self.name(of: url), 0..<1_024).flatMap { MediaFile(url, record: $0) }
    }

    func has(piece: Int, of file: MediaFile) -> Bool { cache(for: file).has(file.name(ofPiece: piece)) }

    /// - Returns: false if the file has changed or cannot be fetched.
    func load(_ pieces: Range<Int>, of file: MediaFile) async -> Bool {
        for piece in pieces where !has(piece: piece, of: file) {
            guard await fetch(file.url, piece: piece, of: file) == file else { return false }
        }
        return true
    }

    /// Lets the next reader try the file again.
    func forgetFailure(of url: String) { failures.withLock { $0[url] = nil } }

    /// The beginning of a range, up to the end of its piece; nil if the file has changed or cannot be fetched.
    func bytes(_ range: Range<Int>, of file: MediaFile) async -> [UInt8]? {
        let (piece, start) = range.lowerBound.quotientAndRemainder(dividingBy: MediaFile.pieceBytes)
        let (name, part) = (file.name(ofPiece: piece), start..<min(start + range.count, MediaFile.pieceBytes))
        func cached() -> [UInt8]? { cache(for: file).read(name, part).flatMap { $0.count == part.count ? $0 : nil } }
        if let bytes = cached() { return bytes }
        return await fetch(file.url, piece: piece, of: file) == file ? cached() : nil
    }

    private static func name(of url: String) -> String { MediaCache.name("file \(url)") }
    private func cache(for file: MediaFile) -> MediaCache { file.isPicture ? pictures : videos }

    private func fetch(_ url: String, piece: Int, of known: MediaFile?) async -> MediaFile? {
        guard let address = OutgoingURL(written: url), isAllowed(address.host), !isPaused(url), !isPaused(address.host)
        else { return nil }
        let key = "\(piece) \(url)"
        let task = running.withLock { running -> Task<MediaFile?, Never>? in
            guard running[key] == nil, running.count < Self.remembered else { return running[key] }
            running[key] = Task {
                defer { self.running.withLock { $0[key] = nil } }
                return await turns.run(address.host) {
                    await download(url, address, piece: piece, of: known, upTo: MediaFile.pieceBytes)
                } ?? nil
            }
            return running[key]
        }
        // Only the download has a timeout. Many files of one host may wait for their turns much longer.
        return await task?.value(within: nil) ?? nil
    }

    private func download(_ url: String, _ address: OutgoingURL, piece: Int, of known: MediaFile?, upTo limit: Int)
        async -> (result: MediaFile?, hasAnswered: Bool?)
    {
        guard !isPaused(url), !isPaused(address.host) else { return (nil, nil) }
        let range = "bytes=\(piece * MediaFile.pieceBytes)-\((piece + 1) * MediaFile.pieceBytes - 1)"
        let reply: OutgoingReply
        // After a redirect, another host may be the silent one.
        let asked = Mutex(address.host)
        do throws(OutgoingFailure) {
            reply = try await http.get(
                address, redirects: FederationLimits.redirects, replyBytes: limit + 1,
                headers: { _ in [(name: "Accept", value: "image/*, video/*, audio/*"), (name: "Range", value: range)] },
                if: { next in
                    asked.withLock { $0 = next.host }
                    return self.isAllowed(next.host) && !self.isPaused(next.host)
                }
            ).reply
        } catch {
            pause(error.kind == .unanswered ? asked.withLock { $0 } : url, for: Self.pause.host)
            return (nil, false)
        }
        let announced = reply.header("Content-Length").flatMap { Int($0) } ?? 0
        if reply.status == 200, reply.body.count > limit, limit < Self.wholeBytes, announced <= Self.wholeBytes {
            let file = await largeTurns.run(address.host) {
                await download(url, address, piece: piece, of: known, upTo: Self.wholeBytes)
            }
            return (file ?? nil, true)
        }
        guard reply.body.count <= limit, reply.body.count >= announced,
            let file = MediaFile(url, reply, piece: piece, type: known?.type),
            !file.isPicture || file.length <= Self.wholeBytes
        else {
            pictures.remove(Self.name(of: url))
            pause(url, for: reply.status >= 500 || reply.status == 429 ? Self.pause.host : Self.pause.file)
            return (nil, true)
        }
        return (keep(reply.body, from: reply.status == 200 ? 0 : piece, of: file, insteadOf: known), true)
    }

    /// - Returns: nil if the file has changed. The next reader begins anew.
    private func keep(_ bytes: [UInt8], from first: Int, of file: MediaFile, insteadOf known: MediaFile?) -> MediaFile?
    {
        guard known ?? file == file else {
            pictures.remove(Self.name(of: file.url))
            return nil
        }
        for (number, start) in zip(first..., stride(from: 0, to: bytes.count, by: MediaFile.pieceBytes)) {
            cache(for: file).keep(bytes[start...].prefix(MediaFile.pieceBytes), as: file.name(ofPiece: number))
        }
        if known == nil { pictures.keep(ArraySlice(file.record.utf8), as: Self.name(of: file.url)) }
        return file
    }

    private func isPaused(_ key: String) -> Bool { failures.withLock { $0[key] }.map { $0 > .now } ?? false }

    private func pause(_ key: String, for time: Duration) {
        failures.withLock { failures in
            if failures.count >= Self.remembered { failures.removeAll() }
            failures[key] = .now + time
        }
    }
}
