import TupleSpace

extension NaiveModel {
    /// How far ids after `lastID` are ahead of the cluster's time.
    struct Lead: Equatable {
        var lastID: UInt64
        var milliseconds: UInt64
    }

    /// Takes over the leader's wall time. Below feature level 7, it never goes back.
    mutating func hear(wall: UInt64) {
        guard toldLevel >= 7 else { return wallStamp = max(wallStamp, wall) }
        wallStamp = wall
        let last = lastID.rawValue / 65_536
        var lead = leads.last?.milliseconds ?? 0
        if lead > 0, wall > last {
            lead = 0
        } else if last > wall + lead + 1_000 * (1 << UInt64(leads.count / 64)) {
            lead = last + 1 - wall
        } else {
            return
        }
        // No tuple was written since the last change.
        if leads.last?.lastID == lastID.rawValue { leads.removeLast() }
        if lead != leads.last?.milliseconds ?? 0 {
            leads.append(Lead(lastID: lastID.rawValue, milliseconds: lead))
        }
    }

    var lead: UInt64 { leads.last?.milliseconds ?? 0 }

    /// A mistake in a state machine's times of writes; nil if there is none. Each call checks the newest tuples and one other.
    package func wrongTime(in machine: StateMachine) -> String? {
        guard !items.isEmpty else { return nil }
        for item in items.suffix(2) + [items[Int(index) % items.count]] {
            let time = machine.corrections.time(of: item.id)
            if time != item.written { return "\(item.id) was written at \(time) instead of \(item.written)" }
        }
        return nil
    }
}
