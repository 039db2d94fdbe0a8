import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import RecordCoding
import TupleSpace

extension SiteService {
    package var current: Site { index.read { $0.settings.site } }

    /// When an admin last changed the site's description; nil: never.
    package var siteChanged: WallTime? {
        index.read { $0.settings.description.id }.map { clock.time(of: $0) }
    }

    /// The admins' privacy text in Markdown, and when they wrote it; nil if the site has the standard text.
    package var privacy: (text: String, changed: WallTime)? {
        let latest = index.read { $0.settings.privacy }
        guard let text = latest.value, let id = latest.id else { return nil }
        return (text, clock.time(of: id))
    }

    /// Changes the site's description at every server.
    /// - Parameter privacy: nil leaves the privacy text as it is; an empty text brings the standard one back.
    package func setSite(_ site: Site, privacy: String? = nil, by user: SignedInUser) async throws {
        try await change(to: site, privacy, by: .user(user))
    }

    package func setSite(_ site: Site, privacy: String? = nil, byOperator name: AccountName) async throws {
        try await change(to: site, privacy, by: .operator(name))
    }

    private func change(to site: Site, _ privacy: String?, by admin: Administrator) async throws {
        var site = site.plain()
        let privacy = privacy.map { PostRules.plain(message: $0) }
        try site.check(privacy: privacy ?? "")
        let former = try await readSite()
        site.isAboutMarkdown = former.isAboutMarkdown || site.about != former.about
        site.areRulesMarkdown = former.areRulesMarkdown || site.rules != former.rules
        var steps: [Transaction.Step] = [
            .takeIfAny(space: BlogSpaces.settings, .init(Site.template)),
            .write(site.fields, to: BlogSpaces.settings), .auditEntry("describe the site", admin.name, site.name),
        ]
        if site.fields == former.fields, try await readPrivacy() == privacy ?? "" { steps = [] }
        if let privacy, try await readPrivacy() != privacy {
            steps.append(.takeIfAny(space: BlogSpaces.settings, .init(Site.privacyLayout.template())))
            if !privacy.isEmpty {
                steps.append(.write(Site.privacyFields(text: .string(privacy)), to: BlogSpaces.settings))
            }
        }
        try await database.commit(steps, byAdmin: admin)
    }

    /// Reads the site's description from the cluster, for programs without an index.
    package func readSite() async throws -> Site { try await read(Site.template).flatMap { Site($0) } ?? Site() }

    package func readPrivacy() async throws -> String {
        try await read(Site.privacyLayout.template()).flatMap { Site.privacyLayout.row($0) }?[.text].text ?? ""
    }

    func read(_ setting: Template) async throws -> [Value]? {
        try await server.read(setting, from: BlogSpaces.settings, timeout: .none, consistency: .linearizable).tuple?
            .tuple.fields
    }
}

extension SiteService {
    /// Makes each server build its index anew from the tuples. The former index serves meanwhile.
    package func rebuildIndex() async throws {
        let layout = RebuildRequest.layout
        try await database.submit(
            BlogTransaction([
                .takeIfAny(space: layout.space, .init(layout.template())), .write(layout.fields(), to: layout.space),
            ]))
    }
}

extension SiteService {
    package func skippedSteps() async throws -> [FirstStep] {
        let template = FirstStep.layout.template(last: .string)
        return try await server.readAll(
            template, from: BlogSpaces.settings, page: Page(limit: 100), consistency: .local
        ).tuples
            .compactMap { FirstStep.layout.row($0)?[.choice].text.flatMap(FirstStep.init) }
    }

    package func skip(_ step: FirstStep, by user: SignedInUser) async throws {
        let fields = FirstStep.layout.fields(choice: .string(step.rawValue))
        try await database.commit(
            BlogTransaction(
                for: user, atLeast: .admin,
                [
                    .takeIfAny(space: BlogSpaces.settings, .init(exactly: fields)),
                    .write(fields, to: BlogSpaces.settings),
                ]))
    }
}

extension SiteService {
    private static let accent = SiteLook.accentLayout.template()

    package var look: SiteLook { index.read { $0.media.siteLook(with: $0.settings.theme.value) } }

    /// - Parameter colour: nil for Starling's own colours.
    package func setAccent(_ colour: Colour?, by admin: Administrator) async throws {
        var steps: [Transaction.Step] = [.takeIfAny(space: BlogSpaces.settings, .init(Self.accent))]
        if let colour {
            steps.append(.write(SiteLook.accentFields(colour: .int(Int64(colour.number))), to: BlogSpaces.settings))
        }
        try await database.commit(steps + [.auditEntry("site look", admin.name, "", "accent")], byAdmin: admin)
    }

    /// Reads the accent colour from the cluster, for programs without an index.
    package func readAccent() async throws -> Colour? {
        try await read(Self.accent).flatMap { SiteLook.accentLayout.row($0) }?[.colour].int.map { Colour($0) }
    }

    package func remove(_ kind: SitePicture.Kind, by admin: Administrator) async throws {
        try await database.commit(
            [kind.removal, .auditEntry("site look", admin.name, "", kind.rawValue)], byAdmin: admin)
    }
}
