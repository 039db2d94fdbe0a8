import RecordCoding
import TupleSpace

/// Why a server cannot use a push service. Kept as `("push problem", server, host, cause)` in the settings, because each server's page shows it.
package struct PushProblem: Hashable, Sendable {
    package enum Cause: String, Sendable {
        /// The server finds no address for the host's name.
        case name
        /// The server does not trust the host's certificate.
        case certificate
        /// The host does not answer. A firewall may be closed.
        case silence
        /// The host refuses the cluster's signature.
        case signature
    }

    package var server: String
    /// The host of the push service. The rest of its address is a secret of the device.
    package var host: String
    package var cause: Cause

    /// The time for which a problem is shown, unless it is solved before.
    package static let lifetime = TimeSpan.hours(1)
    enum Column: Int, CaseIterable { case server, host, cause }
    static let layout = RecordLayout<Column>(
        "push problem", in: BlogSpaces.settings, limits: .servers(.medium, .onePer("server and push service")),
        onAccountDeletion: .unaffected, afterRestore: .fromBackup)

    package init(of server: String, with host: String, _ cause: Cause) {
        self.server = server
        self.host = host
        self.cause = cause
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let server = row[.server].text, let host = row[.host].text,
            let cause = row[.cause].text.flatMap(Cause.init)
        else { return nil }
        self.init(of: server, with: host, cause)
    }

    package var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .server: .string(server)
            case .host: .string(host)
            case .cause: .string(cause.rawValue)
            }
        }
    }
    package var template: Template { Template(exactly: fields) }
    package static let template = layout.template()
}
