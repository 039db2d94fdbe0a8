import TupleJSON

/// An activity that another instance sent, before any of it is verified.
struct IncomingActivity: Sendable {
    let type: String
    /// Empty if the activity has none (ActivityPub 3.1).
    let id: String
    /// The id of the person who did it.
    let actor: String
    /// The object as it is in the activity: a whole document, or only an id.
    let object: JSON
    /// Empty for an activity in an `Undo` that does not say its id.
    let objectID: String
    private let document: JSON
    private var storedVersion: UInt64?

    /// - Parameter actor: the person who did it, if this activity is within another one. Then it need not repeat that.
    /// - Returns: nil if a member is missing that all activities need.
    init?(_ document: JSON, within actor: String? = nil) {
        guard let type = document.types.first, let author = document["actor"]?.values.first?.id ?? actor,
            var object = document["object"]?.values.first
        else { return nil }
        // A group boosts a member's post by announcing the whole activity (FEP-1b12).
        if type == "Announce", object.types.contains("Create"), let post = object["object"]?.values.first {
            object = post
        }
        if case .object = object {} else if object.string == nil { return nil }
        if let id = document["id"]?.string {
            // An id at another instance could be that of somebody else's activity.
            guard RemoteURL.areOfOneHost(id, author) else { return nil }
            self.id = id
        } else {
            id = ""
        }
        (self.type, self.actor, self.object, self.objectID) = (type, author, object, object.id ?? "")
        self.document = document
    }

    /// The part of an activity that is still needed once its post is fetched.
    init(_ deferred: DeferredActivity) {
        type = deferred.type
        id = deferred.id
        actor = deferred.actor
        object = .string(deferred.object)
        objectID = deferred.object
        storedVersion = deferred.version
        let audience: JSON = deferred.isClosed ? ["to": .string(deferred.actor)] : [:]
        document = audience.adding(deferred.approval.map { ["approvedBy": .string($0)] } ?? [:])
    }

    /// The note in the activity; nil if there is only its id.
    var note: Note? { object.string == nil ? Note(in: document) : nil }

    /// The version that an `Update` announces: the time of a note's edit, or `RemotePerson.version`. Nil if it has only an id.
    var version: UInt64? {
        guard type == "Update", object.string == nil else { return storedVersion }
        return objectID == actor ? RemotePerson(object, name: "", fetched: 0)?.version : object["updated"]?.time
    }

    var hasSignature: Bool { document["signature"] != nil }

    /// The ids of the people who are addressed.
    var people: [String] { ["to", "cc"].flatMap { document[$0]?.ids ?? [] } }

    /// Whether the activity names an audience that does not include everybody.
    var isClosed: Bool { !people.isEmpty && !people.contains(where: Documents.everybody.contains) }

    /// The activity of a member that a group passes on, such as an edit or a vote.
    var announced: IncomingActivity? { type == "Announce" ? IncomingActivity(object) : nil }

    /// The ids of all objects. Only reports have several.
    var objects: [String] { document["object"]?.ids ?? [] }
    /// The quote or reply for which a request asks, and the id of the approval in an `Accept`.
    var instrument: JSON? { document["instrument"]?.values.first }
    var result: String? { document["result"]?.values.first?.address }
    /// The id of the approval that an `Announce` claims to have.
    var approval: String? { document["announceAuthorization"]?.address ?? document["approvedBy"]?.address }
    /// The id of the new account in a `Move`, or of the collection in an `Add`.
    var target: String? { document["target"]?.values.first?.id }
    /// The words of a report.
    var content: String { document["content"]?.string ?? "" }
}
