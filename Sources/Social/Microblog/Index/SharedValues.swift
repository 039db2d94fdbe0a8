import TupleSpace

/// Values that many posts have in common, each stored once under a number.
struct SharedValues<Value: Hashable & Sendable>: Sendable {
    private struct Entry: Sendable {
        /// Nil for a free number.
        @Boxed var value: Value?
        /// How often the value was added.
        var uses = 0
    }

    private var entries: ContiguousArray<Entry> = []
    private var free: ContiguousArray<Int32> = []
    private var numbers: [Value: Int32] = [:]

    /// Call `remove` when the value is no longer needed.
    /// - Parameter isCommon: whether other posts are likely to have the same value.
    mutating func add(_ value: Value, isCommon: Bool = true) -> Int32 {
        if isCommon, let known = numbers[value] {
            entries[Int(known)].uses += 1
            return known
        }
        let number = free.popLast() ?? Int32(entries.count)
        let entry = Entry(value: value, uses: 1)
        if Int(number) < entries.count { entries[Int(number)] = entry } else { entries.append(entry) }
        if isCommon { numbers[value] = number }
        return number
    }

    /// Adds a value once more.
    mutating func use(_ number: Int32) { entries[Int(number)].uses += 1 }

    subscript(number: Int32) -> Value? { entries[Int(number)].value }

    mutating func remove(_ number: Int32) {
        entries[Int(number)].uses -= 1
        guard entries[Int(number)].uses == 0, let value = self[number] else { return }
        if numbers[value] == number { numbers[value] = nil }
        entries[Int(number)] = Entry()
        free.append(number)
    }
}

extension PostDetails {
    /// Whether many posts have the same details. Only ASCII counts, because Swift takes some different texts for equal.
    var areCommon: Bool {
        images.allSatisfy { $0 == .placeholder } && poll == nil && warning.isEmpty
            && [language, application].allSatisfy { $0?.utf8.allSatisfy { $0 < 0x80 } ?? true }
    }
}

extension PostDetails {
    /// The details without the addresses and descriptions of pictures. The index does not need them for remote posts,
    /// of which there are many.
    var outline: PostDetails {
        var outline = self
        outline.images = images.isEmpty ? [] : [.placeholder]
        outline.remote = nil
        return outline
    }
}

extension AttachedPicture {
    /// Stands for all pictures of a remote post.
    fileprivate static let placeholder = AttachedPicture(id: TupleID(0), description: "", width: 0, height: 0)
}
