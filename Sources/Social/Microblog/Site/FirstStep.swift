import TupleSpace

/// The first steps for the admin of a new site. Skipped steps are kept as `("first step", name)` in the settings.
package enum FirstStep: String, CaseIterable, Sendable {
    case name, rules, about, previews, look, access, announcement, security, mail, people, servers, backup

    fileprivate static let kind = Value.string("first step")
}

extension SiteService {
    package func skippedSteps() async throws -> [FirstStep] {
        let template = Template([.literal(FirstStep.kind), .type(.string)])
        return try await server.readAll(
            template, from: BlogSpaces.settings, page: Page(limit: 100), consistency: .local
        ).tuples
            .compactMap { $0.tuple.fields.last?.text.flatMap(FirstStep.init) }
    }

    package func skip(_ step: FirstStep, by user: SignedInUser) async throws {
        let fields = [FirstStep.kind, .string(step.rawValue)]
        try await database.commit(
            BlogTransaction(
                for: user, atLeast: .admin,
                [
                    .takeIfAny(space: BlogSpaces.settings, .init(exactly: fields)),
                    .write(fields, to: BlogSpaces.settings),
                ]))
    }
}
