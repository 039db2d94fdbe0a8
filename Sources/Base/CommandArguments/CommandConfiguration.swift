/// The name, the help and the subcommands of a command.
public struct CommandConfiguration: Sendable {
    public let commandName: String?
    public let abstract: String
    public let discussion: String
    let usage: String?
    let suggestedFor: [String]
    let version: String?
    let shouldDisplay: Bool
    /// The first group has no name. It holds the subcommands that were declared outside of any group.
    let groups: [CommandGroup]
    let defaultSubcommand: (any ParsableCommand.Type)?

    /// All subcommands, including those in groups.
    public var subcommands: [any ParsableCommand.Type] { groups.flatMap(\.subcommands) }

    /// - Parameters:
    ///   - commandName: the word that users type. By default, a type such as `TakeAll` has the name `take-all`. A shell's
    ///     root has an empty name, because users type no program name at a prompt.
    ///   - abstract: one sentence, which the parent's help shows, too.
    ///   - usage: a handwritten synopsis for the help. With nil, it is derived from the arguments.
    ///   - discussion: the help's text after the abstract.
    ///   - version: the answer of every command to `--version`. The parser reads it only from the root command.
    ///   - shouldDisplay: whether the parent's help and completions list the command.
    ///   - subcommands: the help lists them under the heading "Subcommands".
    ///   - groupedSubcommands: the help lists them under the groups' names.
    ///   - defaultSubcommand: the subcommand that runs if the next word names no subcommand.
    ///   - suggestedFor: words that people try for this command. Any group that lacks such a word suggests this command.
    public init(
        commandName: String? = nil, abstract: String, usage: String? = nil, discussion: String = "",
        version: String? = nil, shouldDisplay: Bool = true, subcommands: [any ParsableCommand.Type] = [],
        groupedSubcommands: [CommandGroup] = [], defaultSubcommand: (any ParsableCommand.Type)? = nil,
        suggestedFor: [String] = []
    ) {
        self.commandName = commandName
        self.abstract = abstract
        self.usage = usage
        self.suggestedFor = suggestedFor
        self.discussion = discussion
        self.version = version
        self.shouldDisplay = shouldDisplay
        groups = [CommandGroup(name: "", subcommands: subcommands)] + groupedSubcommands
        self.defaultSubcommand = defaultSubcommand
    }
}

/// Subcommands that share a heading in the help.
public struct CommandGroup: Sendable {
    let name: String
    let subcommands: [any ParsableCommand.Type]

    public init(name: String, subcommands: [any ParsableCommand.Type]) {
        self.name = name
        self.subcommands = subcommands
    }
}
