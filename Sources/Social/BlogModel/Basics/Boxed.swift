/// Stores an optional value on the heap, so that it takes one word. Use it for large members that are usually nil, in values that lists copy often.
@propertyWrapper
package struct Boxed<Value: Equatable & Sendable>: Equatable, Sendable {
    private indirect enum Box: Equatable, Sendable { case value(Value) }

    private var box: Box?

    package init(wrappedValue: Value?) { box = wrappedValue.map(Box.value) }

    package var wrappedValue: Value? {
        get { if case .value(let value)? = box { value } else { nil } }
        set { box = newValue.map(Box.value) }
    }
}

extension Boxed: Hashable where Value: Hashable {
    package func hash(into hasher: inout Hasher) { hasher.combine(wrappedValue) }
}
