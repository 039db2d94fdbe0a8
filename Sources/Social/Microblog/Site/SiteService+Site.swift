import TupleSpace

extension SiteService {
    package var current: Site { index.read { $0.settings.site.site } }

    /// When an admin last changed the site's description, in milliseconds since 1970; nil: never.
    package var siteChanged: UInt64? {
        let id = index.read { $0.settings.site.id }
        return id == 0 ? nil : clock.time(of: TupleID(id))
    }

    /// Changes the site's description at every server.
    package func setSite(_ site: Site, by user: SignedInUser) async throws {
        if site.postLength != current.postLength { try database.requireRichPosts() }
        try await database.commit(BlogTransaction(for: user, atLeast: .admin, try Self.change(to: site, by: user.name)))
    }

    package func setSite(_ site: Site, byOperator name: AccountName) async throws {
        try await database.submit(BlogTransaction(try Self.change(to: site, by: name)))
    }

    private static func change(to site: Site, by name: AccountName) throws(BlogError) -> [Transaction.Step] {
        let site = site.plain()
        try site.check()
        return [
            .takeIfAny(space: BlogSpaces.settings, .init(Site.template)),
            .write(site.fields, to: BlogSpaces.settings), .auditEntry("describe the site", name, site.name),
        ]
    }

    /// Reads the site's description from the cluster, for programs without an index.
    package func readSite() async throws -> Site {
        let found = try await server.read(
            Site.template, from: BlogSpaces.settings, timeout: .none, consistency: .linearizable)
        return found.tuple.flatMap { Site($0.tuple.fields) } ?? Site()
    }
}
