extension CommandPath {
    /// With more parameters, the usage line replaces the optional ones by a placeholder.
    private static let mostParametersInUsage = 12

    /// The command with all its parameters, on one line.
    var usageLine: String {
        if let usage = configuration.usage { return usage }
        var listed = parameters.filter(\.isShown)
        var parts = words
        if listed.count > Self.mostParametersInUsage {
            listed.removeAll { !$0.isPositional && !$0.isRequired }
            parts.append(listed.isEmpty ? "<options>" : "[<options>]")
        }
        for parameter in listed {
            if parameter.kind == .trailingArguments { parts.append("--") }
            parts.append(parameter.isRequired ? parameter.synopsis : "[\(parameter.synopsis)]")
        }
        if !configuration.subcommands.isEmpty { parts.append("<subcommand>") }
        return parts.joined(separator: " ")
    }
}
