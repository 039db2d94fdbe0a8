import BlogModel
import TupleSpace

/// Notifies the people who answered an event, and reminds those who have not.
///
/// No tuple is written for a reminder. Its id follows from the plan and the answer, so every server derives the same one, also after a start or a
/// restore. One of them claims its push message.
struct EventNotifier {
    let state: BlogIndex.State

    func remind(of plan: EventPlan, in post: TupleID, by author: AccountName, at time: WallTime) {
        let id = state.events.reminderID(at: time, of: post)
        let asks =
            state.clock.now < plan.lastMoment && plan.timesToAsk(postedAt: state.clock.time(of: post)).contains(time)
        let isChase = plan.currentChase?.time == time
        let names = asks || isChase ? state.events.invited(to: post) : Set(state.polls.voters(in: post))
        for name in names where state.events.reminderTimes(of: name, plan, in: post).contains(time) {
            state.notifier.notify(name, .init(id: id, kind: .eventReminder, from: author, post: post))
        }
    }

    func notify(_ names: some Collection<AccountName>, ofEdit edit: TupleID, of post: TupleID, by author: AccountName) {
        guard !names.isEmpty, state.details(of: post)?.event != nil else { return }
        func notifyAll() {
            for name in names where state.events.hears(name, ofEdit: edit, of: post) {
                state.notifier.notify(name, Self.notification(ofEdit: edit, of: post, by: author))
            }
        }
        guard let due = timeToReport(lastEditOf: post) else { return notifyAll() }
        state.newNotifications.ignoring(notifyAll)
        if state.clock.now < due { state.polls.schedule(end: due, of: post, isPresent: true) }
    }

    /// Gives phones and streams the last of several quick edits, if it is due at this time.
    func reportLastEdit(of post: TupleID, by author: AccountName, at time: WallTime) {
        guard timeToReport(lastEditOf: post) == time, let edit = state.claims.newestEdits(of: post, upTo: 1).first
        else { return }
        for name in state.polls.voters(in: post) where state.events.hears(name, ofEdit: edit, of: post) {
            state.newNotifications.add(Self.notification(ofEdit: edit, of: post, by: author), for: name)
        }
    }

    /// Lists show each edit of the words at once. But one that closely follows another edit is reported only when no further
    /// one has come for a while.
    /// - Returns: nil if the last edit is reported at once.
    private func timeToReport(lastEditOf post: TupleID) -> WallTime? {
        let times = state.claims.newestEdits(of: post, upTo: 2).map { state.clock.time(of: $0) }
        guard times.count == 2, times[0] < times[1] + NewsPause.length, state.details(of: post)?.event?.announcer == nil
        else { return nil }
        return times[0] + NewsPause.length
    }

    private static func notification(ofEdit edit: TupleID, of post: TupleID, by author: AccountName) -> BlogNotification
    {
        .init(id: NotificationID(edit), kind: .update, from: author, post: post)
    }

    /// An answer can arrive after its reminder was due, at a server that lags. In a new index, it can arrive after a later edit.
    func catchUp(with answer: Vote) {
        let post = answer.post
        guard answer.question == EventAnswer.question, !state.isReopening, let plan = state.details(of: post)?.event,
            let author = state.author(ofPost: post)
        else { return }
        state.polls.schedule(end: state.events.reminderTime(of: answer.by, plan, in: post), of: post, isPresent: true)
        for edit in state.claims.newestEdits(of: post, upTo: 1) {
            notify([answer.by], ofEdit: edit, of: post, by: author)
        }
    }
}
