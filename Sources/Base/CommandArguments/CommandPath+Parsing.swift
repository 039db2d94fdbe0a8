extension CommandPath {
    /// Parses the arguments of a program whose root is this command.
    /// - Throws: `EarlyExit`, `ValidationError`, or the error of a `validate()`.
    func command(for words: ArraySlice<String>) throws -> any ParsableCommand {
        if words.first == Completions.request {
            throw EarlyExit.text(Completions(for: words.dropFirst(), root: self).text)
        }
        var words = words
        let named = descend(along: &words)
        let path = named.effective
        let command = path.type.init()
        let form = Form(command)
        let scan = WordScan(words, for: form.parameters + standardFlags + [.helpDump])

        // With further words, the user is asking about the default subcommand and not about its group.
        if scan.contains(.help) { throw EarlyExit.text(HelpText(of: words.count == 1 ? named : path).text) }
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
}
