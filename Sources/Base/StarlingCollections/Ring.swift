/// The positions of the elements in a ring.
@usableFromInline struct RingHeader {
    /// A power of two, so that a mask wraps positions around.
    @usableFromInline let capacity: Int
    /// The slot of the first element.
    @usableFromInline var head = 0
    @usableFromInline var count = 0

    @inlinable init(capacity: Int) { self.capacity = capacity }
}

/// The memory of a deque: the header and the slots in one allocation.
@usableFromInline final class RingStorage<Element>: ManagedBuffer<RingHeader, Element> {
    @inlinable static func make(minimumCapacity: Int) -> RingStorage {
        var capacity = 4
        while capacity < minimumCapacity { capacity *= 2 }
        let buffer = create(minimumCapacity: capacity) { [capacity] _ in RingHeader(capacity: capacity) }
        return unsafeDowncast(buffer, to: RingStorage.self)
    }

    /// Valid as long as this object lives, because an object's memory never moves.
    @inlinable @inline(__always) var ring: Ring<Element> { withUnsafeMutablePointers { Ring(header: $0, slots: $1) } }

    @inlinable deinit { ring.dropFirst(ring.count) }
}

/// The operations on a deque's memory. They check nothing: `Deque` checks bounds, room and uniqueness.
///
/// Only the `count` slots from `head` on are initialized. They continue at slot 0 after the last slot.
@usableFromInline struct Ring<Element> {
    @usableFromInline let header: UnsafeMutablePointer<RingHeader>
    @usableFromInline let slots: UnsafeMutablePointer<Element>

    @inlinable init(header: UnsafeMutablePointer<RingHeader>, slots: UnsafeMutablePointer<Element>) {
        self.header = header
        self.slots = slots
    }

    @inlinable var capacity: Int { header.pointee.capacity }
    @inlinable var count: Int { header.pointee.count }
    @inlinable var isFull: Bool { count == capacity }

    @inlinable func slot(_ position: Int) -> Int { (header.pointee.head &+ position) & (capacity &- 1) }

    @inlinable func address(_ position: Int) -> UnsafeMutablePointer<Element> { slots + slot(position) }

    @inlinable @inline(__always) func append(_ element: consuming Element) {
        address(count).initialize(to: element)
        header.pointee.count &+= 1
    }

    @inlinable @inline(__always) func takeFirst() -> Element {
        let first = address(0)
        header.pointee.head = slot(1)
        header.pointee.count &-= 1
        return first.move()
    }

    @inlinable @inline(__always) func takeLast() -> Element {
        header.pointee.count &-= 1
        return address(count).move()
    }

    @inlinable func dropFirst(_ number: Int) {
        forEachRun(from: 0, count: number) { start, length, _ in start.deinitialize(count: length) }
        header.pointee.head = slot(number)
        header.pointee.count &-= number
    }

    @inlinable func dropLast(_ number: Int) {
        header.pointee.count &-= number
        forEachRun(from: count, count: number) { start, length, _ in start.deinitialize(count: length) }
    }

    /// Copies all elements to a new ring that is large enough.
    @inlinable func copy(to new: Ring) {
        forEachRun(from: 0, count: count) { (new.slots + $2).initialize(from: $0, count: $1) }
        new.header.pointee.count = count
    }

    /// Moves all elements to a new ring that is large enough, and leaves this one empty.
    @inlinable func move(to new: Ring) {
        forEachRun(from: 0, count: count) { (new.slots + $2).moveInitialize(from: $0, count: $1) }
        new.header.pointee.count = count
        header.pointee.count = 0
    }

    /// Splits a range of positions where it wraps around. `offset` is the number of elements in the run before.
    @inlinable @inline(__always) func forEachRun(
        from position: Int, count: Int,
        _ body: (_ start: UnsafeMutablePointer<Element>, _ length: Int, _ offset: Int) -> Void
    ) {
        let start = slot(position)
        let length = min(count, capacity &- start)
        body(slots + start, length, 0)
        if length < count { body(slots, count &- length, length) }
    }
}
