import Federation
import OutgoingHTTP
import Zlib

/// Reads pages to which strangers link, and the pictures that these pages name. Time, bytes and redirects are limited, and only public addresses can
/// be reached: see `OutgoingHTTP`.
package struct LinkedPages: Sendable {
    enum Answer {
        /// The beginning of an HTML page, the address to which the link led, and the header `Content-Type`.
        case page([UInt8], OutgoingURL, type: String)
        /// There is no page, or none that may be read.
        case nothing
        /// The site may answer later, or another server may reach it.
        case silence(String)
    }

    /// Bytes of a page on the wire, and after unpacking. Some sites have hundreds of kilobytes of scripts before the title.
    private static let (pageBytes, unpackedBytes) = (512 << 10, 1 << 20)
    private static let pictureBytes = 8 << 20
    private static let redirects = 5
    /// For a page or a picture, with all redirects.
    private static let timeout = Duration.seconds(12)

    private let address: String?
    private let pages: OutgoingHTTP
    private let pictures: OutgoingHTTP

    /// - Parameters:
    ///   - hosts: sites in private networks, for tests.
    ///   - address: the site's public address, which other sites learn only from the links of public posts.
    package init(hosts: [OutgoingHost], address: String?) {
        self.address = address
        var limits = OutgoingHTTP.Limits()
        limits.replyBytes = Self.pageBytes
        limits.cutsReplies = true
        pages = OutgoingHTTP(reach: .publicPages(and: hosts), limits: limits)
        limits.replyBytes = Self.pictureBytes
        limits.cutsReplies = false
        pictures = OutgoingHTTP(reach: .publicPages(and: hosts), limits: limits)
    }

    func page(_ url: OutgoingURL, namingSite: Bool) async -> Answer {
        do throws(OutgoingFailure) {
            let (reply, url) = try await get(
                url, "text/html, application/xhtml+xml", from: pages, namingSite: namingSite)
            let type = reply.header("Content-Type")?.lowercased() ?? "text/html"
            switch reply.status {
            case 200:
                let isPage = ["text/html", "application/xhtml+xml"].contains(where: type.hasPrefix)
                guard isPage, let page = Self.unpacked(reply) else { return .nothing }
                return .page(page, url, type: type)
            case 408, 429, 500...599: return .silence("\(url.host) answers with the status \(reply.status)")
            default: return .nothing
            }
        } catch {
            return error.kind == .refused ? .nothing : .silence(error.description)
        }
    }

    /// Whether a page links to a local user's profile with `rel="me"`; nil if that cannot be known now.
    func page(_ link: String, linksBackTo name: String) async -> Bool? {
        guard let address, let url = OutgoingURL(written: link) else { return nil }
        switch await page(url, namingSite: false) {
        case .page(let html, let location, _):
            // Many sites redirect to any address that a stranger puts into a URL.
            return location.host == url.host
                && RemotePerson.page(html, linksBackTo: ["\(address)/@\(name)", "\(address)/users/\(name)"])
        case .nothing: return false
        case .silence: return nil
        }
    }

    /// - Returns: a file of any kind; nil if there is none.
    func picture(_ url: OutgoingURL, namingSite: Bool) async -> [UInt8]? {
        guard let (reply, _) = try? await get(url, "image/*", from: pictures, namingSite: namingSite),
            reply.status == 200
        else { return nil }
        return Self.unpacked(reply)
    }

    private func get(
        _ url: OutgoingURL, _ types: String, from http: OutgoingHTTP, namingSite: Bool
    ) async throws(OutgoingFailure) -> (reply: OutgoingReply, url: OutgoingURL) {
        let site = namingSite ? address.map { "; +\($0)/about" } : nil
        let agent = "Starling (link preview\(site ?? ""))"
        return try await http.get(url, redirects: Self.redirects, within: Self.timeout) { _ in
            [
                (name: "Accept", value: types), (name: "Accept-Encoding", value: "gzip"),
                (name: "User-Agent", value: agent),
            ]
        }
    }

    private struct IsFull: Error {}

    /// The beginning of the content; nil if it is packed in another way than this server accepts.
    private static func unpacked(_ reply: OutgoingReply) -> [UInt8]? {
        switch reply.header("Content-Encoding")?.lowercased() ?? "" {
        case "", "identity": return reply.body
        case "gzip", "x-gzip":
            var content: [UInt8] = []
            _ = try? Inflater(.gzip).add(reply.body[...]) { (piece: ArraySlice<UInt8>) throws(IsFull) in
                content += piece
                if content.count >= unpackedBytes { throw IsFull() }
            }
            return content
        default: return nil
        }
    }
}
