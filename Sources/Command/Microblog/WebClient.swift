import ClusterStatus
import Foundation
import Microblog
import OutgoingHTTP
import StarlingClient
import TupleJSON
import TupleSpace
import WebBasics

/// Uses the Mastodon API of one server, as apps do.
struct WebClient: Sendable {
    private let client: PageServer
    private let token: String

    init(_ address: String, token: String) throws(CLIError) {
        client = try PageServer(address)
        self.token = token
    }

    /// Finds the page: the one in the settings, or that of a server that the cluster reaches.
    /// - Parameter token: the token to send.
    static func find(_ connection: ConnectionOptions, _ web: String?, token: String) async throws -> WebClient {
        if let address = try connection.settings([.web: web])[.web] { return try WebClient(address, token: token) }
        return try WebClient(try await address(connection), token: token)
    }

    /// The address at which people reach the pages, as far as the cluster knows it.
    static func address(_ connection: ConnectionOptions) async throws -> String {
        let cluster = try await connection.withClient(as: .nobody) { client in try await client.clusterStatus() }
        if let address = cluster.publicAddress { return address }
        // Prefer the server that has just answered.
        let pages = cluster.members.filter { $0.isReachable && !$0.httpAddress.isEmpty }
        guard let member = pages.first(where: { $0.name == cluster.server }) ?? pages.first else {
            throw CLIError(
                .unavailable, "no server of the cluster has a page that can be reached; name one with --web")
        }
        return "http\(cluster.hasSecurePages ? "s" : "")://\(member.httpAddress)"
    }

    /// - Parameters:
    ///   - fields: sent as a JSON object.
    ///   - file: sent instead of `fields`. The request may take long: the server sends a line now and then, and the last line is the result.
    ///   - packed: an archive on the disk that is sent instead of `file`.
    ///   - progress: called with each line before the result.
    ///   - sink: receives the answer piece by piece, unless the server refuses the request.
    /// - Throws: a `CLIError` with the server's message if it refuses the request.
    func ask(
        _ path: String, _ query: [(String, String)] = [], _ method: String = "GET", fields: JSON? = nil,
        file: [UInt8]? = nil, packed: PackedFile? = nil,
        progress: @escaping @Sendable (JSON) -> Void = { _ in }, sink: (@Sendable ([UInt8]) -> Void)? = nil
    ) async throws -> JSON {
        let isLong = file != nil || packed != nil || sink != nil
        let pairs = query.map { "\($0.0)=\(PercentCoding.encode($0.1))" }
        let uri = path + (pairs.isEmpty ? "" : "?" + pairs.joined(separator: "&"))
        let upload = file.map { bytes in OutgoingStreams.Upload(byteCount: bytes.count) { Array(bytes[$0]) } }
        let streams = OutgoingStreams(
            upload: packed?.upload ?? upload, sink: sink,
            progress: { soFar in if isLong, let line = Self.lastLine(soFar) { progress(line) } })
        let response: OutgoingReply
        do throws(CLIError) {
            response = try await client.send(
                uri, method, body: fields?.text, token: token,
                within: isLong ? PageServer.longestTime : .seconds(30), streams: streams)
        } catch {
            // Certificates are usually valid for names, and the cluster lists addresses.
            let hint = client.isSecure ? "use --web with the host name in its certificate" : "name another with --web"
            throw CLIError(error.exitCode, "\(error); \(hint)")
        }
        if sink != nil, response.status == 200 { return .null }
        guard let json = Self.lastLine(response.body) else {
            throw CLIError(.failed, "\(client.address) does not answer as a Starling server does; is --web right?")
        }
        guard (200..<300).contains(response.status) else {
            // Keep it in one line, whatever the server sends.
            let sentence = json.member("error")?.harmless() ?? "the server refused the request (\(response.status))"
            throw CLIError(Self.exitCode(response.status), sentence)
        }
        return json
    }

    private static func lastLine(_ body: [UInt8]) -> JSON? {
        body.split(separator: UInt8(ascii: "\n")).last.flatMap {
            try? JSONText.parse(String(decoding: $0, as: UTF8.self))
        }
    }

    /// Returns the newest posts first.
    func posts(
        of timeline: Timeline, before: TupleID?, limit: Int, _ consistency: Consistency
    ) async throws -> (posts: [PostText], hasOlder: Bool) {
        let path: String
        switch timeline {
        case .everyone: path = "timelines/public"
        case .topic(let topic): path = "timelines/tag/\(PercentCoding.encode(PostRules.plain(topic: topic)))"
        case .user(let name):
            path =
                "accounts/\(try await ask("/api/v1/accounts/lookup", [("acct", name.text)]).member("id") ?? "")/statuses"
        }
        return try await posts(at: "/api/v1/\(path)", before: before, limit: limit, consistency)
    }

    func posts(
        at path: String, before: TupleID?, limit: Int, _ consistency: Consistency
    ) async throws -> (posts: [PostText], hasOlder: Bool) {
        var (posts, last) = ([PostText](), before)
        // One more post than wanted shows whether there are older ones.
        while posts.count <= limit {
            var query = [("limit", String(min(40, limit + 1 - posts.count))), ("exclude_reblogs", "true")]
            if consistency != .local { query.append(("consistency", "linearizable")) }
            if let last { query.append(("max_id", last.description)) }
            let page = try await ask(path, query).elements
            guard !page.isEmpty else { break }
            posts += page.map { PostText($0) }
            last = posts.last?.post.id
        }
        return (Array(posts.prefix(limit)), posts.count > limit)
    }

    private static func exitCode(_ status: Int) -> ExitCode {
        switch status {
        case 401, 403: .notPermitted
        case 404: .notFound
        case 400, 422: .wrongUsage
        case 502...504: .unavailable
        default: .failed
        }
    }
}
