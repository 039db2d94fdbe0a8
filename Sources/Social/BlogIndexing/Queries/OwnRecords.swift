import BlogModel
import TupleSpace

/// Decodes those of a user's records that are read too rarely to have a table.
package struct OwnRecords {
    let state: BlogIndex.State

    /// See `PushSubscription.former`.
    package func formerPush(of name: AccountName, _ isEnding: (TupleID, PushSubscription) -> Bool) -> [TupleID] {
        let all = state.people.records(.push, of: name).compactMap { id, record in
            PushSubscription(record).map { (id: id, subscription: $0) }
        }
        return PushSubscription.former(among: all, isEnding)
    }

    package func scheduled(_ id: TupleID) -> ScheduledPost? {
        guard case .record(let record)? = state.facts[id] else { return nil }
        return scheduled(id, record)
    }

    private func scheduled(_ id: TupleID, _ record: PersonalRecord) -> ScheduledPost? {
        guard var later = ScheduledPost(record, id: id) else { return nil }
        later.awaitsConversion = later.draft.details.attachments.contains { state.media.awaitsConversion($0.id) }
        return later
    }

    /// The user's scheduled posts, last written first. Their times may be in another order.
    package func scheduled(by name: AccountName) -> [ScheduledPost] {
        state.people.records(.scheduled, of: name).compactMap { scheduled($0, $1) }.sorted {
            $0.id > $1.id
        }
    }

    /// Whether a scheduled post of this user shows the image.
    package func isScheduled(picture image: TupleID, by name: AccountName) -> Bool {
        scheduled(by: name).contains { $0.draft.details.attachments.contains { $0.id == image } }
    }

    package func note(of name: AccountName, on other: AccountName) -> String {
        guard let id = state.personal.notes(of: name)[other], case .record(let record)? = state.facts[id] else {
            return ""
        }
        return record[.text].text.map { $0.clipped(to: BlogLimits.noteLength) } ?? ""
    }
}
