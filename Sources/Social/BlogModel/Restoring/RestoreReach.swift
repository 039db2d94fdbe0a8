import Localization
import RecordCoding
import TupleSpace

/// How far a restore has come, and how far it knows the site.
package struct RestoreReach: Equatable, Sendable {
    /// The time of the state that was restored.
    package var stateTime: WallTime
    /// Nothing tells what happened after this time. It is later than `stateTime` if the restore went back on purpose.
    package var knownUntil: WallTime
    /// Why the replay of the copied log ended early.
    package var gap: String?
    /// Whether the site went on after an earlier restore, in a history whose suspensions and deletions cannot be repeated.
    package var missesLaterHistory = false
    /// Whether another history of the site went on at the same time, and got posts.
    package var hasRival = false

    package init(stateTime: WallTime, knownUntil: WallTime, gap: String? = nil) {
        self.stateTime = stateTime
        self.knownUntil = knownUntil
        self.gap = gap
    }

    package init?(_ value: Value) {
        guard let entries = value.entries, let state = entries["state"]?.time, let known = entries["known"]?.time
        else { return nil }
        self.init(stateTime: state, knownUntil: known, gap: entries["gap"]?.text)
        missesLaterHistory = entries["forked"] == .bool(true)
        hasRival = entries["rival"] == .bool(true)
    }

    package var value: Value {
        .map([
            "state": .time(stateTime), "known": .time(knownUntil), "gap": gap.map { .string(String($0.prefix(500))) },
            "forked": missesLaterHistory ? .bool(true) : nil, "rival": hasRival ? .bool(true) : nil,
        ])
    }

    /// Whether so little can be missing that the site opens without an admin.
    package func isRecent(at now: WallTime) -> Bool {
        gap == nil && !missesLaterHistory && !hasRival
            && now.distance(to: knownUntil) <= BlogLimits.unknownBeforeOpening
    }

    /// For admins and operators.
    package var sentences: [Phrase] {
        let (state, known) = (Decision.text(ofTime: stateTime), Decision.text(ofTime: knownUntil))
        var sentences = [Phrase("The restore knows the site until \(known). Whatever happened later is lost.")]
        if state != known { sentences.append(Phrase("It went back to \(state).")) }
        if let gap { sentences.append(Phrase("The copied log has a gap or is damaged: \(gap)")) }
        if missesLaterHistory {
            sentences.append(
                Phrase("The site went on after an earlier restore. Those suspensions and deletions are undone."))
        }
        if hasRival {
            sentences.append(
                Phrase("Another copy of this site ran at the same time, and has posts that this one lacks."))
        }
        return sentences
    }
}
