import HTTPServer
import Microblog
import TupleSpace
import WebBasics

/// The paths of pages of people, posts and topics. Mastodon clients recognize these paths in links, and open them themselves. All links to such pages
/// must be made here.
package enum PagePath {
    /// Nil for a name that no path can contain, as raw tuples may have.
    package static func person(_ name: AccountName) -> String? {
        FeedKind.split(name.text) == nil ? component(name.text).map { "/@\($0)" } : nil
    }

    package static func topic(_ name: String) -> String? {
        // `/tags/v1.atom` is the feed of the topic `v1`, so a topic that is called `v1.atom` has another path.
        component(name).map { FeedKind.split(name) == nil ? "/tags/\($0)" : "/topics/\($0)" }
    }

    package static func post(_ id: TupleID, by name: AccountName) -> String {
        person(name).map { "\($0)/\(id)" } ?? Self.id(ofPost: id)
    }

    /// The name as a path component; nil if it cannot be one.
    package static func component(_ name: String) -> String? {
        guard !name.isEmpty, name != ".", name != "..", name.utf8.count <= 1_024 else { return nil }
        return PercentCoding.encode(name)
    }

    // MARK: - Ids

    /// The permanent id (`uri`) by which programs, and later other instances, know a person. It leads to the page, even
    /// if the page's path changes.
    package static func id(ofPerson name: AccountName) -> String { "/users/\(PercentCoding.encode(name.text))" }

    package static func id(ofPost id: TupleID) -> String { "/posts/\(id)" }

    /// Ice Cubes takes an address that ends in a number for a post, and never opens its page.
    package static func answers(to event: TupleID) -> String { "/events/\(event)/answers" }
    package static func votes(in poll: TupleID) -> String { "/posts/\(poll)/votes" }
    package static func pictures(of post: TupleID) -> String { "/posts/\(post)/pictures" }
    package static func event(_ id: TupleID) -> String { "/events/\(id)" }

    package static func group(_ id: GroupID) -> String { "/groups/\(PercentCoding.encode(id.text))" }

    package static func id(ofTopic name: String) -> String { "/topics/\(PercentCoding.encode(name))" }

    // MARK: - Reading

    package enum Target: Equatable, Sendable {
        case person(AccountName)
        case post(TupleID)
        case topic(String)
    }

    /// The page to which a whole URL leads, in any form that this site has ever used; nil if it is not a URL of this site.
    /// - Parameter origin: says by which hosts this site is and was called.
    package static func target(of address: String, origin: RequestOrigin) -> Target? {
        guard let scheme = ["https://", "http://"].first(where: { address.lowercased().hasPrefix($0) }) else {
            return nil
        }
        let rest = address.dropFirst(scheme.count)
        let host = rest.prefix { $0 != "/" }
        guard origin.isOurs(host) else { return nil }
        let path = rest.dropFirst(host.count).prefix { $0 != "?" && $0 != "#" }
        let parts = path.split(separator: "/").compactMap { PercentCoding.decode($0) }
        guard let first = parts.first else { return nil }
        switch (first, parts.count) {
        case ("users", 2): return .person(AccountName(parts[1]))
        case ("posts", 2): return TupleID(parts[1]).map { .post($0) }
        case ("topics", 2), ("tags", 2): return .topic(parts[1])
        case (_, 1) where first.hasPrefix("@"): return .person(AccountName(first.dropFirst()))
        case (_, 2) where first.hasPrefix("@"): return TupleID(parts[1]).map { .post($0) }
        default: return nil
        }
    }

    /// The page whose address somebody copied into a search. Browsers show addresses without their scheme. The tabs of a profile have addresses of
    /// their own, as has the list of people who like a post.
    package static func target(ofCopied address: String, origin: RequestOrigin) -> Target? {
        let whole = address.contains("://") ? address : "https://\(address)"
        if let target = target(of: whole, origin: origin) { return target }
        var parts = whole.prefix { $0 != "?" && $0 != "#" }.split(separator: "/", omittingEmptySubsequences: false)
        // The shortest path with a page is that of a profile: `https:`, nothing, the host and `@ann`.
        while parts.count > 4, parts.count < 10 {
            parts.removeLast()
            switch target(of: parts.joined(separator: "/"), origin: origin) {
            case .topic?: return nil
            case let target?: return target
            case nil: break
            }
        }
        return nil
    }
}

/// The formats of feeds.
package enum FeedKind: String, Sendable, CaseIterable {
    case atom, rss

    package var suffix: String { ".\(rawValue)" }
    package var mediaType: String { "application/\(rawValue)+xml" }

    /// Splits `bob.rss` into the name and the format; nil if this is not a feed.
    package static func split(_ name: String) -> (name: String, kind: FeedKind)? {
        // Every link needs this check, and nearly no name has a dot.
        guard name.utf8.contains(UInt8(ascii: ".")) else { return nil }
        return allCases.first { name.hasSuffix($0.suffix) }.map { (String(name.dropLast($0.suffix.count)), $0) }
    }
}
