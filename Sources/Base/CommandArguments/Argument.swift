/// A parameter without a name. Arguments receive their words in the order of their declarations.
///
/// It is required unless the property is optional or has a default.
@propertyWrapper
public struct Argument<Value: Sendable>: Sendable, ParameterProperty {
    public enum Parsing: Sendable {
        /// The array gets the words that earlier arguments leave.
        case remaining
        /// The array gets exactly the words after `--`.
        case postTerminator
    }

    private var storage: Storage<Value>
    var field: any Field { storage }

    public var wrappedValue: Value {
        get { storage.value }
        set { storage.value = newValue }
    }

    public init(help: ArgumentHelp) where Value: ExpressibleByArgument {
        storage = Storage(one: Parameter(.argument, [], help), default: nil)
    }

    public init<Wrapped: ExpressibleByArgument>(help: ArgumentHelp) where Value == Wrapped? {
        storage = Storage(optional: Parameter(.argument, [], help))
    }

    public init<Element: ExpressibleByArgument>(help: ArgumentHelp) where Value == [Element] {
        storage = Storage(many: Parameter(.argument, [], help), default: nil)
    }

    public init<Element: ExpressibleByArgument>(wrappedValue: Value, parsing: Parsing = .remaining, help: ArgumentHelp)
    where Value == [Element] {
        let kind: Parameter.Kind = parsing == .remaining ? .argument : .trailingArguments
        storage = Storage(many: Parameter(kind, [], help), default: wrappedValue)
    }
}
