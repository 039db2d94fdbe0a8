import BlogIndexing
import BlogModel
import BlogStore
import Federation
import TupleSpace

/// Carries quote policies across a restore. Their tuples are on disk, so one member can have more of them than the memory holds.
struct CarriedQuotePolicies: BlogService {
    let database: BlogDatabase
    /// The tuples that are read for a list of all policies.
    var limits = (tuples: 10_000, bytes: 1 << 20)
    /// The late policies that are listed for each member if there are more tuples.
    var perMember = 5_000

    func add(to rights: inout CarriedRights) async throws {
        if let all = try await all() {
            for fields in all { rights.records.add(.init(space: BlogSpaces.relations, fields: fields)) }
            return
        }
        rights.hasOnlyLateQuotePolicies = true
        let late = LateQuotePolicies(in: index, perMember: perMember)
        rights.unlistedQuotePolicies = late.unlisted
        for name in late.unlisted.keys {
            log.leftOut.report(FactKind.quotePolicy.rawValue, of: name, from: .latestState)
        }
        let records = index.read(each: late.listed.values.joined().sorted()) { $0.localPosts.lateQuotePolicy($1) }
        for case let record? in records { rights.records.add(record) }
    }

    /// Nil if they exceed the limits.
    private func all() async throws -> [[Value]]? {
        var (found, bytes) = ([[Value]](), 0)
        var pages = PageReader(
            FactKind.quotePolicy.template(), from: BlogSpaces.relations, of: server, consistency: .local)
        while let page = try await pages.next() {
            found += page.map(\.tuple.fields)
            bytes += page.reduce(0) { $0 + $1.tuple.fields.encodedBytes }
            guard found.count <= limits.tuples, bytes <= limits.bytes else { return nil }
        }
        return found
    }

    // MARK: - After a restore

    /// Whether the record is a quote policy that a restore neither adds nor removes.
    func ignores(_ record: CarriedRights.Record, toReach later: CarriedRights) -> Bool {
        guard record.isOwned, case .quotePolicy(let name, let post, _)? = Fact(record.fields) else { return false }
        // Without a list of all policies, one goes only if the post has got another one.
        if later.hasOnlyLateQuotePolicies, later.records[record.subject] == nil { return true }
        return index.read { $0.author(ofPost: post) } != name
    }

    /// If neither the state nor the backup has some policies of a member, any of their posts may have been closed to quotes. So this closes all
    /// whose policy is not listed.
    /// - Parameter backup: a time up to which the backup has everything.
    /// - Returns: these members.
    func closeUnlisted(in later: inout CarriedRights, after backup: WallTime) -> [AccountName] {
        let names = later.unlistedQuotePolicies.filter { _, id in
            clock.time(of: id) >= backup && index.read { $0.facts[id] == nil }
        }.keys.sorted()
        for name in names {
            let posts = index.read { state in
                var posts: [TupleID] = []
                state.people.posts(by: name).forEach(newestFirst: false) { post in
                    posts.append(post)
                    return true
                }
                return posts
            }
            for post in posts {
                let fact = Fact.quotePolicy(by: name, post: post, .nobody)
                let record = CarriedRights.Record(space: fact.space, fields: fact.fields)
                if later.records[record.subject] == nil { later.records.add(record) }
            }
        }
        return names
    }
}
