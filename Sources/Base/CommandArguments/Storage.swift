import Synchronization

/// One occurrence of a parameter on the command line.
struct Use: Sendable {
    /// The name as it was typed, or nil for an argument.
    var name: String?
    /// The value. It is empty for a flag.
    var word = ""
}

/// A property that the parser can set without knowing its type.
protocol Field: Sendable {
    var declaration: Parameter { get }

    /// - Parameters:
    ///   - uses: at least one.
    ///   - parameter: the declaration, completed with the property's name.
    func set(from uses: [Use], of parameter: Parameter) throws(ValidationError)
}

/// The value of a property wrapper.
struct Storage<Value: Sendable>: Field {
    typealias Conversion = @Sendable ([Use], Parameter) throws(ValidationError) -> Value

    /// Reflection gives the parser only a copy of each property, so the parsed value has to be behind a reference. The rest is there, too:
    /// the compiler writes code that copies each field of each command, and that takes long to build.
    private final class Cell: Sendable {
        let declaration: Parameter
        let convert: Conversion
        let value: Mutex<Value?>

        init(_ declaration: Parameter, _ convert: @escaping Conversion, _ value: Value?) {
            self.declaration = declaration
            self.convert = convert
            self.value = Mutex(value)
        }
    }

    private var cell: Cell

    /// - Parameter initial: nil makes the parameter required.
    init(_ declaration: Parameter, default initial: Value?, convert: @escaping Conversion) {
        var declaration = declaration
        declaration.isRequired = initial == nil
        cell = Cell(declaration, convert, initial)
    }

    private(set) var declaration: Parameter {
        get { cell.declaration }
        set { cell = Cell(newValue, cell.convert, cell.value.withLock { $0 }) }
    }

    var value: Value {
        get {
            if let value = cell.value.withLock({ $0 }) { return value }
            preconditionFailure("a required parameter was read from a struct that was not parsed")
        }
        // Copies of the command share the old cell, and must keep their value.
        set { cell = Cell(cell.declaration, cell.convert, newValue) }
    }

    func set(from uses: [Use], of parameter: Parameter) throws(ValidationError) {
        let value = try cell.convert(uses, parameter)
        cell.value.withLock { $0 = value }
    }
}

extension Storage {
    init(one declaration: Parameter, default initial: Value?) where Value: ExpressibleByArgument {
        self.init(declaration, default: initial) { uses, parameter throws(ValidationError) in
            try Value.values(of: uses, parameter)[uses.count - 1]
        }
        describe(initial.map { [$0] } ?? [])
    }

    init<Wrapped: ExpressibleByArgument>(optional declaration: Parameter) where Value == Wrapped? {
        self.init(declaration, default: .some(nil)) { uses, parameter throws(ValidationError) in
            try Wrapped.values(of: uses, parameter).last
        }
        describe([Wrapped]())
    }

    init<Element: ExpressibleByArgument>(many declaration: Parameter, default initial: Value?)
    where Value == [Element] {
        self.init(declaration, default: initial) { uses, parameter throws(ValidationError) in
            try Element.values(of: uses, parameter)
        }
        self.declaration.isRepeating = true
        describe(initial ?? [])
    }

    /// Adds the choices and the default to the declaration.
    private mutating func describe<Element: ExpressibleByArgument>(_ defaults: [Element]) {
        declaration.choices = Element.allValueStrings
        let text = defaults.map(\.defaultValueDescription).joined(separator: ", ")
        declaration.defaultText = text.isEmpty ? nil : text
    }
}

extension ExpressibleByArgument {
    /// Converts every use, so that an invalid value is reported even if a later one overrides it.
    fileprivate static func values(of uses: [Use], _ parameter: Parameter) throws(ValidationError) -> [Self] {
        try uses.map { use throws(ValidationError) in
            if let value = Self(argument: use.word) { return value }
            let problem = "The value '\(use.word)' is invalid for '\(parameter.label(named: use.name))'"
            throw ValidationError(problem + Advice.choose(from: parameter.choices), about: parameter)
        }
    }
}
