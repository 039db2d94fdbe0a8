internal import CCurl
import Glibc
import Synchronization

/// One request and its response, as libcurl sends and receives them.
///
/// It is `Sendable` because only the thread of a `TransferPool` changes its variables, and the waiting task reads them only after it is resumed.
final class Transfer: @unchecked Sendable {
    typealias Outcome = Result<OutgoingReply, TransferFailure>

    let isCancelled = Atomic(false)
    private(set) var head = ResponseHead()

    private let request: OutgoingRequest
    private let route: Route
    private let entry: AddressRace.Entry
    private let trust: TrustedAuthorities.Store?
    private let limits: OutgoingHTTP.Limits
    private let streams: OutgoingStreams
    private let progress: RequestProgress

    private var sentBytes = 0
    private var body: [UInt8] = []
    /// The outcome of a transfer that one of our callbacks has ended.
    private var earlyOutcome: Outcome?

    /// - Parameter trust: nil only if the route has no encryption.
    init(
        _ request: OutgoingRequest, by route: Route, entry: AddressRace.Entry, trust: TrustedAuthorities.Store?,
        limits: OutgoingHTTP.Limits,
        streams: OutgoingStreams, progress: RequestProgress
    ) {
        self.request = request
        self.route = route
        self.entry = entry
        self.trust = trust
        self.limits = limits
        self.streams = streams
        self.progress = progress
    }

    private var bodyBytes: Int { streams.upload?.byteCount ?? request.body.count }
    private var reply: OutgoingReply { OutgoingReply(status: head.status, headers: head.headers, body: body) }

    /// Hands the transfer to libcurl. The caller must keep this object until it has removed the returned handle.
    func add(to pool: OpaquePointer) throws(TransferFailure) -> OpaquePointer {
        let strings: [String] = [
            request.method, route.origin(of: request.url.host), request.url.target, request.headerLines,
            route.connectTo, route.proxyOrigin,
            route.proxy?.server.headerLines ?? "",
        ]
        let texts = strings.map { $0.withCString { strdup($0) } }
        defer { for text in texts { free(text) } }
        guard !texts.contains(nil) else { throw TransferFailure(startCode: starling_curl_no_memory) }
        var settings = starling_http_request(
            method: texts[0], origin: texts[1], target: texts[2], headers: texts[3],
            body_bytes: bodyBytes > 0 || request.expectsBody ? Int64(bodyBytes) : -1, connect_to: texts[4],
            proxy: texts[5], proxy_headers: texts[6], trust: trust?.pointer,
            connect_milliseconds: max(1, Int(limits.connecting / .milliseconds(1))),
            continue_milliseconds: Int((streams.upload?.continueTimeout ?? .zero) / .milliseconds(1)),
            is_repeatable: bodyBytes == 0 && ["GET", "HEAD"].contains(request.method), callbacks: callbacks)
        var code: Int32 = 0
        guard let handle = starling_http_add(pool, &settings, &code) else {
            throw TransferFailure(startCode: Int(code))
        }
        return handle
    }

    func outcome(of result: starling_http_result) -> Outcome {
        if let earlyOutcome { return earlyOutcome }
        guard result.code == starling_curl_ok else {
            return .failure(TransferFailure(result, hasAuthorities: trust?.hasList ?? false))
        }
        // libcurl reports success if the connection closes within the head.
        return head.isComplete ? .success(reply) : .failure(TransferFailure(.response, "it closed the connection"))
    }

    // MARK: - Callbacks

    private var callbacks: starling_http_callbacks {
        starling_http_callbacks(
            context: Unmanaged.passUnretained(self).toOpaque(),
            note_handshake: { Transfer.of($0)?.entry.noteHandshake() },
            may_send: { Transfer.of($0)?.entry.claim() ?? false },
            read: { Transfer.active($0)?.read(into: UnsafeMutableRawBufferPointer(start: $1, count: $2)) ?? -1 },
            take_line: { Transfer.active($0)?.take(line: UnsafeRawBufferPointer(start: $1, count: $2)) ?? false },
            take_body: { Transfer.active($0)?.take(piece: UnsafeRawBufferPointer(start: $1, count: $2)) ?? false })
    }

    private static func of(_ context: UnsafeMutableRawPointer?) -> Transfer? {
        context.map { Unmanaged<Transfer>.fromOpaque($0).takeUnretainedValue() }
    }

    /// The transfer of a callback that moves bytes of the request or the response.
    private static func active(_ context: UnsafeMutableRawPointer?) -> Transfer? {
        let transfer = of(context)
        transfer?.progress.note()
        return transfer
    }

    private func read(into buffer: UnsafeMutableRawBufferPointer) -> Int {
        let range = sentBytes..<min(sentBytes + buffer.count, bodyBytes)
        guard !range.isEmpty else { return 0 }
        let piece = streams.upload?.read(range).prefix(range.count) ?? request.body[range]
        guard !piece.isEmpty else {
            earlyOutcome = .failure(TransferFailure(.response, "the file to send cannot be read to its end"))
            return -1
        }
        piece.withUnsafeBytes { buffer.copyMemory(from: $0) }
        sentBytes += piece.count
        return piece.count
    }

    private func take(line: UnsafeRawBufferPointer) -> Bool {
        if !head.take(line) {
            earlyOutcome = .failure(
                TransferFailure(.response, "its headers have more than \(ResponseHead.byteLimit) bytes"))
        } else if head.isComplete, !head.hasValidLength || !head.hasPlainBody {
            earlyOutcome = .failure(.invalidResponse)
        } else {
            return true
        }
        return false
    }

    private func take(piece: UnsafeRawBufferPointer) -> Bool {
        guard head.isComplete else {
            earlyOutcome = .failure(TransferFailure(.response, "its response is not valid HTTP"))
            return false
        }
        if let sink = streams.sink, head.status == 200 {
            sink(Array(piece))
            return true
        }
        let room = limits.replyBytes - body.count
        body.append(contentsOf: UnsafeRawBufferPointer(rebasing: piece.prefix(room)))
        if limits.cutsReplies, piece.count >= room {
            earlyOutcome = .success(reply)
        } else if piece.count > room {
            earlyOutcome = .failure(TransferFailure(.size, "its response has more than \(limits.replyBytes) bytes"))
        } else {
            streams.progress?(body)
        }
        return earlyOutcome == nil
    }
}
