import RecordCoding
import TupleSpace

/// The response to a certificate authority's challenge, which all servers can give.
package enum ChallengeResponse {
    package enum Column: Int, CaseIterable { case token, response }
    package static let layout = RecordLayout<Column>(
        nil, in: "acme-challenges", limits: .servers(.small, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    package static func fields(token: Value, response: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .token: token
            case .response: response
            }
        }
    }
}
