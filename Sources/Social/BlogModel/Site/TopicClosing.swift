import RecordCoding
import TupleSpace

/// Follows the `private` tuples of a topic that was open until then. Without it, their ids do not tell since when the
/// topic is private, because earlier releases and restores write them anew.
package enum TopicClosing {
    enum Column: Int, CaseIterable { case topic }
    static let layout = RecordLayout<Column>(
        "closed topic", in: BlogSpaces.settings, limits: .servers(.small, .onePer("topic")),
        onAccountDeletion: .unaffected, afterRestore: .fromBackup)

    package static func template(of id: GroupID) -> Template { layout.template([.topic: .string(id.topic)]) }

    package static func removal(of id: GroupID) -> Transaction.Step {
        .takeIfAny(space: layout.space, .init(template(of: id)))
    }

    package static func steps(toRecord id: GroupID) -> [Transaction.Step] {
        let fields = layout.fields {
            switch $0 {
            case .topic: .string(id.topic)
            }
        }
        return [removal(of: id), .write(fields, to: layout.space)]
    }
}
