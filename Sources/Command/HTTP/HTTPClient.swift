import Certificates
import Foundation
import InputFiles
import NIOCore
import NIOHTTP1
import NIOPosix
import OutgoingHTTP
import WebBasics
import ZeroMQ

import NIOSSL

/// Sends requests to one server. Each request uses its own connection.
struct HTTPClient: Sendable {
    struct Response: Sendable {
        var status: Int
        var body: [UInt8]
    }

    let isSecure: Bool
    /// The host; an IPv6 address has no brackets here, unlike in `authority`.
    private let host: String
    private let port: Int
    private let authority: String
    /// The server's address, such as `http://127.0.0.1:7480`.
    let address: String

    init(_ address: String) throws(CLIError) {
        guard let parts = URLComponents(string: address), let scheme = parts.scheme,
            ["http", "https"].contains(scheme),
            let host = parts.host
        else {
            throw CLIError(
                .wrongUsage, "\"\(address)\" is not the address of a page, such as https://starling.example")
        }
        isSecure = scheme == "https"
        self.host = host.trimmingCharacters(in: ["[", "]"])
        port = parts.port ?? (isSecure ? 443 : 80)
        authority = (self.host.contains(":") ? "[\(self.host)]" : host) + ":\(port)"
        self.address = "\(scheme)://\(authority)"
    }

    /// - Parameters:
    ///   - method: nil means POST if there is a body, and otherwise GET.
    ///   - body: a JSON text.
    ///   - file: bytes to send instead of `body`.
    ///   - packed: an archive to send from the disk instead of `body` and `file`.
    ///   - sink: receives the response's body piece by piece if the request succeeds, instead of collecting it. A single thread calls it.
    ///   - token: sent as a bearer token, unless it is empty.
    ///   - progress: called with the response so far, each time that more of it has come.
    func send(
        _ path: String, _ method: HTTPMethod? = nil, body: String? = nil, file: [UInt8]? = nil,
        packed: PackedFile? = nil,
        token: String = "", within time: Duration = .seconds(30), sink: (@Sendable ([UInt8]) -> Void)? = nil,
        progress: (@Sendable (Response) -> Void)? = nil
    ) async throws -> Response {
        let (channel, response) = try await connect(progress, sink)
        let bytes = file.map { ByteBuffer(bytes: $0) } ?? ByteBuffer(string: body ?? "")
        var head = HTTPRequestHead(version: .http1_1, method: method ?? (body == nil ? .GET : .POST), uri: path)
        head.headers = [
            "Host": authority, "Connection": "close", "Content-Type": "application/json",
            "Content-Length": String(packed?.byteCount ?? bytes.readableBytes),
            "User-Agent": "starling \(Version.number)",
        ]
        if !token.isEmpty { head.headers.add(name: "Authorization", value: "Bearer \(token)") }
        channel.write(HTTPClientRequestPart.head(head), promise: nil)
        if let packed {
            await Self.send(packed, to: channel)
        } else {
            channel.write(HTTPClientRequestPart.body(.byteBuffer(bytes)), promise: nil)
        }
        channel.writeAndFlush(HTTPClientRequestPart.end(nil), promise: nil)
        let late = channel.eventLoop.scheduleTask(in: TimeAmount(time)) { channel.close(promise: nil) }
        defer { late.cancel() }
        do {
            return try await response.get()
        } catch {
            let problem = TLSFailure(error).map { "cannot be used: \($0)" } ?? "did not answer: \(error)"
            throw CLIError(.unavailable, "\(address) \(problem)")
        }
    }

    /// Connects to the first of the host's addresses that answers. NIO tries another one every 250 ms, and closes the connections that lose the race.
    /// So each connection needs its own promise of a response.
    private func connect(
        _ progress: (@Sendable (Response) -> Void)?, _ sink: (@Sendable ([UInt8]) -> Void)?
    ) async throws -> (any Channel, EventLoopFuture<Response>) {
        let encryption = isSecure ? try Encryption(host) : nil
        let bootstrap = ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton).connectTimeout(.seconds(5))
        do {
            return try await bootstrap.connect(host: host, port: port) { channel in
                channel.eventLoop.makeCompletedFuture { () throws -> (any Channel, EventLoopFuture<Response>) in
                    let pipeline = channel.pipeline.syncOperations
                    if let encryption { try pipeline.addHandler(encryption.handler()) }
                    try pipeline.addHTTPClientHandlers()
                    let response = channel.eventLoop.makePromise(of: Response.self)
                    try pipeline.addHandler(ResponseReader(response, progress, sink))
                    return (channel, response.futureResult)
                }
            }
        } catch {
            throw CLIError(.unavailable, "\(address) cannot be reached: \(error)")
        }
    }

    /// Sends the file as fast as the server takes it. A server that refuses the file answers before the end, and hangs up.
    private static func send(_ packed: PackedFile, to channel: any Channel) async {
        var sent = 0
        while sent < packed.byteCount {
            let piece = packed.bytes(at: sent)
            guard !piece.isEmpty else { return channel.close(promise: nil) }
            let part = HTTPClientRequestPart.body(.byteBuffer(ByteBuffer(bytes: piece)))
            do { try await channel.writeAndFlush(part) } catch { return }
            sent += piece.count
        }
    }
}

/// The TLS settings for connections to one host.
private struct Encryption {
    private let context: NIOSSLContext
    /// The name that TLS sends to the server, or nil for an address: TLS sends only names.
    private let name: String?

    init(_ host: String) throws {
        context = try NIOSSLContext(configuration: .makeClientConfiguration())
        name = IPAddress(host) == nil ? host : nil
    }

    func handler() throws -> any ChannelHandler { try NIOSSLClientHandler(context: context, serverHostname: name) }
}

private final class ResponseReader: ChannelInboundHandler {
    typealias InboundIn = HTTPClientResponsePart

    private struct HungUp: Error, CustomStringConvertible {
        var description: String { "it closed the connection" }
    }

    private let promise: EventLoopPromise<HTTPClient.Response>
    private let progress: (@Sendable (HTTPClient.Response) -> Void)?
    private let sink: (@Sendable ([UInt8]) -> Void)?
    private var response = HTTPClient.Response(status: 0, body: [])
    private var isOver = false

    init(
        _ promise: EventLoopPromise<HTTPClient.Response>, _ progress: (@Sendable (HTTPClient.Response) -> Void)?,
        _ sink: (@Sendable ([UInt8]) -> Void)?
    ) {
        self.promise = promise
        self.progress = progress
        self.sink = sink
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case .head(let head): response.status = Int(head.status.code)
        case .body(let bytes) where sink != nil && response.status == 200: sink?(Array(bytes.readableBytesView))
        case .body(let bytes):
            response.body += bytes.readableBytesView
            progress?(response)
        case .end:
            isOver = true
            promise.succeed(response)
            context.close(promise: nil)
        }
    }

    /// NIO calls this for every closed connection, also for one that was never established.
    func handlerRemoved(context: ChannelHandlerContext) {
        if !isOver { promise.fail(HungUp()) }
        isOver = true
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if !isOver { promise.fail(error) }
        isOver = true
        context.close(promise: nil)
    }
}
