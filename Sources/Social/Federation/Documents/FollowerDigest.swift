import HexCoding
import Sodium

/// The header `Collection-Synchronization` (FEP-8fcf). It tells an instance which of its actors follow the sender, so that lost
/// activities do not leave the two sides with different follows.
package struct FollowerDigest: Equatable, Sendable {
    package static let header = "Collection-Synchronization"

    /// The id of the sender's collection of followers.
    private var collection: String
    /// The address of the part of that collection that belongs to the receiving instance.
    package private(set) var url: String
    private var digest: String

    /// - Parameter followers: the ids of the local user's followers at the receiving instance.
    package init(of name: String, followers: [String], at site: SiteAddress) {
        collection = site.followers(of: name)
        url = site.followersAtCaller(of: name)
        digest = Self.digest(of: followers)
    }

    /// - Returns: nil unless the header is about this actor's followers, and leads to the actor's own instance.
    init?(_ field: String, of actor: RemotePerson) {
        guard let parameters = RequestSignature.parameters(of: Array(field.utf8)),
            let collection = parameters["collectionId"], let url = parameters["url"], let digest = parameters["digest"],
            actor.followers.map({ $0 == collection }) ?? Note.isFollowers(collection, of: actor.id),
            RemoteURL.areOfOneHost(url, actor.id)
        else { return nil }
        (self.collection, self.url, self.digest) = (collection, url, digest.lowercased())
    }

    package var field: String { "collectionId=\"\(collection)\", url=\"\(url)\", digest=\"\(digest)\"" }

    package func matches(_ followers: [String]) -> Bool { digest == Self.digest(of: followers) }

    private static func digest(of followers: [String]) -> String {
        var sum = [UInt8](repeating: 0, count: 32)
        for id in Set(followers) {
            for (index, byte) in SHA256.hash(id).enumerated() { sum[index] ^= byte }
        }
        return Hex.encode(sum)
    }
}
