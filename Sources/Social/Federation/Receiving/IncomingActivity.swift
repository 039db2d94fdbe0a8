import TupleJSON

/// An activity that another instance sent, before any of it is verified.
struct IncomingActivity: Sendable {
    let type: String
    /// Empty only for an activity within another one that does not say it.
    let id: String
    /// The id of the person who did it.
    let actor: String
    /// The object as it is in the activity: a whole document, or only an id.
    let object: JSON
    /// Empty for an activity in an `Undo` that does not say its id.
    let objectID: String
    private let document: JSON

    /// - Parameter actor: the person who did it, if this activity is within another one. Then it need not repeat that, nor have an id.
    /// - Returns: nil if a member is missing that all activities need.
    init?(_ document: JSON, within actor: String? = nil) {
        guard let type = document.types.first, let author = document["actor"]?.values.first?.id ?? actor,
            let object = document["object"]?.values.first
        else { return nil }
        if case .object = object {} else if object.string == nil { return nil }
        if let id = document["id"]?.string {
            // An id at another instance could be that of somebody else's activity.
            guard RemoteURL.areOfOneHost(id, author) else { return nil }
            self.id = id
        } else {
            guard actor != nil else { return nil }
            id = ""
        }
        (self.type, self.actor, self.object, self.objectID) = (type, author, object, object.id ?? "")
        self.document = document
    }

    /// The note in the activity; nil if there is only its id.
    var note: Note? { object.string == nil ? Note(in: document) : nil }

    /// The ids of the people who are addressed.
    var people: [String] { ["to", "cc"].flatMap { document[$0]?.ids ?? [] } }

    /// The ids of all objects. Only reports have several.
    var objects: [String] { document["object"]?.ids ?? [] }
    /// The id of the new account in a `Move`.
    var target: String? { document["target"]?.values.first?.id }
    /// The words of a report.
    var content: String { document["content"]?.string ?? "" }
}
