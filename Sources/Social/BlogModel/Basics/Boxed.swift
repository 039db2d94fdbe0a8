/// Stores an optional value on the heap, so that it takes one word. Use it for large members that are usually nil, in values that lists copy often.
@propertyWrapper
package struct Boxed<Value: Equatable & Sendable>: Equatable, Sendable {
    private var box: Shared<Value>?

    package init(wrappedValue: Value?) { box = wrappedValue.map(Shared.init) }

    package var wrappedValue: Value? {
        get { box?.value }
        set { box = newValue.map(Shared.init) }
    }
}

extension Boxed: Hashable where Value: Hashable {
    package func hash(into hasher: inout Hasher) { hasher.combine(wrappedValue) }
}

/// An immutable value on the heap. A copy costs one retain, and copies are equal without a look at the value.
final class Shared<Value: Equatable & Sendable>: Equatable, Sendable {
    let value: Value

    init(_ value: Value) { self.value = value }

    static func == (one: Shared, other: Shared) -> Bool { one === other || one.value == other.value }
}
