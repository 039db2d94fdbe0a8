import BlogIndexing
import BlogModel
import BlogStore

/// The numbers of items that wait for a moderator.
package struct ModerationQueue: Sendable {
    package var reports = 0
    package var appeals = 0
    package var applicants = 0
}

extension ModerationService {
    package func queue(for user: SignedInUser) -> ModerationQueue {
        guard user.role >= .moderator else { return ModerationQueue() }
        return index.read { state in
            ModerationQueue(
                reports: state.moderation.openReports.count {
                    state.reportRules.handlesReports(about: $0.about, user.account)
                },
                appeals: state.moderation.appellants.count { state.reportRules.mayDecide(about: $0, user.account) },
                applicants: state.moderation.applicantCount)
        }
    }
}
