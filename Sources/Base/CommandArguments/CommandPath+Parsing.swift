extension CommandPath {
    /// Parses the arguments of a program whose root is this command.
    /// - Throws: `EarlyExit`, `ValidationError`, or the error of a `validate()`.
    func command(for words: ArraySlice<String>) throws -> any ParsableCommand {
        if words.first == Completions.request {
            throw EarlyExit.text(Completions(for: words.dropFirst(), root: self).text)
        }
        if let shell = Self.shell(requestedBy: words) { throw EarlyExit.text(type.completionScript(for: shell)) }
        var words = words
        let named = descend(along: &words)
        let path = named.effective
        let command = path.type.init()
        let form = Form(command)
        let scan = WordScan(words, for: form.parameters + standardFlags + [.helpDump, .hiddenHelp])

        if let word = words.first, scan.surplus.first == word { try redirect(word, after: named) }
        // With further words, the user is asking about the default subcommand and not about its group.
        if scan.contains(.help) { throw EarlyExit.text(HelpText(of: words.count == 1 ? named : path).text) }
        if scan.contains(.hiddenHelp) { throw EarlyExit.text(HelpText(of: path, showsHidden: true).text) }
        if let version, scan.contains(.version) { throw EarlyExit.text(version) }
        if scan.contains(.helpDump) { throw EarlyExit.text(try HelpDump.json(of: named)) }

        do {
            try form.fill(from: scan, subcommands: named.shownChildren.map(\.name))
        } catch var mistake as ValidationError {
            mistake.command = path
            throw mistake
        }
        guard let help = command as? HelpCommand else { return command }
        var topic = help.subcommands[...]
        let described = descend(along: &topic)
        if let word = topic.first { try redirect(word, after: described) }
        throw EarlyExit.text(HelpText(of: described).text)
    }

    /// Throws if a word that the group lacks names commands elsewhere. Only the group's own descendants count by their names, because a
    /// command such as `remove` does something very different in another group.
    private func redirect(_ word: String, after group: CommandPath) throws(ValidationError) {
        guard !group.shownChildren.isEmpty else { return }
        let found = shownDescendants.filter {
            $0.configuration.suggestedFor.contains(word) || $0.name == word && $0.words.starts(with: group.words)
        }
        guard !found.isEmpty else { return }
        let lines = found.sorted { $0.words.count < $1.words.count }.map { $0.words.joined(separator: " ") }
        var mistake = ValidationError("Unexpected argument '\(word)'" + Advice.suggest(lines))
        mistake.command = group
        throw mistake
    }

    private var shownDescendants: [CommandPath] { shownChildren.flatMap { [$0] + $0.shownDescendants } }

    /// Release 0.2.0 also printed its scripts for `--generate-completion-script SHELL`, and people have that in their shells' files.
    private static func shell(requestedBy words: ArraySlice<String>) -> CompletionShell? {
        let parts = words.prefix(3).flatMap { $0.split(separator: "=") }
        guard parts.count == 2, parts[0] == "--generate-completion-script" else { return nil }
        return CompletionShell(rawValue: String(parts[1]))
    }
}
