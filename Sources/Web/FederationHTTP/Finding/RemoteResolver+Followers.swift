import Federation
import Microblog
import Timeouts
import TupleJSON
import TupleSpace

/// Repairs follows if an activity says that its actor has other followers here than this site knows.
extension RemoteResolver {
    /// Call this before the activity is applied, so that a removed follower is not notified of it.
    func synchronize(_ digest: FollowerDigest, of person: RemotePerson, at site: SiteAddress) async {
        guard microblog.view.isServing else { return }
        let known = federation.localFollowers(of: person)
        guard !digest.matches(known.map { site.person($0.text) }) else { return }
        let work = background.begin("followers \(person.id) \(digest.field)", at: person.host, pause: .zero) { [self] in
            // Another digest shows that the list has changed meanwhile, or comes from a cache.
            guard let ids = await followers(at: digest.url, site), digest.matches(ids) else { return false }
            let names = ids.compactMap { id -> AccountName? in
                if case .person(let name)? = site.target(of: id) { AccountName(name) } else { nil }
            }
            await microblog.log.attempt(to: "repair follows") {
                try await microblog.inbox.synchronize(known, with: Set(names), of: person)
            }
            return true
        }
        _ = await work?.value(within: .seconds(3))
    }

    /// - Returns: nil unless the whole list could be fetched.
    private func followers(at url: String, _ site: SiteAddress) async -> [String]? {
        var ids: [String] = []
        var page = JSON.string(url)
        for _ in 0..<FederationLimits.followerPages {
            if let address = page.string {
                guard RemotePerson.host(of: address) == RemotePerson.host(of: url),
                    case .found(let document, _) = await client.get(Fetch(.document, address), at: site, isFresh: true)
                else { return nil }
                page = document
            }
            ids += (page["orderedItems"] ?? page["items"])?.ids ?? []
            guard let next = page["first"] ?? page["next"], next.id != nil || next["type"] != nil else { return ids }
            page = next
        }
        return nil
    }
}
