import RecordCoding
import TupleSpace

/// The data of another cluster, with which this server began: see `DataOrigin` of the log.
package struct RestoredData: Sendable {
    /// The id of the other cluster.
    package var cluster: String
    /// When the data came here.
    package var time: WallTime
    /// An encoded `RestoreNote`; may be empty.
    package var later: [UInt8]

    package init(cluster: String, time: WallTime, later: [UInt8]) {
        self.cluster = cluster
        self.time = time
        self.later = later
    }
}

/// The cluster in which a site began. Kept as `("origin", map)` in the settings, once the site was restored or rolled back.
package struct SiteOrigin: Equatable, Sendable {
    static let layout = RecordLayout<MapColumn>(
        "origin", in: BlogSpaces.settings, limits: .servers(.large, .one), onAccountDeletion: .unaffected,
        afterRestore: .custom("replaced, with the same cluster"))

    package var cluster: String
    /// When the last restore was finished: the `RestoredData.time`.
    package var restored: WallTime
    /// Nil after a salvage, and after a restore by a release before 0.5.0.
    package var reach: RestoreReach?
    /// Older news is not mailed, because a restore has lost the record of which mails were sent.
    package var mailStart: WallTime
    /// When a server last found that the site had been put back to an earlier state without a restore; nil if not since `restored`.
    package var rolledBack: WallTime?

    package static let template = layout.template(last: .map)

    package init(cluster: String, restored: WallTime) {
        self.cluster = cluster
        self.restored = restored
        mailStart = restored
    }

    package init?(_ fields: [Value]) {
        guard let entries = Self.layout.row(fields)?[.map].entries,
            let cluster = entries["cluster"]?.text
        else { return nil }
        self.init(cluster: cluster, restored: entries["restored"]?.time ?? .epoch)
        reach = entries["reach"].flatMap(RestoreReach.init)
        mailStart = entries["mail start"]?.time ?? restored
        rolledBack = entries["rolled back"]?.time
    }

    package var fields: [Value] {
        Self.layout.fields(
            map: .map([
                "cluster": .string(cluster), "restored": .time(restored), "reach": reach?.value,
                "mail start": .time(mailStart),
                "rolled back": rolledBack.map(Value.time),
            ]))
    }
}
