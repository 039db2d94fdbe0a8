import ByteCoding

/// The spaces. Each tuple stores the number of its space. A space exists from its first write. If it has no tuples, another space may get its number.
struct SpaceTable: Sendable {
    private(set) var names: ContiguousArray<[UInt8]> = []
    /// The user who created each space: see `CallerCounts`. 0 if the space is older than this record.
    private(set) var owners: ContiguousArray<UInt64> = []
    /// The number of tuples in each space, including held ones.
    private(set) var sizes: ContiguousArray<UInt32> = []
    /// The number of spaces with tuples, in total and for each user.
    private(set) var used = 0
    private(set) var usedBy = CallerCounts()
    /// Each space's number plus one, by the hash of its name. If the hash is taken, the space is under the next free one.
    private var numbers = KeyTable()

    let rule: DiskRule
    /// The part of the rule for each space.
    private(set) var rules: ContiguousArray<SpaceRule> = []
    /// Whether `RecordRule` concerns each space.
    private(set) var hasRecords: ContiguousArray<Bool> = []

    init(rule: DiskRule = .standard) { self.rule = rule }

    var count: Int { names.count }

    /// - Parameter space: see `FileTuple.space`.
    func number(ofFileSpace space: Int) -> UInt16? {
        rule.spaces.indices.contains(space) ? rule.spaces[space].withUnsafeBytes(number(of:)) : nil
    }

    func number(of name: UnsafeRawBufferPointer) -> UInt16? {
        var hash = Self.hash(name)
        while true {
            let value = numbers[hash]
            if value == 0 { return nil }
            if names[Int(value) - 1].withUnsafeBytes({ $0.isSame(as: name) }) { return UInt16(value - 1) }
            hash &+= 1
        }
    }

    /// - Precondition: no space has that name.
    /// - Returns: nil if the table is full.
    mutating func add(_ name: UnsafeRawBufferPointer, owner: UInt64 = 0) -> UInt16? {
        guard names.count < Limits.spaces else { return nil }
        names.append([UInt8](name))
        owners.append(owner)
        sizes.append(0)
        rules.append(rule.part(for: name))
        hasRecords.append(RecordRule.concerns(name))
        note(names.count - 1)
        return UInt16(names.count - 1)
    }

    /// Gives the number of a space without tuples to a new space.
    mutating func replace(_ number: Int, with name: UnsafeRawBufferPointer, owner: UInt64) {
        forget(number)
        names[number] = [UInt8](name)
        owners[number] = owner
        rules[number] = rule.part(for: name)
        hasRecords[number] = RecordRule.concerns(name)
        note(number)
    }

    /// Changes the owner of a space, unless it has tuples.
    mutating func own(_ number: Int, by owner: UInt64) {
        if sizes[number] == 0 { owners[number] = owner }
    }

    /// Counts new tuples of a space.
    mutating func grow(_ number: Int, by count: UInt32 = 1) {
        sizes[number] += count
        guard sizes[number] == count, count > 0 else { return }
        used += 1
        usedBy.add(1, to: owners[number])
    }

    /// Counts the removal of a tuple from a space.
    mutating func shrink(_ number: Int) {
        sizes[number] -= 1
        guard sizes[number] == 0 else { return }
        used -= 1
        usedBy.remove(1, from: owners[number])
    }

    private mutating func note(_ number: Int) {
        var hash = names[number].withUnsafeBytes(Self.hash)
        while numbers[hash] != 0 { hash &+= 1 }
        numbers.set(hash, UInt64(number + 1))
    }

    private mutating func forget(_ number: Int) {
        var hash = names[number].withUnsafeBytes(Self.hash)
        while numbers[hash] != UInt64(number + 1) { hash &+= 1 }
        numbers.remove(hash)
        // Spaces under the following hashes may be there only because this one was taken. Insert them again.
        while true {
            hash &+= 1
            let value = numbers[hash]
            guard value != 0 else { return }
            numbers.remove(hash)
            note(Int(value - 1))
        }
    }

    private static func hash(_ name: UnsafeRawBufferPointer) -> UInt64 {
        var hash = FieldHash()
        hash.mix(name)
        return hash.value
    }
}
