/// A struct whose properties are read from a command line. They are marked with `Option`, `Flag`, `Argument` or
/// `OptionGroup`.
public protocol ParsableArguments: Sendable {
    /// Declares the parameters. Required ones have no value yet, so only the parser should call this.
    init()

    /// Checks the parsed values. Option groups are validated before the struct that includes them.
    func validate() throws
}

extension ParsableArguments {
    public func validate() throws {}

    /// Reads options and arguments. Subcommands and `--help` are not understood.
    /// - Throws: a `ValidationError`, or the error of `validate()`.
    public static func parse(_ words: [String]) throws -> Self {
        let arguments = Self()
        let form = Form(arguments)
        try form.fill(from: WordScan(words[...], for: form.parameters))
        return arguments
    }
}
