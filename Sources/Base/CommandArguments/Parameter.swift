/// Everything that the parser and the help know about an option, a flag or an argument, except its type.
struct Parameter: Sendable {
    enum Kind {
        case flag, flagWithInverse
        case option, unconditionalOption, listOption
        case argument, trailingArguments
    }

    let kind: Kind
    /// The names with their dashes. Arguments have none.
    private(set) var names: [String]
    let help: ArgumentHelp
    private(set) var valueName: String
    /// The title of the enclosing option group.
    private(set) var section: String?
    var isRequired = false
    var isRepeating = false
    /// The default value as the help shows it.
    var defaultText: String?
    /// The valid words, if they can be listed.
    var choices: [String] = []

    init(_ kind: Kind, _ specification: NameSpecification, _ help: ArgumentHelp) {
        self.kind = kind
        self.help = help
        names = specification.names
        valueName = help.valueName ?? names.last?.withoutLeadingDashes ?? ""
    }

    /// Fills in the names that the declaration omits. A property wrapper cannot see the name of its property.
    mutating func attach(toProperty property: Substring, section: String?) {
        self.section = section
        if valueName.isEmpty { valueName = property.kebabCased }
        if names.isEmpty, !isPositional { names = ["--" + property.kebabCased] }
    }

    var isFlag: Bool { kind == .flag || kind == .flagWithInverse }
    var isPositional: Bool { kind == .argument || kind == .trailingArguments }
    var isShown: Bool { help.visibility == .default }
    var inverseName: String? { kind == .flagWithInverse ? "--no-\(valueName)" : nil }
    var acceptedNames: [String] { names + (inverseName.map { [$0] } ?? []) }

    /// The parameter with a placeholder for its value, such as `--plan <file>`.
    /// - Parameter name: the text to show instead of the preferred name.
    func label(named name: String? = nil) -> String {
        if isPositional { return "<\(valueName)>" }
        if kind == .flagWithInverse { return acceptedNames.joined(separator: "/") }
        let name = name ?? names.last ?? ""
        return isFlag ? name : "\(name) <\(valueName)>"
    }

    /// The label, followed by an ellipsis if the parameter takes several values.
    var synopsis: String { label() + (isRepeating ? " ..." : "") }
}

extension Parameter {
    static let help = Parameter(.flag, [.customShort("h"), .customLong("help")], "Show help information.")
    static let version = Parameter(.flag, .customLong("version"), "Show the version.")
    static let hiddenHelp = Parameter(.flag, .customLong("help-hidden"), ArgumentHelp("", visibility: .hidden))
    static let helpDump = Parameter(.flag, .customLong("experimental-dump-help"), ArgumentHelp("", visibility: .hidden))
}
