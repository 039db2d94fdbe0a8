import TupleSpace

/// The facts that decide whom an event notified. Its news repeats them, because news outlives a deleted event.
package struct EventSource: Hashable, Sendable {
    package let event: TupleID
    /// Nil in the news of release 0.5.0.
    package let author: AccountName?
    /// Whether the author owns the event's group, or did when posting it. Such an event is for every member.
    package let isByOwner: Bool

    package init(event: TupleID, author: AccountName?, isByOwner: Bool) {
        (self.event, self.author, self.isByOwner) = (event, author, isByOwner)
    }
}
