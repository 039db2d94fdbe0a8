import RecordCoding
import TupleSpace

/// The first steps for the admin of a new site. Skipped steps are kept as `("first step", name)` in the settings.
package enum FirstStep: String, CaseIterable, Sendable {
    case name, rules, about, previews, look, access, announcement, security, mail, people, servers, backup

    static let layout = RecordLayout<ChoiceColumn>(
        "first step", in: BlogSpaces.settings, limits: .servers(.tiny, .onePer("step")), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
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
