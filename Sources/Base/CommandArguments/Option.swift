/// A parameter with a name and a value: `--limit 10` or `--limit=10`.
///
/// It is required unless the property is optional or has a default. If it is repeated, an array collects the values,
/// and any other type keeps the last one.
@propertyWrapper
public struct Option<Value: Sendable>: Sendable, ParameterProperty {
    public enum Parsing: Sendable {
        /// The value is the next word, unless that looks like an option.
        case next
        /// The value is the next word, even if it begins with a dash.
        case unconditional
        /// The values are all words before the next option.
        case upToNextOption

        fileprivate var kind: Parameter.Kind {
            switch self {
            case .next: .option
            case .unconditional: .unconditionalOption
            case .upToNextOption: .listOption
            }
        }
    }

    private var storage: Storage<Value>
    var field: any Field { storage }

    public var wrappedValue: Value {
        get { storage.value }
        set { storage.value = newValue }
    }

    public init(name: NameSpecification = [], help: ArgumentHelp) where Value: ExpressibleByArgument {
        storage = Storage(one: Parameter(.option, name, help), default: nil)
    }

    public init(wrappedValue: Value, name: NameSpecification = [], help: ArgumentHelp)
    where Value: ExpressibleByArgument {
        storage = Storage(one: Parameter(.option, name, help), default: wrappedValue)
    }

    public init<Wrapped: ExpressibleByArgument>(
        name: NameSpecification = [], parsing: Parsing = .next, help: ArgumentHelp
    ) where Value == Wrapped? {
        storage = Storage(optional: Parameter(parsing.kind, name, help))
    }

    public init<Element: ExpressibleByArgument>(
        name: NameSpecification = [], parsing: Parsing = .next, help: ArgumentHelp
    ) where Value == [Element] {
        storage = Storage(many: Parameter(parsing.kind, name, help), default: nil)
    }

    /// Values on the command line replace the default. They are not appended to it.
    public init<Element: ExpressibleByArgument>(wrappedValue: Value, name: NameSpecification = [], help: ArgumentHelp)
    where Value == [Element] {
        storage = Storage(many: Parameter(.option, name, help), default: wrappedValue)
    }
}
