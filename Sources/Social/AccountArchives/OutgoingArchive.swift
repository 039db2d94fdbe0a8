import Microblog
import Blobs
import Federation
import TupleJSON
import Pictures
import RichText
import TupleSpace
import Zlib

/// Everything that a user has written and saved here, with the pictures, as a zip file. It contains `starling.json`, the files of a Mastodon
/// archive, and Mastodon's lists. It is made while it is read, so that neither memory nor disk holds more than a piece of it.
package struct OutgoingArchive: Sendable {
    private let exports: ExportService
    private let name: AccountName
    private let links: SiteLinks
    private var export: AccountExport
    private var zip = ZipWriter()
    private var isOver = false
    /// The texts that are still to be written. They come after the pictures, because they name those that could be read.
    private var texts = [String]()
    private var lists = Array(AccountListFile.names)
    private var hasPaths = false

    /// The pictures that are still to be written.
    private var pictures: [TupleID]
    private var paths: [TupleID: String] = [:]
    /// Pictures that no server could provide.
    private var missing: [TupleID] = []
    private var current: (content: any OpenBlob, sent: Int)?

    private static let pieceBytes = 256 << 10

    init(_ export: AccountExport, of name: AccountName, _ links: SiteLinks, _ exports: ExportService) {
        self.export = export
        self.name = name
        self.links = links
        self.exports = exports
        let shown = (export.posts + export.scheduled).flatMap(\.pictures).compactMap(\.id)
        let ofProfile = [export.profile.avatar, export.profile.header].compactMap { $0 }
        pictures = Set(shown + ofProfile).sorted(by: >)
    }

    /// An estimate of the memory that the archive holds until its end: the posts, and a file with all of them.
    package var memoryBytes: Int { export.posts.reduce(Self.pieceBytes) { $0 + 2_000 + 6 * $1.message.utf8.count } }

    /// - Returns: the next piece, or nil at the end.
    package mutating func next() async throws -> [UInt8]? {
        if let (content, sent) = current, sent < content.byteCount {
            let piece = try await content.read(at: sent, upTo: Self.pieceBytes)
            guard !piece.isEmpty else { throw BlobFailure(.damaged, "a picture is shorter than it was") }
            current = (content, sent + piece.count)
            return piece
        }
        while let id = pictures.popLast() {
            if let head = try await begin(id) { return head }
        }
        if !hasPaths { addPaths() }
        if let name = texts.popLast() { return entry(name, json(name).text) }
        if let (name, kind) = lists.popLast() { return entry(name, try await list(kind)) }
        guard !isOver else { return nil }
        isOver = true
        return missingNote() + zip.end()
    }

    /// - Returns: the entry's header, or nil if the picture cannot be read now. The archive is then made without it.
    private mutating func begin(_ id: TupleID) async throws -> [UInt8]? {
        let picture: ServedPicture?
        do {
            if let found = try await exports.pictures.picture(id, key: nil, for: .member(name)) {
                picture = found
            } else {
                picture = try await exports.pictures.pdfs.open(id, for: .member(name))?.file
            }
        } catch let problem as BlogError where [.notReady, .outOfOrder].contains(problem.kind) {
            missing.append(id)
            return nil
        }
        guard let content = picture?.content, let type = picture?.type else { return nil }
        // The checksum comes before the content, so the picture is read twice.
        var (sum, read) = (CRC32(), 0)
        while read < content.byteCount {
            // A later part of a video may be missing. The archive then lists the file as missing.
            guard let piece = try? await content.read(at: read, upTo: Self.pieceBytes), !piece.isEmpty else {
                missing.append(id)
                return nil
            }
            sum.add(piece[...])
            read += piece.count
        }
        let index =
            switch id {
            case export.profile.avatar: "avatar"
            case export.profile.header: "header"
            default: "\(MastodonFile.pictures)\(id)"
            }
        let path = "\(index).\(type.fileExtension)"
        paths[id] = path
        current = (content, 0)
        return zip.begin(path, byteCount: content.byteCount, checksum: sum.value, time: exports.clock.time(of: id))
    }

    private mutating func addPaths() {
        func named(_ post: AccountExport.Post) -> AccountExport.Post {
            var post = post
            for index in post.pictures.indices {
                post.pictures[index].path = post.pictures[index].id.flatMap { paths[$0] }
            }
            return post
        }
        export.posts = export.posts.map(named)
        export.scheduled = export.scheduled.map(named)
        export.avatar = export.profile.avatar.flatMap { paths[$0] }
        export.header = export.profile.header.flatMap { paths[$0] }
        hasPaths = true
        texts = MastodonFile.names + [StarlingFile.name]
    }

    private func json(_ file: String) -> JSON {
        let now = exports.clock.now
        return file == StarlingFile.name
            ? export.json(of: name, now: now) : MastodonFile.json(file, export, of: name, links, now: now)
    }

    private func list(_ kind: AccountListFile.Kind) async throws -> String {
        let site = exports.federation.ownAddress
        let domain = site?.accountDomain ?? HTMLText.host(of: links.person(name)).map(String.init) ?? ""
        var addresses: [String: String] = [:]
        if let site, kind == .bookmarks {
            for id in export.bookmarks.compactMap({ TupleID($0.id) }) {
                addresses["\(id)"] = try await exports.outbox.uri(of: id, at: site)
            }
        }
        return AccountListFile.text(kind, of: export) { name in
            name.isRemote ? exports.federation.person(name)?.handle ?? name.text : "\(name)@\(domain)"
        } address: {
            addresses[$0.id] ?? links.post($0.id)
        }
    }

    private mutating func entry(_ file: String, _ text: String) -> [UInt8] {
        let bytes = Array(text.utf8)
        return zip.begin(file, byteCount: bytes.count, checksum: CRC32(of: bytes).value, time: exports.clock.now)
            + bytes
    }

    /// Lists the missing pictures for users who check the archive before they delete their account.
    private mutating func missingNote() -> [UInt8] {
        guard !missing.isEmpty else { return [] }
        let list = missing.sorted().map { "\($0)\n" }.joined()
        return entry(
            "MISSING-PICTURES.txt",
            "These pictures could not be read when this was made. Download it again later.\n\n\(list)")
    }
}
