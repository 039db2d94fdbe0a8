import TupleSpace

/// The notifications that one mail covers. Those that are still unread when it is sent are in it.
package struct MailBundle: Equatable, Sendable {
    /// The raw values are stored.
    package enum Kind: String, CaseIterable, Sendable {
        case hourly, daily

        package var paces: [MailPace] { self == .hourly ? [.ownersPost, .mention] : [.other] }
        /// The least time between two such mails to one person.
        package var period: TimeSpan { self == .hourly ? .hours(1) : .days(1) }
    }

    package let kind: Kind
    package var ranges: [MailPace: ClosedRange<TupleID>] = [:]
    /// An owner's post that did not have to wait. It goes even if it is read.
    package var lead: TupleID?

    package init(_ kind: Kind) { self.kind = kind }

    package func covers(_ item: MailedNews.Item) -> Bool { ranges[item.pace]?.contains(item.id) == true }

    /// The mail that is due for a person.
    /// - Parameters:
    ///   - pending: the person's notifications that no mail has covered, the oldest first.
    ///   - last: the time of the person's last mail of this kind.
    /// - Returns: if none is due, the time at which one will be, unless the person reads before.
    package static func next(_ kind: Kind, of pending: [MailedNews.Item], after last: WallTime, at now: WallTime)
        -> (bundle: MailBundle?, due: WallTime?)
    {
        // The cluster's clock may have been ahead then.
        let free = last > now + .minutes(1) ? .epoch : last + kind.period
        var bundle = MailBundle(kind)
        if kind == .hourly { bundle.lead = pending.first { $0.pace == .ownersPost && $0.time >= free }?.id }
        var due: WallTime?
        for pace in kind.paces {
            let items = pending.filter { $0.pace == pace && ($0.isUnread || $0.id == bundle.lead) }
            guard let first = items.first, let newest = items.last else { continue }
            let time = max(free, pace.delay == .zero ? .epoch : first.time + pace.delay)
            if time <= now { bundle.ranges[pace] = first.id...newest.id } else { due = min(due ?? time, time) }
        }
        return bundle.ranges.isEmpty ? (nil, due) : (bundle, nil)
    }

    init?(_ entries: [Value.MapEntry]) {
        guard let kind = entries["kind"]?.text.flatMap(Kind.init) else { return nil }
        self.init(kind)
        lead = entries["lead"]?.tupleID
        for pace in kind.paces {
            guard case .list(let ends)? = entries[pace.rawValue], let first = ends.first?.tupleID,
                let last = ends.last?.tupleID, first <= last
            else { continue }
            ranges[pace] = first...last
        }
    }

    var value: Value {
        func range(_ pace: MailPace) -> Value? { ranges[pace].map { .list([.id($0.lowerBound), .id($0.upperBound)]) } }
        return .map([
            "kind": .string(kind.rawValue), "lead": lead.map { .id($0) }, "owners": range(.ownersPost),
            "mentions": range(.mention), "others": range(.other),
        ])
    }
}
