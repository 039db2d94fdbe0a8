/// A start from the index file. The file has everything that follows from the tuples of `DiskRule`. All other tuples are applied again.
extension BlogIndex.State {
    /// Fills the parts in memory that follow from the stored containers. It runs before any tuple is applied.
    mutating func reopen() {
        for (index, name) in facts.names.reopen().enumerated() {
            let number = PersonID(index: index)
            people.append(personTables.person(name ?? "", numbered: number, isNew: name == nil))
            if let name { numbers[name] = number }
        }
        reopenNotifications()
        media.reopen()
        previews.reopen()
        polls.reopen()
    }
}
