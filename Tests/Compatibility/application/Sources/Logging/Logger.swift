/// A mock with the module and type names of swift-log. Starling must not use these names in a way that clashes with an application's.
public struct Logger: Sendable {
    public init(label: String) {}
}
