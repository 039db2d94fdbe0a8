/// The words that could complete a command line. The shells' scripts ask for them with `program --complete WORD…`.
struct Completions {
    static let request = "--complete"

    private var offers: [(word: String, description: String)] = []

    /// A line for each word, with a tab before its description. If there are none, the shells offer file names.
    var text: String { offers.map { $0.word + "\t" + $0.description }.joined(separator: "\n") }

    /// - Parameter words: the words up to the cursor. The last one is unfinished, and may be empty.
    init(for words: ArraySlice<String>, root: CommandPath) {
        let unfinished = words.last ?? ""
        var finished = words.dropLast()
        let command = root.descend(along: &finished)
        if command.type == HelpCommand.self {
            offerSubcommands(of: root.descend(along: &finished))
        } else {
            if finished.isEmpty { offerSubcommands(of: command) }
            offerParameters(command.effective.parameters + command.standardFlags, after: finished, for: unfinished)
        }
        offers.removeAll { !$0.word.hasPrefix(unfinished) }
    }

    private mutating func offerSubcommands(of command: CommandPath) {
        offers += command.shownChildren.map { ($0.name, $0.configuration.abstract) }
    }

    private mutating func offerParameters(_ all: [Parameter], after finished: ArraySlice<String>, for word: String) {
        let scan = WordScan(finished, for: all)
        if scan.isTerminated || !word.hasPrefix("-") {
            offers += scan.nextReceiver?.choices.map { ($0, "") } ?? []
        } else if let option = OptionWord(word), option.value != nil {
            let choices = all.first { $0.names.contains(option.name) }?.choices ?? []
            offers += choices.map { ("\(option.name)=\($0)", "") }
        } else {
            for parameter in all where parameter.isShown {
                offers += parameter.acceptedNames.map { ($0, parameter.help.abstract) }
            }
        }
    }
}
