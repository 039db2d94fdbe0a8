import BlogModel

/// The names of people by their numbers in `PeopleTable`.
///
/// The index file has a name only while one of its rows needs the number. So the name of a deleted account leaves the file with its last post.
final class PersonNames: IndexTable {
    @exclusivity(unchecked) private var names: ContiguousArray<AccountName> = []
    /// Numbers that had no name in the file.
    @exclusivity(unchecked) private var free: [PersonID] = []
    private let stored = StoredValues<PersonID, AccountName>()
    /// For each number, the rows of the file that need it.
    private let uses = StoredIDTable<PersonID, Int>()

    subscript(number: PersonID) -> AccountName { names[number.index] }

    /// Gives a name a number that is free, or else the next one.
    func add(_ name: AccountName) -> PersonID {
        guard let number = free.popLast() else {
            names.append(name)
            return PersonID(index: names.count - 1)
        }
        names[number.index] = name
        return number
    }

    /// Notes that a stored row begins to name a person, or no longer does.
    func use(_ number: PersonID, isPresent: Bool) { use(number, times: isPresent ? 1 : -1) }

    func use(_ number: PersonID, times: Int) {
        guard times != 0 else { return }
        let count = uses.add(times, to: number)
        if count == 0 || count == times { stored[number] = count == 0 ? nil : self[number] }
    }

    /// Reads the names from the file.
    /// - Returns: the name for each number; nil for free ones.
    func reopen() -> [AccountName?] {
        var found: [AccountName?] = []
        stored.forEach { number, name in
            found += repeatElement(nil, count: number.index - found.count)
            found.append(name)
            return true
        }
        names = ContiguousArray(found.map { $0 ?? "" })
        free = found.indices.filter { found[$0] == nil }.reversed().map(PersonID.init(index:))
        return found
    }
}
