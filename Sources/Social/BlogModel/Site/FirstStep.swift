/// The first steps for the admin of a new site. Skipped steps are kept as `("first step", name)` in the settings.
package enum FirstStep: String, CaseIterable, Sendable {
    case name, rules, about, previews, mail, group, link, event, look, access, announcement, security, people, servers,
        backup

    package static let layout = RecordLayout<ChoiceColumn>(
        "first step", in: BlogSpaces.settings, limits: .servers(.tiny, .onePer("step")), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}
