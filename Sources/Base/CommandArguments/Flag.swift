/// A parameter with a name and no value, such as `--json`.
@propertyWrapper
public struct Flag<Value: Sendable>: Sendable, ParameterProperty {
    public enum Inversion: Sendable {
        /// `--no-name` is the opposite of `--name`. If both are given, the later one counts.
        case prefixedNo
    }

    private var storage: Storage<Value>
    var field: any Field { storage }

    public var wrappedValue: Value {
        get { storage.value }
        set { storage.value = newValue }
    }

    public init(wrappedValue: Bool, name: NameSpecification = [], help: ArgumentHelp) where Value == Bool {
        storage = Storage(Parameter(.flag, name, help), default: wrappedValue) { _, _ in true }
    }

    /// The value is nil if neither name is given.
    public init(inversion: Inversion, help: ArgumentHelp) where Value == Bool? {
        storage = Storage(Parameter(.flagWithInverse, [], help), default: .some(nil)) { uses, parameter in
            uses.last?.name != parameter.inverseName
        }
    }
}
