import BlogActions
import BlogIndexing
import BlogModel
import BlogSignIn
import BlogStore
import BlogTimelines
import Localization
import TupleSpace

/// The links in mails that work without a password. Each code is a signature of one purpose and one address, so nothing is stored.
package struct MailLinks: BlogService {
    package let database: BlogDatabase
    let posts: PostService

    package static let stopPath = "/stop-mail"

    private var queue: MailQueue { MailQueue(database: database) }

    // MARK: - Unsubscribing

    func path(toStop mailbox: Mailbox) async throws -> String {
        "\(Self.stopPath)?user=\(mailbox.name)&code=\(try await code(for: .stop, mailbox))"
    }

    /// Stops all mails with news.
    package func stop(for name: AccountName, code: String) async throws {
        guard var mailbox = try await mailbox(of: name, signing: .stop, as: code) else {
            throw BlogError(.invalid, "This link no longer works. Sign in, and stop the mails in your e-mail settings.")
        }
        guard mailbox.getsMissedMail else { return }
        mailbox.getsMissedMail = false
        try await database.commit(BlogTransaction(mailbox.stepsToStore))
    }

    // MARK: - Answering

    func path(toAnswer event: TupleID, _ mailbox: Mailbox) async throws -> String {
        "/events/\(event)/answer?user=\(mailbox.name)&code=\(try await code(for: .answer(event), mailbox))"
    }

    /// The event of a link, as the link's owner sees it.
    package func event(_ id: TupleID, for name: AccountName, code: String) async throws -> PostContent {
        try await open(id, name, code).post
    }

    package func answer(_ answer: EventAnswer, to id: TupleID, for name: AccountName, code: String) async throws {
        _ = try await posts.vote([answer.rawValue], in: id, as: open(id, name, code).guest)
    }

    /// The guest has all rights of the account, and so must not leave this type.
    private func open(_ id: TupleID, _ name: AccountName, _ code: String) async throws -> (
        guest: SignedInUser, post: PostContent
    ) {
        try await database.catchUp(.linearizable)
        guard let mailbox = try await mailbox(of: name, signing: .answer(id), as: code),
            let account = index.read({ $0.accounts[name.key] }), account.standing == .active,
            !index.read({ $0.settings.isPaused(name) }),
            let post = try await posts.timelines.statuses([id], for: .member(account.name)).first?.original.post
        else {
            throw BlogError(.notFound, "This link no longer works, or its event is gone. Sign in to see your events.")
        }
        let address = Mailbox.template(of: name, address: mailbox.address)
        return (SignedInUser(account: account, mandate: .read(space: BlogSpaces.credentials, .init(address))), post)
    }

    // MARK: - Codes

    private enum Purpose {
        case stop
        case answer(TupleID)
    }

    private func code(for purpose: Purpose, _ mailbox: Mailbox) async throws -> String {
        let subject =
            switch purpose {
            case .stop: "stop mail"
            case .answer(let event): "answer \(event)" + (mailbox.linkSeed.map { " \($0)" } ?? "")
            }
        return ClientApplication.sign(
            "\(subject):\(mailbox.name):\(mailbox.address)", try await database.currentSecret())
    }

    private func mailbox(of name: AccountName, signing purpose: Purpose, as code: String) async throws -> Mailbox? {
        guard let mailbox = try await queue.mailbox(Mailbox.template(of: name)) else { return nil }
        // Digests are compared, so that the time tells nothing about the right code.
        return try await Secret.digest(code) == Secret.digest(self.code(for: purpose, mailbox)) ? mailbox : nil
    }
}
