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
        let names = asks ? state.events.invited(to: post) : Set(state.polls.voters(in: post))
        for name in names where state.events.reminderTime(of: name, plan, in: post) == time {
            state.notifier.notify(name, .init(id: id, kind: .eventReminder, from: author, post: post))
        }
    }

    func notify(_ names: some Collection<AccountName>, ofEdit edit: TupleID, of post: TupleID, by author: AccountName) {
        guard !names.isEmpty, let plan = state.details(of: post)?.event else { return }
        func notifyAll() {
            for name in names where state.events.hears(name, ofEdit: edit, of: post) {
                state.notifier.notify(name, .init(id: NotificationID(edit), kind: .update, from: author, post: post))
            }
        }
        // Quick corrections of the words replace the listed notification, but phones and streams get only the first.
        let former = state.claims.newestEdits(of: post, upTo: 2).dropFirst().first
        let isQuick = former.map { state.clock.time(of: edit) < state.clock.time(of: $0) + NewsPause.length } ?? false
        if isQuick, plan.announcer == nil { state.newNotifications.ignoring(notifyAll) } else { notifyAll() }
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
