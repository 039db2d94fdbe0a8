import Federation
import HTTPServer
import HTTPTypes
import HummingbirdCore
import Microblog
import MicroblogHTTP
import NIOCore
import OutgoingHTTP
import Pictures
import Synchronization

/// Shows remote pictures under our own addresses, so that other instances do not learn who looks at them.
final class PictureProxy: Sendable {
    private static let pictureBytes = 8 << 20
    /// The time after which a picture that could not be fetched is tried again.
    private static let pause = Duration.seconds(600)
    private static let rememberedFailures = 1_000

    private let microblog: Microblog
    private let http: OutgoingHTTP
    private let files: PictureFiles
    private let turns = HostTurns()
    private let failures = Mutex<[String: ContinuousClock.Instant]>([:])

    init(microblog: Microblog, http: OutgoingHTTP, files: PictureFiles) {
        (self.microblog, self.http, self.files) = (microblog, http, files)
    }

    func respond(to context: RequestContext) async throws -> Response {
        let secret = try await microblog.database.clusterSecret()
        guard
            let wanted = ProxiedPicture(
                context.parameter("url"), signature: context.parameter("signature"), secret: secret),
            let visibility = try await microblog.federation.visibility(of: wanted)
        else { throw APIError(.notFound, "not-found", "there is no such picture") }
        // The signature depends on the address alone, so it tells pictures apart.
        let tag = "\"\(context.parameter("signature"))\""
        var headers: HTTPFields = [
            .cacheControl: "\(visibility.isClosed ? "private" : "public"), max-age=86400", .eTag: tag,
            .contentSecurityPolicy: "default-src 'none'; sandbox",
            .accessControlAllowOrigin: "*",
        ]
        if context.knows(tag) { return Response(status: .notModified, headers: headers) }
        guard let picture = await picture(from: wanted.url), let format = PictureFile.format(beginning: picture) else {
            return Response(status: .notFound, headers: [.cacheControl: "public, max-age=60"])
        }
        headers[.contentType] = format.rawValue
        return Response(
            status: .ok, headers: headers, body: ResponseBody(byteBuffer: ByteBuffer(bytes: picture)))
    }

    private func picture(from url: String) async -> [UInt8]? {
        guard let address = OutgoingURL(written: url), !microblog.federation.refusesPictures(from: address.host) else {
            return nil
        }
        if let known = files.picture(from: url) { return known }
        return await turns.run(address.host) {
            // While this request waited, another one may have fetched the picture.
            if let known = files.picture(from: url) { return (known, nil) }
            guard !hasFailed(url) else { return (nil, nil) }
            return await fetch(url, address)
        } ?? nil
    }

    private func fetch(_ url: String, _ address: OutgoingURL) async -> (result: [UInt8]?, hasAnswered: Bool?) {
        do throws(OutgoingFailure) {
            let (reply, _) = try await http.get(
                address, redirects: FederationLimits.redirects, replyBytes: Self.pictureBytes,
                headers: { _ in [(name: "Accept", value: "image/*")] },
                if: { [federation = microblog.federation] in !federation.refusesPictures(from: $0.host) })
            // Scripts may be in other kinds of files, such as SVG.
            guard reply.status == 200, PictureFile.format(beginning: reply.body) != nil else {
                noteFailure(of: url)
                return (nil, true)
            }
            files.keep(reply.body, from: url)
            return (reply.body, true)
        } catch {
            if !Task.isCancelled { noteFailure(of: url) }
            return (nil, false)
        }
    }

    private func hasFailed(_ url: String) -> Bool { failures.withLock { $0[url] }.map { $0 > .now } ?? false }

    private func noteFailure(of url: String) {
        failures.withLock { failures in
            if failures.count >= Self.rememberedFailures { failures.removeAll() }
            failures[url] = .now + Self.pause
        }
    }
}
