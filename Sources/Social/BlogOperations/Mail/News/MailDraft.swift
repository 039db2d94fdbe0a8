import BlogModel
import BlogStore

/// What a queued mail amounts to at the moment when it is sent.
enum MailDraft {
    case ready(to: String, WrittenMail)
    /// It is no longer wanted, allowed or true.
    case unneeded
    case givenUp(MailProblem)
}
