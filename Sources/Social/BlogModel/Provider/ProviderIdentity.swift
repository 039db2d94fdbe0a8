import RecordCoding
import TupleSpace

/// Links an account to a person at the provider. Only the issuer and the subject identify that person: addresses and names can pass to others.
package enum ProviderIdentity {
    package enum Column: Int, CaseIterable { case user, issuer, subject }
    package static let layout = RecordLayout<Column>(
        "provider identity", in: BlogSpaces.credentials, limits: .servers(.tiny, .onePer("account")),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .replacedFromLatestState)

    package static func template(of name: AccountName? = nil, issuer: String? = nil, subject: String? = nil) -> Template
    {
        layout.template([
            .user: name.map { .name($0) }, .issuer: issuer.map { .string($0) }, .subject: subject.map { .string($0) },
        ])
    }

    package static func fields(of name: AccountName, issuer: String, subject: String) -> [Value] {
        layout.fields {
            switch $0 {
            case .user: .name(name)
            case .issuer: .string(issuer)
            case .subject: .string(subject)
            }
        }
    }
}
