/// Sorts the words of a command line by the parameters that they belong to.
///
/// The scan continues after a mistake, because a request for help counts wherever it is.
struct WordScan {
    /// The uses of each parameter, at the parameter's index.
    private(set) var uses: [[Use]]
    /// The words that no parameter takes.
    private(set) var surplus: [String] = []
    private(set) var firstMistake: ValidationError?
    /// Whether the words contain `--`, after which nothing is an option.
    private(set) var isTerminated = false

    private let parameters: [Parameter]
    /// The option that takes the next value. It is satisfied once it has one, which only a list option outlasts.
    private var open: (index: Int, name: String, isSatisfied: Bool)?
    /// The indices of the arguments that can still take a word.
    private var vacantArguments: ArraySlice<Int>
    /// The parameter that would get a further word that is no option.
    private(set) var nextReceiver: Parameter?

    init(_ words: ArraySlice<String>, for parameters: [Parameter]) {
        self.parameters = parameters
        uses = Array(repeating: [], count: parameters.count)
        vacantArguments = parameters.indices.filter { parameters[$0].kind == .argument }[...]
        for word in words { read(word) }
        nextReceiver = (open?.index ?? vacantArguments.first).map { parameters[$0] }
        closeOption()
    }

    /// Whether the words name this flag.
    func contains(_ flag: Parameter) -> Bool {
        parameters.lastIndex { $0.names == flag.names }.map { !uses[$0].isEmpty } ?? false
    }

    private mutating func read(_ word: String) {
        if isTerminated { return addValue(word) }
        if word == "--" {
            closeOption()
            isTerminated = true
            if let trailing = parameters.firstIndex(where: { $0.kind == .trailingArguments }) {
                vacantArguments = [trailing]
            }
            return
        }
        let takesAnyWord = open.map { parameters[$0.index].kind == .unconditionalOption } ?? false
        guard !takesAnyWord, let option = OptionWord(word) else { return addValue(word) }
        closeOption()
        add(option)
    }

    private mutating func addValue(_ word: String) {
        if let (index, name, _) = open {
            uses[index].append(Use(name: name, word: word))
            open = parameters[index].kind == .listOption ? (index, name, true) : nil
        } else if let index = vacantArguments.first {
            uses[index].append(Use(word: word))
            if !parameters[index].isRepeating { vacantArguments.removeFirst() }
        } else {
            surplus.append(word)
        }
    }

    private mutating func add(_ option: OptionWord) {
        // People also type `-help`, or join `-h` to other letters.
        let name = option.name.hasPrefix("-h") ? "-h" : option.name
        guard let index = parameters.firstIndex(where: { $0.acceptedNames.contains(name) }) else {
            let known = parameters.filter(\.isShown).flatMap(\.acceptedNames)
            return report("Unknown option '\(option.name)'" + Advice.correct(option.name, to: known))
        }
        guard parameters[index].isFlag else {
            open = (index, name, false)
            if let value = option.value { addValue(value) }
            return
        }
        uses[index].append(Use(name: name))
        if let value = option.value {
            report("The option '\(name)' does not take any value, but '\(value)' was specified.")
        }
    }

    private mutating func closeOption() {
        if let (index, name, isSatisfied) = open, !isSatisfied {
            let parameter = parameters[index]
            report("Missing value for '\(parameter.label(named: name))'", about: parameter)
        }
        open = nil
    }

    private mutating func report(_ message: @autoclosure () -> String, about parameter: Parameter? = nil) {
        if firstMistake == nil { firstMistake = ValidationError(message(), about: parameter) }
    }
}

/// A word of the form `--name`, `-n`, `--name=value` or `-n=value`.
struct OptionWord {
    /// The name with its dashes.
    let name: String
    /// The text after the first equals sign, which may be empty.
    let value: String?

    /// Returns nil for any other word, including a lone dash and negative numbers.
    init?(_ word: String) {
        // As a `Character`, an equals sign would merge with a combining mark at the beginning of the value.
        let scalars = word.unicodeScalars
        guard scalars.first == "-", let second = scalars.dropFirst().first, !("0"..."9").contains(second) else {
            return nil
        }
        let equals = scalars.firstIndex(of: "=")
        name = String(scalars[..<(equals ?? scalars.endIndex)])
        value = equals.map { String(scalars[$0...].dropFirst()) }
    }
}
