import BlogModel
import TupleSpace

extension BlogIndex {
    /// A user's read markers and notification settings, in a form for quick look-ups.
    package struct Attention: Sendable {
        package private(set) var markers: [Marker.Timeline: Marker] = [:]
        package private(set) var seenMentions = SeenMentions()
        /// By the ids of their `SeenMarker`s.
        private(set) var seenOnHome: [TupleID: SeenPosts] = [:]
        package private(set) var policies = PolicyHistory()
        /// Users whose notifications are shown whatever the policy says, each with the id of the tuple.
        private var accepted: [AccountName: TupleID] = [:]
        /// Users whose filtered notifications were refused, each with the last refused notification.
        private var refused: [AccountName: NotificationID] = [:]
        /// The stored numbers of notifications: see `NotificationNumbers`.
        package private(set) var numbers: [NotificationID: UInt64] = [:]
        /// The newest notification that was withdrawn since this server started.
        package private(set) var lastWithdrawn: NotificationID = .zero

        func accepts(_ sender: AccountName) -> Bool { accepted[sender] != nil }
        func lastRefused(from sender: AccountName) -> NotificationID { refused[sender] ?? .zero }

        mutating func noteWithdrawal(of id: NotificationID) { lastWithdrawn = max(lastWithdrawn, id) }
    }
}

/// Any program may write several records of a kind. The latest one counts, and none after a removal.
extension BlogIndex.Attention {
    mutating func change(marker record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        if let marker = SeenMarker(record), marker.group == nil { seenOnHome[id] = isPresent ? marker.seen : nil }
        guard let marker = Marker(record, id) else { return seenMentions.change(marker: record, isPresent: isPresent) }
        markers[marker.timeline] = isPresent ? marker : nil
    }

    mutating func change(policy record: PersonalRecord, isPresent: Bool) {
        policies = isPresent ? PolicyHistory(record) : PolicyHistory()
    }

    mutating func change(accepted record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard record.isWellFormed, let other = record[.user].name else { return }
        accepted[other] = isPresent ? id : nil
    }

    mutating func change(refused record: PersonalRecord, isPresent: Bool) {
        guard record.isWellFormed, let other = record[.user].name, let last = record[.notification].notificationID
        else {
            return
        }
        refused[other] = isPresent ? last : nil
    }

    /// Users may write any number of such records in their own name, so those beyond this limit are ignored.
    private static let numberLimit = 4 * NotificationRetention.longestList

    mutating func change(numbers record: PersonalRecord, isPresent: Bool) {
        for entry in NumberBatch(record)?.entries ?? [] where !isPresent || numbers.count < Self.numberLimit {
            numbers[entry.id] = isPresent ? entry.number : nil
        }
    }
}
