import RecordCoding
import TupleSpace

/// A server whose certificate for browsers expires soon, or cannot be renewed. Kept as `("certificate expires", server, map)` in the settings, so that every server can
/// warn of it.
package struct ExpiringCertificate: Equatable, Sendable {
    package var server: String
    /// The epoch if the server has no certificate yet.
    package var time: WallTime
    /// The file that somebody has to replace; nil if the servers renew the certificate themselves.
    package var file: String?
    /// Why the servers could not renew the certificate; empty if they have not tried.
    package var problem = ""
    /// When the servers may order one again; nil if no limit holds.
    package var nextTry: WallTime?

    enum Column: Int, CaseIterable { case server, map }
    static let layout = RecordLayout<Column>(
        "certificate expires", in: BlogSpaces.settings, limits: .servers(.medium, .onePer("server")),
        onAccountDeletion: .unaffected, afterRestore: .fromBackup)
    package static let all = layout.template(matching: [.server: .type(.string), .map: .type(.map)])

    package init(server: String, time: WallTime) {
        self.server = server
        self.time = time
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let server = row[.server].text,
            let entries = row[.map].entries, let time = entries["time"]?.time
        else { return nil }
        self.server = server
        self.time = time
        file = entries["file"]?.text
        problem = entries["problem"]?.text ?? ""
        nextTry = entries["nextTry"]?.time
    }

    package static func template(of server: String) -> Template {
        layout.template([.server: .string(server)], last: .map)
    }

    package var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .server: .string(server)
            case .map:
                .map([
                    "file": file.map { .string($0) }, "nextTry": nextTry.map { .time($0) },
                    "problem": problem.isEmpty ? nil : .string(problem),
                    "time": .time(time),
                ])
            }
        }
    }
}
