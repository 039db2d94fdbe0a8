import Localization
import Microblog
import MicroblogHTTP
import WebPages

/// The fields of the forms that create and change a group.
struct GroupFields: Encodable, Sendable {
    let title: FormPage.Field
    let description: FormPage.Field
    let isOpen: Bool
    let onlyOwnersPost: Bool
    /// The built-in group has a fixed title, and is always open.
    let isBuiltIn: Bool
    let staysPrivate: Bool
    /// The problem above the form; nil if a field shows one.
    let otherProblem: String?

    /// - Parameters:
    ///   - group: nil for a new group.
    ///   - refused: the settings that the user has just sent in vain.
    init(_ group: BlogGroup?, refused: GroupSettings?, _ outcome: FormOutcome, _ say: Language) {
        let settings = refused ?? group?.settings ?? GroupSettings(title: "")
        isOpen = settings.isOpen
        onlyOwnersPost = settings.onlyOwnersPost
        isBuiltIn = group?.id == .everybody
        staysPrivate = group?.settings.isOpen == false
        let isReserved = outcome.problem == say(BlogError.reservedGroupTitle)
        let titleProblem = isReserved ? outcome.problem : refused?.titleProblem.map { say($0) }
        let descriptionProblem = refused?.descriptionProblem.map { say($0) }
        title = FormPage.Field(
            name: "title", label: say("Title of the group"), value: settings.title, isProse: true, error: titleProblem,
            isFocused: titleProblem != nil)
        description = FormPage.Field(
            name: "description", label: say("What it is for (optional)"), value: settings.description,
            isRequired: false, isProse: true, rows: 2, error: descriptionProblem,
            isFocused: titleProblem == nil && descriptionProblem != nil)
        otherProblem = titleProblem == nil && descriptionProblem == nil ? outcome.problem : nil
    }
}

extension GroupSettings {
    /// The settings after a form. Fields that the form lacks keep their values.
    func changed(by form: Parameters) -> GroupSettings {
        GroupSettings(
            title: form["title"] ?? title,
            description: form["description"].map(PostRules.plain(message:)) ?? description,
            isOpen: form["access"].map { $0 == "open" } ?? isOpen,
            onlyOwnersPost: form["posting"].map { $0 == "owners" } ?? onlyOwnersPost)
    }
}
