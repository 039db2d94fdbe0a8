import TestIDs
import TupleJSON
import TupleSpace

@testable import Federation

/// The invariants after all faults have ended and everything is sent.
extension FederatedWorld {
    // MARK: - The third site

    /// Carl's site only has posts that others boost.
    static let carl = RemotePerson(
        id: "https://c.example/users/carl", name: "carl@c.example", inbox: "https://c.example/inbox")

    static func boosted(_ number: Int) -> String { "https://c.example/posts/\(number)" }

    /// The post as Carl's site has it.
    static func note(_ id: String) -> Note {
        let object: JSON = [
            "id": .string(id), "type": "Note", "attributedTo": .string(carl.id), "content": "Hi", "to": ["as:Public"],
        ]
        guard let note = Note(in: ["object": object]) else { preconditionFailure("no note") }
        return note
    }

    // MARK: - Checks

    /// Compares the two sites.
    /// - Returns: what one of them has, and the other one lacks.
    func difference() -> String? {
        for (site, other) in [(sites[0], sites[1]), (sites[1], sites[0])] {
            let problem = followDifference(site, other) ?? postDifference(site, other) ?? boostDifference(site, other)
            if let problem { return "\(site.name) and \(other.name): \(problem)" }
        }
        return nil
    }

    /// Both sites must know the same follows, and none may wait for ever.
    private func followDifference(_ site: FederatedSite, _ other: FederatedSite) -> String? {
        let (isFollower, asked, agreed) = (site.follower != nil, other.follow.asked, other.follow.agreed)
        if (asked == nil) != (agreed == nil) { return "the follow waits for ever, or has ended only in part" }
        return isFollower == (asked != nil) ? nil : "the follower is \(isFollower ? "only" : "not") here"
    }

    /// Each post for all must have arrived once, in order. Those for followers must have arrived if the other person followed from before the post until
    /// now, and must not have if that person did not follow.
    private func postDifference(_ site: FederatedSite, _ other: FederatedSite) -> String? {
        let (posts, received, follower) = (site.posts, other.received, site.follower ?? TupleID(.max))
        let arrived = Set(received)
        if arrived.count != received.count { return "posts arrived twice: \(received)" }
        let extra = arrived.subtracting(posts.lazy.filter { $0.audience != "unfollowed" }.map(\.number))
        if !extra.isEmpty { return "posts that the other person must not have: \(extra.sorted())" }
        let required = posts.filter { $0.audience == "all" || $0.audience == "followed" && follower < $0.id }
        let missing = required.filter { !arrived.contains($0.number) }
        if !missing.isEmpty { return "posts are missing: \(missing.map(\.number)) of \(posts.map(\.number))" }
        // A post whose deletion was undone may be late.
        let expected = required.map(\.number).filter { !site.undeleted.contains($0) }
        let order = received.filter(Set(expected).contains)
        return order == expected ? nil : "posts arrived in the order \(order) instead of \(expected)"
    }

    /// Boosts reach followers, and so does their end.
    private func boostDifference(_ site: FederatedSite, _ other: FederatedSite) -> String? {
        let (boosts, received) = (site.boosts, other.boosted)
        if Set(received.map(\.number)).count != received.count { return "boosts arrived twice: \(received)" }
        let missing = boosts.filter { boost in
            site.follower.map { $0 < boost.id } ?? false && !received.contains { $0.number == boost.number }
        }
        if !missing.isEmpty { return "boosts are missing: \(missing)" }
        // If the other person did not follow for a while, the end of an earlier boost was not sent.
        let left = received.filter { boost in
            other.follow.agreed.map { $0 < boost.id } ?? false && !boosts.contains { $0.number == boost.number }
        }
        return left.isEmpty ? nil : "undone boosts are still there: \(left)"
    }
}

extension FederatedSite {
    /// The person's posts that exist, oldest first.
    var posts: [(number: Int, id: TupleID, audience: String)] {
        let audiences = all(SiteTuples.audiences, Template([.any, .any])).map(\.tuple.fields)
        return all("blog", Template([.any, .any, .literal(.string("live"))])).map { post in
            let audience = audiences.first { $0[0] == post.tuple.fields[1] }?[1].text
            return (Int(post.tuple.fields[1].id ?? 0), post.id, audience ?? "all")
        }
    }

    /// The numbers of the other person's posts, in the order in which they arrived.
    var received: [Int] {
        all("limited", Template([.any, .any, .any])).compactMap { $0.tuple.fields[2].text.flatMap { Int($0) } }
    }

    /// The id of the tuple that says that the other person follows the local one.
    var follower: TupleID? { all(SiteTuples.relations, SiteTuples.follow(other.fullName, person)).first?.id }

    /// The ids of the tuples that say that the local user has asked to follow the other one, and that the other side
    /// has agreed.
    var follow: (asked: TupleID?, agreed: TupleID?) {
        let agreed = all(FederationSpaces.people, RemoteFollow.template(of: other.fullName, by: person)).first
        return (
            all(SiteTuples.relations, SiteTuples.follow(person, other.fullName)).first?.id, agreed?.id
        )
    }

    var boosts: [(number: Int, id: TupleID)] {
        all(SiteTuples.boosts, SiteTuples.boost()).map { (Int($0.tuple.fields[1].id ?? 0), $0.id) }
    }

    /// The other person's boosts, as far as this site knows them.
    var boosted: [(number: Int, id: TupleID)] {
        let posts = all("limited", Template([.any, .any, .any]))
        return all(SiteTuples.relations, SiteTuples.boosted(by: other.fullName)).map { boost in
            let post = posts.first { $0.id == boost.tuple.fields[2].tupleID }?.tuple.fields[1].text
            return (Int(post?.split(separator: "/").last ?? "") ?? 0, boost.id)
        }
    }
}
