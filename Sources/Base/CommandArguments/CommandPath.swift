/// A command and the words that lead to it from the root.
struct CommandPath: Sendable {
    let type: any ParsableCommand.Type
    let configuration: CommandConfiguration
    let name: String
    /// The names from the root to the parent.
    let ancestors: [String]
    /// The version of the root.
    let version: String?

    init(root: any ParsableCommand.Type) { self.init(root, ancestors: [], version: root.configuration.version) }

    private init(_ type: any ParsableCommand.Type, ancestors: [String], version: String?) {
        self.type = type
        self.ancestors = ancestors
        self.version = version
        configuration = type.configuration
        name = configuration.commandName ?? String(describing: type).kebabCased
    }

    /// The words that the user types for this command.
    var words: [String] { (ancestors + [name]).filter { !$0.isEmpty } }

    /// The parameters that the command declares.
    var parameters: [Parameter] { Form(type.init()).parameters }

    /// The flags that the help lists for every command.
    var standardFlags: [Parameter] { (version == nil ? [] : [.version]) + [.help] }

    func appending(_ subcommand: any ParsableCommand.Type) -> CommandPath {
        CommandPath(subcommand, ancestors: ancestors + [name], version: version)
    }

    /// The subcommands, including hidden ones. A root with subcommands also has `help`.
    var children: [CommandPath] {
        var types = configuration.subcommands
        if ancestors.isEmpty, !types.isEmpty { types.append(HelpCommand.self) }
        return types.map(appending)
    }

    var shownChildren: [CommandPath] { children.filter(\.configuration.shouldDisplay) }

    /// The command that runs if the words end here: the default subcommand, or else this one.
    var effective: CommandPath { configuration.defaultSubcommand.map(appending) ?? self }

    /// Removes the leading words that name subcommands, and returns the last of those.
    func descend(along words: inout ArraySlice<String>) -> CommandPath {
        guard let word = words.first, let child = children.first(where: { $0.name == word }) else { return self }
        words.removeFirst()
        return child.descend(along: &words)
    }

    /// Searches this command and its descendants for a type.
    func path(to wanted: any ParsableCommand.Type) -> CommandPath? {
        guard type != wanted else { return self }
        for child in children {
            if let path = child.path(to: wanted) { return path }
        }
        return nil
    }
}

/// `program help WORD…`. The parser answers it, so it never runs.
struct HelpCommand: ParsableCommand {
    static let configuration = CommandConfiguration(commandName: "help", abstract: "Show subcommand help information.")

    @Argument(help: "The subcommand to describe.")
    var subcommands: [String] = []
}
