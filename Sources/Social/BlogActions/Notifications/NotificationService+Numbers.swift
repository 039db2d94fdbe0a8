import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

/// Numbers that are taken, each with one above it up to which no number is free.
private struct TakenNumbers {
    private var next: [UInt64: UInt64]

    init(_ numbers: some Sequence<UInt64>) { next = Dictionary(numbers.map { ($0, $0 + 1) }) { first, _ in first } }

    /// Takes a number, or the next free one. Thousands may want the same number, so the search skips those that earlier ones have passed.
    mutating func take(_ number: UInt64) -> UInt64 {
        var (free, passed) = (number, [UInt64]())
        while let next = next[free] {
            passed.append(free)
            free = next
        }
        for number in passed + [free] { next[number] = free + 1 }
        return free
    }
}

extension BlogIndex.Person {
    /// The numbers of the user's notifications. This takes a while, so do not hold the index's lock.
    /// - Returns: also those that must be stored before any app sees them.
    var notificationNumbers: (all: NotificationNumbers, new: [NotificationNumbers.Entry]) {
        if let entries = settledNumbers { return (NotificationNumbers(entries: entries), []) }
        var numbers = attention.numbers
        var (taken, new) = (TakenNumbers(numbers.values), [NotificationNumbers.Entry]())
        func give(_ id: NotificationID, isStored: Bool? = nil) {
            guard numbers[id] == nil else { return }
            let second = NotificationNumbers.second(of: id)
            let number = taken.take(second)
            numbers[id] = number
            if isStored ?? (number != second) { new.append(.init(id: id, number: number)) }
        }
        let gone = attention.lastWithdrawn
        for notification in notifications where !notification.isLate {
            // An app may know the number of the notification that was withdrawn last.
            if gone > .zero, gone < notification.id { give(gone, isStored: false) }
            give(notification.id)
        }
        // These come after others with higher ids, whose numbers apps may know.
        for notification in notifications where notification.isLate { give(notification.id, isStored: true) }
        var entries: [NotificationNumbers.Entry] = []
        for id in notifications.lazy.map(\.id) where id != entries.last?.id {
            if let number = numbers[id] { entries.append(.init(id: id, number: number)) }
        }
        return (NotificationNumbers(entries: entries), new)
    }

    /// The usual case, which needs no table: each notification has a stored number, or its second to itself. Otherwise nil.
    private var settledNumbers: [NotificationNumbers.Entry]? {
        let (stored, gone) = (attention.numbers, attention.lastWithdrawn)
        var (entries, seconds) = ([NotificationNumbers.Entry](), [UInt64]())
        entries.reserveCapacity(notifications.count)
        for position in 0..<notifications.count {
            let item = notifications[position]
            guard item.id != entries.last?.id else { continue }
            if let number = stored[item.id] {
                entries.append(.init(id: item.id, number: number))
                continue
            }
            let second = NotificationNumbers.second(of: item.id)
            guard !item.isLate, second != seconds.last else { return nil }
            seconds.append(second)
            entries.append(.init(id: item.id, number: second))
        }
        let taken = Set(seconds)
        if gone > .zero, stored[gone] == nil {
            let second = NotificationNumbers.second(of: gone)
            if taken.contains(second) || stored.values.contains(second) { return nil }
        }
        return stored.values.contains(where: taken.contains) ? nil : entries
    }
}

extension NotificationService {
    private static func numberBatches(of name: AccountName, in state: BlogIndex.State) -> [NumberBatch] {
        state.people.records(.notificationNumbers, of: name).values.compactMap(NumberBatch.init)
    }

    /// The number of the latest batch; 0 if there is none.
    private static func lastNumberBatch(of name: AccountName, in state: BlogIndex.State) -> UInt64 {
        numberBatches(of: name, in: state).map(\.number).max() ?? 0
    }

    /// Batches without any notification that still exists. The newest numbers are kept for a while, because apps may know them.
    private static func oldNumberBatches(of name: AccountName, in state: BlogIndex.State) -> [PersonalRecord] {
        let existing = Set((state.person(name)?.notifications ?? .init()).map(\.id))
        let newest = existing.max()?.rawValue ?? 0
        let recent = newest - min(newest, 60_000 << 16)
        return numberBatches(of: name, in: state).filter { batch in
            batch.entries.allSatisfy { $0.id.rawValue < recent && !existing.contains($0.id) }
        }.map { $0.record(by: name) }
    }
}

extension NotificationList.Item {
    fileprivate var isLate: Bool { kind.has(.isLate) }
}

extension NotificationService {
    /// The numbers of the user's notifications, for an app.
    package func numbers(of name: AccountName) async -> NotificationNumbers {
        func numbers() -> (all: NotificationNumbers, new: [NotificationNumbers.Entry]) {
            index.read { $0.person(name)?.notificationNumbers } ?? (NotificationNumbers(entries: []), [])
        }
        var found = numbers()
        for _ in 0..<3 + found.new.count / BlogLimits.notifications where !found.new.isEmpty {
            // Without a majority of the servers, nothing can be stored. The next server that can will most likely store the same numbers.
            let new = Array(found.new.prefix(BlogLimits.notifications))
            guard await log.attempt(to: "number notifications", { try await store(new, of: name) }) != nil else {
                break
            }
            found = numbers()
        }
        return found.all
    }

    private func store(_ new: [NotificationNumbers.Entry], of name: AccountName) async throws {
        let (last, old) = index.read {
            (Self.lastNumberBatch(of: name, in: $0), Self.oldNumberBatches(of: name, in: $0))
        }
        let (space, batch) = (BlogSpaces.own, NumberBatch(last &+ 1, new))
        let record = batch.record(by: name)
        let cleaning = old.prefix(Limits.fewSteps - 2).map {
            Transaction.Step.takeIfAny(space: space, .init($0.template))
        }
        do {
            let isFirst = Transaction.Step.absent(space: space, .init(record.template(ignoring: .list)))
            try await database.commit(BlogTransaction([isFirst, record.written] + cleaning))
        } catch let failure as Failure where failure.code == .statementFailed {
            // Another server has stored numbers.
            try await database.catchUp(.local)
        }
    }
}
