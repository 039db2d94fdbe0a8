import TupleSpace

/// A server whose certificate for browsers expires soon. Kept as `("certificate expires", server, map)` in the settings, so that every server can
/// warn of it.
package struct ExpiringCertificate: Equatable, Sendable {
    package var server: String
    /// Milliseconds since 1970.
    package var time: UInt64
    /// The file that somebody has to replace; nil if the servers renew the certificate themselves.
    package var file: String?
    /// Why the servers could not renew the certificate; empty if they have not tried.
    package var problem = ""

    enum Column: CaseIterable { case server, map }
    static let layout = RecordLayout<Column>(
        "certificate expires", in: BlogSpaces.settings, limits: .servers(.medium, .onePer("server")),
        onAccountDeletion: .unaffected, afterRestore: .fromBackup)
    static let all = Template([.literal(layout.tag), .type(.string), .type(.map)])

    package init(server: String, time: UInt64) {
        self.server = server
        self.time = time
    }

    init?(_ fields: [Value]) {
        guard Self.layout.matches(fields), let server = fields[1].text,
            let entries = fields[2].entries, let time = entries["time"]?.id
        else { return nil }
        self.server = server
        self.time = time
        file = entries["file"]?.text
        problem = entries["problem"]?.text ?? ""
    }

    static func template(of server: String) -> Template {
        Template([.literal(layout.tag), .literal(.string(server)), .type(.map)])
    }

    var fields: [Value] {
        [
            Self.layout.tag, .string(server),
            .map([
                "file": file.map { .string($0) }, "problem": problem.isEmpty ? nil : .string(problem),
                "time": .id(time),
            ]),
        ]
    }
}
