/// The answer to `--help`.
struct HelpText {
    private let command: CommandPath
    private let page: Page
    private let showsHidden: Bool

    /// - Parameter columns: the width of the text, or nil for that of the terminal.
    init(of command: CommandPath, columns: Int? = nil, showsHidden: Bool = false) {
        self.showsHidden = showsHidden
        self.command = command
        page = Page(columns: columns ?? Page.terminalColumns())
    }

    var text: String {
        let configuration = command.configuration
        let discussion = configuration.discussion.isEmpty ? "" : "\n\n" + configuration.discussion
        let blocks =
            [page.paragraphs("OVERVIEW: " + configuration.abstract + discussion), "USAGE: " + command.usageLine]
            + parameterTables + configuration.groups.compactMap(table)
        let body = blocks.joined(separator: "\n\n") + "\n"
        guard !configuration.subcommands.isEmpty else { return body }
        var words = command.ancestors + [command.name]
        words.insert("help", at: 1)
        return body + "\n  See '\(words.filter { !$0.isEmpty }.joined(separator: " ")) <subcommand>' for detailed help."
    }

    /// The arguments come first, then the option groups with titles, and then the other options.
    private var parameterTables: [String] {
        let shown = command.parameters.filter { $0.isShown || showsHidden } + command.standardFlags
        let untitled = shown.filter { $0.section == nil }
        var sections = [("Arguments", untitled.filter(\.isPositional))]
        for case let title? in shown.map(\.section) where !sections.contains(where: { $0.0 == title }) {
            sections.append((title, shown.filter { $0.section == title }))
        }
        sections.append(("Options", untitled.filter { !$0.isPositional }))
        return sections.compactMap { title, parameters in table(title, parameters.map(row)) }
    }

    private func row(for parameter: Parameter) -> String {
        let notes = [
            parameter.choices.isEmpty ? nil : "values: " + parameter.choices.joined(separator: ", "),
            parameter.defaultText.map { "default: " + $0 },
        ].compactMap(\.self)
        return page.row(
            parameter.label(named: parameter.names.joined(separator: ", ")),
            parameter.help.abstract + (notes.isEmpty ? "" : " (\(notes.joined(separator: "; ")))"))
    }

    private func table(of group: CommandGroup) -> String? {
        let rows = group.subcommands.map(command.appending).filter(\.configuration.shouldDisplay).map { child in
            let mark = child.type == command.configuration.defaultSubcommand ? " (default)" : ""
            return page.row(child.name + mark, child.configuration.abstract)
        }
        return table(group.name.isEmpty ? "Subcommands" : group.name + " subcommands", rows)
    }

    private func table(_ title: String, _ rows: [String]) -> String? {
        rows.isEmpty ? nil : ([title.uppercased() + ":"] + rows).joined(separator: "\n")
    }
}
