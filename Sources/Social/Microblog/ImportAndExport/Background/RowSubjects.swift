import BlogIndexing
import BlogStore
import Federation
import TupleSpace

/// Tells which entries of an import need another instance.
struct RowSubjects: BlogService {
    let database: BlogDatabase
    let federation: FederationService

    /// The address to ask for; nil if the row has none, or an admin blocks it.
    func address(of row: ImportRow) -> RemoteAddress? {
        guard let site = federation.ownAddress, let address = RemoteAddress(row.address, at: site) else { return nil }
        switch address {
        case .name(let handle): return row.kind == .bookmark || federation.isBlocked(host: handle) ? nil : address
        case .url: return federation.isBlocked(host: address.host) ? nil : address
        }
    }

    /// The row's person or post, if this site has it.
    func known(_ row: ImportRow) -> RemoteFinding? {
        guard row.kind == .bookmark else { return knownPerson(row) }
        let id = TupleID(row.address) ?? federation.post(uri: row.address)?.id
        return (id ?? index.read { $0.federation.posts.post(at: row.address) }).map { .post($0) }
    }

    private func knownPerson(_ row: ImportRow) -> RemoteFinding? {
        guard let address = address(of: row) else { return account(handle: row.address).map { .person($0.name) } }
        guard case .url(let url) = address else { return federation.known(at: address) }
        // The search compares a page's address with all people, which is too slow for thousands of rows.
        if let person = federation.person(id: url) { return .person(AccountName(person.name)) }
        return address.suggestedName.flatMap(account(handle:)).flatMap { $0.remotePage == url ? .person($0.name) : nil }
    }

    private func account(handle: String) -> Account? {
        index.read { $0.federation.account(handle: AccountName(handle)) }
    }

    /// The handle by which a block holds until its person is found; nil if the row's address shows none.
    func handle(of row: ImportRow) -> AccountName? {
        guard let address = address(of: row) else { return row.address.contains("/") ? nil : AccountName(row.address) }
        if case .name(let handle) = address { return AccountName(handle) }
        return address.suggestedName.map { AccountName($0) }
    }

    /// The address to which somebody says that they have moved, if this site has no confirmation. `follow` refuses only confirmed moves.
    func unconfirmedSuccessor(of name: AccountName) -> String? {
        index.read { $0.moves.successor(of: name) == nil ? $0.federation.account(of: name)?.remote?.successor : nil }
    }

    /// A profile's address in its usual form, by which `OverruledImports` finds its rows.
    private func normalized(_ name: AccountName) -> AccountName {
        guard name.text.contains("/"), let address = address(of: ImportRow(.follow, name.text)) else { return name }
        switch address {
        case .name(let text), .url(let text): return AccountName(text)
        }
    }

    /// The handle of a known person whom the file names in another way.
    private func resolved(_ name: AccountName) -> AccountName {
        guard account(handle: name.plain.text) == nil,
            case .person(let known)? = knownPerson(ImportRow(.follow, name.plain.text))
        else { return name }
        return index.read { $0.federation.actors.handle(of: known) }
    }

    /// Removes the entries that have to wait from the export. The remaining people get their handles, and bookmarks the ids of their posts.
    /// - Parameter present: the account's data before the import.
    /// - Returns: these entries, and the identities of all entries that are about a person or post.
    func separate(_ export: inout AccountExport, _ present: AccountExport, of user: AccountName) -> (
        rows: [ImportRow], all: Set<[String]>
    ) {
        let canSearch = federation.setting?.state == .on && federation.hasFinder
        let blocked = Set(present.blocked.map { $0.text.lowercased() })
        let bookmarked = Set(present.bookmarks.map(\.id))
        var (rows, all, areBookmarksWaiting) = ([ImportRow](), Set<[String]>(), false)
        func waits(_ row: ImportRow) -> Bool {
            guard canSearch, Self.fits(row) else { return false }
            switch (known(row), row.kind) {
            // Later bookmarks wait, too, so that all keep their order.
            case (.post(let id)?, _): return areBookmarksWaiting && !bookmarked.contains(id.description)
            // The person must accept the follow first.
            case (.person(let name)?, .recommendation): return !index.read { $0.people.follows(user, name) }
            case (.person(let name)?, .follow): return unconfirmedSuccessor(of: name) != nil
            case (nil, .follow), (nil, .list):
                return !blocked.contains(row.subject) && address(of: row) != nil
            case (nil, _): return address(of: row) != nil
            default: return false
            }
        }
        export.mapNames(normalized)
        export.removeRows { row in
            let isNew = all.insert(row.identity).inserted
            guard waits(row) else { return false }
            if isNew { rows.append(row) }
            if row.kind == .bookmark { areBookmarksWaiting = true }
            return true
        }
        export.mapNames(resolved)
        for (position, post) in export.bookmarks.enumerated() {
            if case .post(let id)? = known(ImportRow(.bookmark, post.id)) {
                export.bookmarks[position].id = id.description
            }
        }
        return (rows, all)
    }

    /// Whether the row's tuple has room for a reason. The services refuse any entry that is larger.
    private static func fits(_ row: ImportRow) -> Bool {
        row.fields(of: "").encodedBytes <= RecordLimits.Size.small.rawValue * 3 / 4
    }
}
