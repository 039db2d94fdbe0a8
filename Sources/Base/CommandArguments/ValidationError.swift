/// A mistake in a command line.
public struct ValidationError: Error, CustomStringConvertible {
    public let description: String
    private let parameter: Parameter?
    /// The command whose words were wrong. It is nil if a running command threw the error.
    var command: CommandPath?

    public init(_ message: String) { self.init(message, about: nil) }

    init(_ message: String, about parameter: Parameter?) {
        description = message
        self.parameter = parameter
    }

    /// The message, followed by the help of the parameter and the usage of the command.
    func text(for command: CommandPath) -> String {
        let help = parameter.map { "Help:  \($0.label(named: $0.names.first))  \($0.help.abstract)\n" } ?? ""
        return """
            \(description)
            \(help)Usage: \(command.usageLine)
              See '\((command.words + ["--help"]).joined(separator: " "))' for more information.
            """
    }
}
