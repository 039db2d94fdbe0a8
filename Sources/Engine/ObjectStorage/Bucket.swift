import OutgoingHTTP
import WebBasics

/// A bucket of a service with the interface of Amazon S3, and the key for it.
public struct Bucket: Sendable {
    /// The URL with the bucket in its path or its host, such as `https://s3.example/bucket` or `https://bucket.s3.example`. A longer path is a
    /// folder.
    public var url: OutgoingURL
    public var region: String
    public var keyID: String
    public var secret: String
    /// The name of the setting with the URL, for error messages.
    public var setting = "object-store"

    public init(_ url: OutgoingURL, region: String = "us-east-1", keyID: String, secret: String) {
        self.url = url
        self.region = region
        self.keyID = keyID
        self.secret = secret
    }

    private var path: [Substring] { url.target.prefix { $0 != "?" }.split(separator: "/") }

    func address(of name: String) -> OutgoingURL {
        url.with(target: "/" + (path.map(String.init) + [name]).joined(separator: "/"))
    }

    /// The ways to list the bucket's keys. The URL does not say whether its path begins with the bucket, as in `https://s3.example/bucket`, or with a
    /// folder in it, as in `https://bucket.s3.example/folder`. The wrong way returns no list.
    var listings: [Listing] {
        let named = path.first.map { Listing(url: url.with(target: "/\($0)"), folder: Array(path.dropFirst())) }
        return [named, Listing(url: url.with(target: "/"), folder: path)].compactMap(\.self)
    }

    struct Listing {
        fileprivate let url: OutgoingURL
        fileprivate let folder: [Substring]

        /// Lists the keys from `position` on that begin with `beginning`, in the folder and in those within it.
        func page(of beginning: String, at position: ListingCursor.Position) -> OutgoingURL {
            // The URL has the folder in encoded form already, except for the slashes.
            let query = "list-type=2&prefix=" + folder.map { "\($0)%2F" }.joined() + PercentCoding.encode(beginning)
            // The parameters are sorted, as the signature requires.
            let whole =
                switch position {
                case .after(""): query
                case .after(let key): "\(query)&start-after=\(PercentCoding.encode(key))"
                case .token(let token): "continuation-token=\(PercentCoding.encode(token))&\(query)"
                }
            return url.with(target: "\(url.target)?\(whole)")
        }

        func key(of name: String) -> String {
            (folder.map { PercentCoding.decode($0) ?? String($0) } + [name]).joined(separator: "/")
        }

        /// The path of a key within the folder; nil if it is in a folder within, and `isDeep` is false.
        func name(of key: String, isDeep: Bool) -> String? {
            let parts = key.split(separator: "/", omittingEmptySubsequences: false).dropFirst(folder.count)
            return parts.count == 1 || isDeep ? parts.joined(separator: "/") : nil
        }
    }
}
