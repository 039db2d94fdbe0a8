import BlogIndexing
import BlogStore
import Federation
import RecordCoding
import RichText
import TupleSpace

/// Leads from the addresses that imported posts had at an earlier site on this domain to the posts.
///
/// Anybody can forge an archive. So an import claims only addresses with the importer's own name. Addresses without a name count only for accounts
/// whose archives an operator trusts.
package struct OldLinks: BlogService {
    package let database: BlogDatabase

    private static func links(of name: AccountName?, from old: TupleID? = nil) -> Template {
        OldLink.layout.template([.key: name.map { .string($0.key) }, .oldID: old.map { .string($0.description) }])
    }

    private static func trust(in name: AccountName) -> [Value] {
        OldLink.trustLayout.fields {
            switch $0 {
            case .key: .string(name.key)
            case .choice: .string("trusted")
            }
        }
    }

    /// Records the old addresses of imported posts. A post has at most one, and those of deleted posts are dropped.
    /// - Parameter ids: the posts' new ids, by their ids in the file.
    func record(_ export: AccountExport, _ ids: [String: TupleID], of user: SignedInUser) async throws {
        let hosts = index.read { state in
            Set(state.settings.servedAddresses.compactMap { HTMLText.host(of: $0.address)?.lowercased() })
                .union([state.federation.site?.accountDomain].compactMap { $0 })
        }
        let found = export.posts.compactMap { post -> (old: Value, new: Value)? in
            guard let new = ids[post.id], let old = Self.oldID(of: post, from: export.site, by: user.name, hosts),
                old != new
            else { return nil }
            return (.string(old.description), .id(new))
        }
        guard !found.isEmpty else { return }
        var (steps, known): ([Transaction.Step], Set<Value>) = ([], [])
        for stored in try await database.readAll(Self.links(of: user.name), from: BlogSpaces.settings) {
            guard let link = OldLink.layout.row(stored) else { continue }
            if index.read({ $0.isPresent(link[.post].tupleID ?? .zero) }) {
                known.formUnion([link[.oldID], link[.post]])
            } else {
                steps.append(.takeIfAny(space: BlogSpaces.settings, .init(exactly: link.fields)))
            }
        }
        for (old, new) in found where known.insert(old).inserted && known.insert(new).inserted {
            steps.append(
                .write(OldLink.fields(key: .string(user.name.key), oldID: old, post: new), to: BlogSpaces.settings))
        }
        let size = Limits.steps / 2
        for start in stride(from: 0, to: steps.count, by: size) {
            try await database.commit(BlogTransaction(for: user, Array(steps[start...].prefix(size))))
        }
    }

    /// The number in a post's old address; nil if that address was on another domain, or had another name.
    private static func oldID(
        of post: AccountExport.Post, from site: String?, by name: AccountName, _ hosts: Set<String>
    ) -> TupleID? {
        guard let host = HTMLText.host(of: post.id) else {
            // Only Starling's own files have topics. They name their site only if it federated.
            return post.topic != nil && site.map(hosts.contains) ?? true ? TupleID(post.id) : nil
        }
        let path = Array(post.id.split(separator: "/").dropFirst(2))
        guard hosts.contains(host.lowercased()), path.count >= 2 else { return nil }
        if path[0] == "users", AccountName(path[1]).key != name.key { return nil }
        return path.last.flatMap { TupleID($0) }
    }

    /// The post to which an old address leads. The caller must check that the reader may see it.
    /// - Parameter name: the name in the address, if it has one.
    package func post(formerly old: TupleID, by name: AccountName?) async throws -> TupleID? {
        // The addresses of present posts cost no request to the store.
        if let author = index.read({ $0.author(ofPost: old) }),
            name.map({ $0.isRemote || $0.key == author.key }) ?? true
        {
            return nil
        }
        var posts: Set<TupleID> = []
        for stored in try await database.readAll(Self.links(of: name, from: old), from: BlogSpaces.settings) {
            guard let link = OldLink.layout.row(stored), let owner = link[.key].name, let post = link[.post].tupleID,
                index.read({ $0.author(ofPost: post) })?.key == owner.key
            else { continue }
            let trust = Template(exactly: Self.trust(in: owner))
            if name == nil, try await database.readAll(trust, from: BlogSpaces.settings).isEmpty { continue }
            posts.insert(post)
        }
        return posts.count == 1 ? posts.first : nil
    }

    package func isImported(_ post: TupleID) -> Bool {
        index.read { $0.limited[post]?.isBackfilled == true && $0.federation.posts[post] == nil }
    }

    /// Decides whether old addresses without a name lead to an account's imported posts.
    package func trust(_ name: AccountName, _ isTrusted: Bool, byOperator who: AccountName) async throws {
        guard let account = try await database.currentAccount(name) else { throw BlogError.noAccount }
        let fields = Self.trust(in: account.name)
        var transaction = BlogTransaction([.takeIfAny(space: BlogSpaces.settings, .init(exactly: fields))])
        if isTrusted { transaction.add(.write(fields, to: BlogSpaces.settings)) }
        transaction.add(.auditEntry("old links", who, account.name, isTrusted ? "on" : "off"))
        try await database.commit(transaction)
    }

}
