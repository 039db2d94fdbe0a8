import RecordCoding
import TupleSpace

/// Says that the address in a server's `heartbeat-url` has answered. Kept as `("heartbeat", server)` in the settings.
package enum AnsweredHeartbeat {
    enum Column: Int, CaseIterable { case server }
    static let layout = RecordLayout<Column>(
        "heartbeat", in: BlogSpaces.settings, limits: .servers(.small, .onePer("server")),
        onAccountDeletion: .unaffected, afterRestore: .dropped)

    package static let all = layout.template()

    package static func fields(of server: String) -> [Value] { layout.fields { _ in .string(server) } }

    package static func server(in fields: [Value]) -> String? { layout.row(fields)?[.server].text }
}
