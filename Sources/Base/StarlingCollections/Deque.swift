/// A queue that appends, and removes at both ends, in constant time.
///
/// It is a value like an array: copies share their memory until one of them changes, and positions begin at 0.
/// A removed element is released at once. A new deque allocates nothing.
public struct Deque<Element> {
    @usableFromInline var storage: RingStorage<Element>?

    @inlinable public init() {}

    @inlinable public init(_ elements: some Sequence<Element>) { append(contentsOf: elements) }

    @inlinable @inline(__always) public mutating func append(_ element: consuming Element) {
        if !isKnownUniquelyReferenced(&storage) || ring.isFull { reserve(count + 1) }
        ring.append(element)
    }

    @inlinable public mutating func append(contentsOf elements: some Sequence<Element>) {
        if case let more = elements.underestimatedCount, more > 0 { reserve(count + more) }
        for element in elements { append(element) }
    }

    @inlinable public static func += (deque: inout Deque, elements: some Sequence<Element>) {
        deque.append(contentsOf: elements)
    }

    @inlinable public mutating func popFirst() -> Element? {
        guard !isEmpty else { return nil }
        makeUnique()
        return ring.takeFirst()
    }

    /// - Precondition: The deque is not empty.
    @discardableResult
    @inlinable public mutating func removeFirst() -> Element {
        precondition(!isEmpty, "There is no element to remove")
        makeUnique()
        return ring.takeFirst()
    }

    /// - Precondition: The deque is not empty.
    @discardableResult
    @inlinable public mutating func removeLast() -> Element {
        precondition(!isEmpty, "There is no element to remove")
        makeUnique()
        return ring.takeLast()
    }

    /// - Precondition: `number` is in `0...count`.
    @inlinable public mutating func removeFirst(_ number: Int) {
        precondition(number >= 0 && number <= count, "Cannot remove so many elements")
        guard number > 0 else { return }
        makeUnique()
        ring.dropFirst(number)
    }

    /// - Precondition: `number` is in `0...count`.
    @inlinable public mutating func removeLast(_ number: Int) {
        precondition(number >= 0 && number <= count, "Cannot remove so many elements")
        guard number > 0 else { return }
        makeUnique()
        ring.dropLast(number)
    }

    @inlinable public mutating func removeAll(keepingCapacity: Bool = false) {
        if keepingCapacity, isKnownUniquelyReferenced(&storage) { removeLast(count) } else { storage = nil }
    }

    @inlinable public mutating func removeAll(where isRemoved: (Element) -> Bool) {
        self = Deque(filter { !isRemoved($0) })
    }

    /// Requires storage. To change the ring, the storage must also be unique.
    @inlinable @inline(__always) var ring: Ring<Element> { storage.unsafelyUnwrapped.ring }

    @inlinable @inline(__always) mutating func makeUnique() {
        if !isKnownUniquelyReferenced(&storage) { reserve(count) }
    }

    /// Makes the storage unique, with room for this number of elements in all.
    @inlinable @inline(never) mutating func reserve(_ capacity: Int) {
        let isUnique = isKnownUniquelyReferenced(&storage)
        if isUnique, capacity <= ring.capacity { return }
        let new = RingStorage<Element>.make(minimumCapacity: capacity)
        if let old = storage {
            if isUnique { old.ring.move(to: new.ring) } else { old.ring.copy(to: new.ring) }
            withExtendedLifetime(old) {}
        }
        storage = new
    }
}

extension Deque: RandomAccessCollection {
    @inlinable public var startIndex: Int { 0 }
    @inlinable public var endIndex: Int { count }
    @inlinable @inline(__always) public var count: Int { storage == nil ? 0 : ring.count }
    @inlinable public var isEmpty: Bool { count == 0 }

    /// Changes an element in place, so appending to an array in a deque does not copy the array.
    @inlinable public subscript(position: Int) -> Element {
        @inline(__always) get {
            precondition(position >= 0 && position < count, "No element has this position")
            defer { withExtendedLifetime(storage) {} }
            return ring.address(position).pointee
        }
        @inline(__always) _modify {
            precondition(position >= 0 && position < count, "No element has this position")
            makeUnique()
            yield &ring.address(position).pointee
        }
    }
}

extension Deque: ExpressibleByArrayLiteral {
    @inlinable public init(arrayLiteral elements: Element...) { self.init(elements) }
}

// Every change first makes the storage unique, so storage that two deques share is only read.
extension Deque: @unchecked Sendable where Element: Sendable {}
