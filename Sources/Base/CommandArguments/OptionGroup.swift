/// Adds the parameters of another struct at this place.
@propertyWrapper
public struct OptionGroup<Value: ParsableArguments>: Sendable, GroupProperty {
    public var wrappedValue: Value
    let title: String?

    var arguments: any ParsableArguments { wrappedValue }

    public init() {
        wrappedValue = Value()
        title = nil
    }

    /// - Parameter title: the heading of the group's own section in the help.
    public init(title: String) {
        wrappedValue = Value()
        self.title = title
    }
}
