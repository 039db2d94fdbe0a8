import BlogModel
import BlogStore
import RecordCoding
import Sodium
import TupleSpace

/// A form as it was sent, while its sender proves their identity.
package struct HeldForm: Sendable {
    /// The path to which it was sent.
    package let action: String
    /// The label of its button.
    package let label: String
    package let values: [(name: String, value: String)]
    /// Tells it from a form that the user has sent since, in another tab.
    package fileprivate(set) var id = TupleID.zero

    package init(action: String, label: String, values: [(name: String, value: String)]) {
        (self.action, self.label, self.values) = (action, label, values)
    }
}

/// Keeps one `HeldForm` for a user, so that any server can return to it after a mail or a round through the provider.
package struct HeldForms: BlogService {
    package let database: BlogDatabase
    private let user: SignedInUser
    private let key: [UInt8]

    /// - Parameter secret: that of the user's session. The cluster stores only its digest.
    package init(of user: SignedInUser, secret: String, _ sessions: SessionService) {
        (database, self.user, key) = (sessions.database, user, SHA256.hash("held form:\(secret)"))
    }

    package func hold(_ form: HeldForm) async throws {
        let texts = [form.action, form.label] + form.values.flatMap { [$0.name, $0.value] }
        let fields = HeldFormRecord.fields(of: user.name, sealed: SealedTexts.seal(texts, key: key))
        let steps: [Transaction.Step] = [
            .remove(credential: HeldFormRecord.template(of: user.name)),
            .write(fields, to: BlogSpaces.credentials, lease: .lasting(BlogLimits.detourLifetime)),
        ]
        try await database.commit(BlogTransaction(for: user, steps).essential)
    }

    /// Nil if there is none, or another browser has sent it.
    package func current() async throws -> HeldForm? {
        let stored = try await database.read(
            HeldFormRecord.template(of: user.name), from: BlogSpaces.credentials, lasting: BlogLimits.detourLifetime)
        guard let stored, let sealed = HeldFormRecord.layout.row(stored)?[.sealed].bytes,
            let texts = SealedTexts.open(sealed, key: key), texts.count >= 2
        else { return nil }
        let values = stride(from: 2, to: texts.count - 1, by: 2).map { (name: texts[$0], value: texts[$0 + 1]) }
        var form = HeldForm(action: texts[0], label: texts[1], values: values)
        form.id = stored.id
        return form
    }

    package func drop(_ form: HeldForm) async throws {
        _ = try await server.take(form.id, from: BlogSpaces.credentials)
    }
}
