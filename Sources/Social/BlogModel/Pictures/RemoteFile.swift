import ByteCoding
import Federation
import TupleSpace

/// A picture, video or sound that stays on its own instance. Our servers proxy it, so that this instance does not learn who sees it.
package struct RemoteFile: Hashable, Sendable {
    package var url: String
    package var milliseconds: Int?
    package var poster: String?
    var blurhash: String?
    var focus: String?

    init?(_ entries: [Value.MapEntry]) {
        guard let url = entries["url"]?.text else { return nil }
        self.url = url
        milliseconds = entries["duration"]?.int
        poster = entries["poster"]?.text
        blurhash = entries["blurhash"]?.text
        focus = entries["focus"]?.text
    }

    fileprivate init(_ file: Note.Attachment, at url: String) {
        self.url = url
        milliseconds = file.milliseconds
        poster = file.poster
        blurhash = file.blurhash
        focus = file.focus.flatMap { $0.utf8.count <= 60 ? $0 : nil }
    }
}

extension AttachedPicture {
    /// An unknown size is 0 by 0.
    package init?(_ file: Note.Attachment) {
        guard let url = file.url, url.hasPrefix("https://") || url.hasPrefix("http://"), url.utf8.count <= 1_024 else {
            return nil
        }
        var hash = StableHash()
        Array(url.utf8).withUnsafeBytes { hash.mix($0) }
        self.init(
            id: TupleID(Account.strangers | hash.value >> 3),
            description: RemoteText.cut(file.description, toBytes: 4 * FederationLimits.descriptionLength),
            width: file.size?.width ?? 0, height: file.size?.height ?? 0)
        remote = RemoteFile(file, at: url)
        // The proxy fetches only by https.
        kind = url.hasPrefix("https://") ? file.kind : .unknown
    }

    /// - Parameter secret: the cluster's secret.
    package func proxied(in post: TupleID, of owner: AccountName, _ secret: [UInt8]?) -> ShownPicture? {
        guard let remote, let secret, owner.isRemote else { return nil }
        func path(_ url: String) -> String { ProxiedPicture(url, of: post).path(secret: secret) }
        // The middle is the focus if the instance sent nonsense.
        let focus = remote.focus.flatMap { try? PictureFocus($0) }
        return ShownPicture(
            image: self, address: path(remote.url),
            small: remote.poster.map { .init(address: path($0), width: width, height: height) },
            blurhash: remote.blurhash, focus: focus, kind: kind, milliseconds: remote.milliseconds, origin: remote.url)
    }
}
