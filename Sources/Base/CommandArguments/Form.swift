/// `Option`, `Flag` and `Argument`.
protocol ParameterProperty {
    var field: any Field { get }
}

/// `OptionTable`, without its generic parameter.
protocol TableProperty {
    var fields: [any Field] { get }
}

/// `OptionGroup`, without its generic parameter.
protocol GroupProperty {
    var title: String? { get }
    var arguments: any ParsableArguments { get }
}

/// The parameters of one instance of a struct, including those of its option groups. Filling the form sets the
/// instance's properties.
struct Form {
    /// The parameters in the order of their declarations.
    private(set) var parameters: [Parameter] = []
    /// The field of each parameter, at the same index.
    private var fields: [any Field] = []
    /// Each option group comes before the struct that includes it.
    private var structs: [any ParsableArguments] = []

    init(_ arguments: any ParsableArguments) { collect(from: arguments, section: nil) }

    private mutating func collect(from arguments: any ParsableArguments, section: String?) {
        for child in Mirror(reflecting: arguments).children {
            // The compiler stores a property's wrapper under the property's name, with an underscore in front.
            guard let name = child.label, name.hasPrefix("_") else { continue }
            if let property = child.value as? any ParameterProperty {
                add(property.field, ofProperty: name.dropFirst(), section: section)
            } else if let table = child.value as? any TableProperty {
                for field in table.fields { add(field, ofProperty: name.dropFirst(), section: section) }
            } else if let group = child.value as? any GroupProperty {
                collect(from: group.arguments, section: group.title ?? section)
            }
        }
        structs.append(arguments)
    }

    private mutating func add(_ field: any Field, ofProperty name: Substring, section: String?) {
        var parameter = field.declaration
        parameter.attach(toProperty: name, section: section)
        parameters.append(parameter)
        fields.append(field)
    }

    /// Sets and validates the properties.
    /// - Parameters:
    ///   - scan: made for a list that begins with `parameters`.
    ///   - subcommands: the names to suggest for a word that no parameter takes.
    func fill(from scan: WordScan, subcommands: @autoclosure () -> [String] = []) throws {
        if let mistake = scan.firstMistake { throw mistake }
        for index in parameters.indices where !scan.uses[index].isEmpty {
            try fields[index].set(from: scan.uses[index], of: parameters[index])
        }
        for (parameter, uses) in zip(parameters, scan.uses) where parameter.isRequired && uses.isEmpty {
            throw ValidationError("Missing expected argument '\(parameter.synopsis)'", about: parameter)
        }
        // A command may have a better explanation for surplus words, such as a forgotten `--`. So it is asked first.
        for arguments in structs { try arguments.validate() }
        guard let first = scan.surplus.first else { return }
        let count = scan.surplus.count
        throw ValidationError(
            (count == 1 ? "Unexpected argument " : "\(count) unexpected arguments: ")
                + scan.surplus.map { "'\($0)'" }.joined(separator: ", ") + Advice.correct(first, to: subcommands()))
    }
}
