/// The names of people by their numbers in `BlogIndex.State.people`.
///
/// The index file has a name only while one of its rows needs the number. So the name of a deleted account leaves the file with its last post.
struct PersonNames {
    private var names: ContiguousArray<AccountName> = []
    /// Numbers that had no name in the file.
    private var free: [Int32] = []
    private let stored = StoredValues<AccountName>()
    /// For each number, the rows of the file that need it.
    private let uses = StoredIDTable<Int>()

    subscript(number: Int32) -> AccountName { names[Int(number)] }

    /// Gives a name a number that is free, or else the next one.
    mutating func add(_ name: AccountName) -> Int32 {
        guard let number = free.popLast() else {
            names.append(name)
            return Int32(names.count - 1)
        }
        names[Int(number)] = name
        return number
    }

    /// Notes that a stored row begins to name a person, or no longer does.
    func use(_ number: Int32, isPresent: Bool) { use(number, times: isPresent ? 1 : -1) }

    func use(_ number: Int32, times: Int) {
        guard times != 0 else { return }
        let count = uses.add(times, to: UInt64(number))
        if count == 0 || count == times { stored[UInt64(number)] = count == 0 ? nil : self[number] }
    }

    /// Reads the names from the file.
    /// - Returns: the name for each number; nil for free ones.
    mutating func reopen() -> [AccountName?] {
        var found: [AccountName?] = []
        stored.forEach { number, name in
            found += repeatElement(nil, count: Int(number) - found.count)
            found.append(name)
            return true
        }
        names = ContiguousArray(found.map { $0 ?? "" })
        free = found.indices.filter { found[$0] == nil }.reversed().map(Int32.init)
        return found
    }
}
