import RecordCoding
import TupleSpace

/// Says that the mail server takes no mail. Without this record, it works.
package struct MailPause: Equatable, Sendable {
    static let layout = RecordLayout<MapColumn>(
        "mail pause", in: BlogSpaces.credentials, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .dropped)
    package static let template = layout.template(last: .map)

    package let since: WallTime
    /// The id of the mail settings. Other settings end the pause.
    package let settings: TupleID
    package var problem: MailProblem
    /// The number of failed attempts, and the times of the last and the next one.
    package var attempts = 0
    package var tried: WallTime
    package var due: WallTime
    /// Whether the refused mails may be at fault, because there was no other one to try. A new mail is then tried at once.
    package var awaitsOtherMail = false

    package init(since: WallTime, settings: TupleID, _ problem: MailProblem) {
        (self.since, self.settings, self.problem, tried, due) = (since, settings, problem, since, since)
    }

    package init?(_ fields: [Value]) {
        guard let entries = Self.layout.row(fields)?[.map].entries, let since = entries["since"]?.time,
            let settings = entries["settings"]?.tupleID, let problem = MailProblem(entries)
        else { return nil }
        self.init(since: since, settings: settings, problem)
        (tried, due) = (entries["tried"]?.time ?? since, entries["due"]?.time ?? since)
        (attempts, awaitsOtherMail) = (entries["attempts"]?.int ?? 0, entries["open"] == .bool(true))
    }

    /// The cluster's clock may have been ahead at the last attempt.
    package func isDue(at now: WallTime) -> Bool { due <= now || now + .minutes(1) < tried }

    package var fields: [Value] {
        Self.layout.fields(
            map: .map([
                "since": .time(since), "settings": .id(settings), "cause": .string(problem.cause),
                "detail": .string(problem.detail), "attempts": .int(Int64(attempts)), "tried": .time(tried),
                "due": .time(due), "open": .bool(awaitsOtherMail),
            ]))
    }
}
