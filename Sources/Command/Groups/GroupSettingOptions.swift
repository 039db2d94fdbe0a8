import CommandArguments
import Microblog

/// The options of the commands that create or change a group.
struct GroupSettingOptions: ParsableArguments {
    enum Posters: String, CaseIterable, ExpressibleByArgument { case members, owners }

    @Option(help: ArgumentHelp("What the group is for.", valueName: "text"))
    var description: String?
    @Flag(help: "All members of the site can read and join it. A private group never becomes open.")
    var open = false
    @Flag(help: "Only people whom an owner adds can find and read it. This is the default for a new group.")
    var `private` = false
    @Option(help: ArgumentHelp("Who may post: members or owners.", valueName: "who"))
    var posters: Posters?

    var isEmpty: Bool { description == nil && !open && !`private` && posters == nil }

    func validate() throws {
        guard !(open && `private`) else { throw ValidationError("give --open or --private, not both") }
    }

    func applied(to old: GroupSettings) -> GroupSettings {
        GroupSettings(
            title: old.title, description: description ?? old.description, isOpen: open || old.isOpen && !`private`,
            onlyOwnersPost: posters.map { $0 == .owners } ?? old.onlyOwnersPost)
    }
}
