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
        throw EarlyExit.text(HelpText(of: descend(along: &topic)).text)
    }

    /// Release 0.2.0 also printed its scripts for `--generate-completion-script SHELL`, and people have that in their shells' files.
    private static func shell(requestedBy words: ArraySlice<String>) -> CompletionShell? {
        let parts = words.prefix(3).flatMap { $0.split(separator: "=") }
        guard parts.count == 2, parts[0] == "--generate-completion-script" else { return nil }
        return CompletionShell(rawValue: String(parts[1]))
    }
}
