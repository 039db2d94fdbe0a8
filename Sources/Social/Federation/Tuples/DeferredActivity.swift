import RecordCoding
import Sodium
import TupleSpace

/// An accepted activity that a third instance has not confirmed yet: `("deferred", sender's host, digest, map)` in
/// `FederationSpaces.hosts`. It has only ids, so a post that is deleted meanwhile leaves no text behind.
package struct DeferredActivity: Equatable, Sendable {
    package enum Column: Int, CaseIterable { case sender, digest, map }
    package static let format = RecordFormat<Column>("deferred")

    package var digest: [UInt8]
    /// The ids of the actor whose signature was verified, and of the post.
    package var signer: String
    package var object: String
    /// These members of the activity are empty if a relay has offered the post.
    var type = ""
    var id = ""
    var actor = ""
    var isClosed = false
    var approval: String?
    /// See `IncomingActivity.version`.
    var version: UInt64?
    package var retries = 0
    /// The time of the last attempt, in milliseconds since 1970.
    package var tried: UInt64

    package init(digest: [UInt8], signer: String, object: String, tried: UInt64) {
        self.digest = digest
        self.signer = signer
        self.object = object
        self.tried = tried
    }

    /// Fetches an edited note again when its origin's cache has expired. Mastodon gives times in whole seconds, so until then a fetch may
    /// return an earlier edit with the same time.
    /// - Returns: nil if the note's time rules that out.
    package init?(rechecking note: Note, now: UInt64) {
        guard let updated = note.updated, updated.isMultiple(of: 1_000), updated <= now + FederationLimits.clockSkew,
            now < updated + FederationLimits.cacheMilliseconds
        else { return nil }
        self.init(
            digest: SHA256.hash("recheck \(updated) \(note.id)"), signer: note.author, object: note.id,
            tried: updated + FederationLimits.cacheMilliseconds)
        (type, actor) = ("Update", note.author)
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.format.row(fields), case .bytes(let digest) = row[.digest] else { return nil }
        let map = row[.map].entries
        guard let signer = map["signer"]?.text, let object = map["object"]?.text, let tried = map["tried"]?.id else {
            return nil
        }
        self.init(digest: digest, signer: signer, object: object, tried: tried)
        type = map["type"]?.text ?? ""
        id = map["id"]?.text ?? ""
        actor = map["actor"]?.text ?? ""
        isClosed = map["closed"] != nil
        version = map["version"]?.id
        approval = map["approval"]?.text
        retries = Int(map["retries"]?.id ?? 0)
    }

    package var isRelayed: Bool { type.isEmpty }
    package var sender: String { RemotePerson.host(of: signer) }

    package var fields: [Value] {
        let map = Value.map([
            "signer": .string(signer), "object": .string(object), "type": .written(type), "id": .written(id),
            "actor": .written(actor),
            "closed": isClosed ? .bool(true) : nil, "retries": .int(Int64(retries)), "tried": .id(tried),
            "version": version.map { .id($0) }, "approval": approval.map { .string($0) },
        ])
        return Self.format.fields {
            switch $0 {
            case .sender: .string(sender)
            case .digest: .bytes(digest)
            case .map: map
            }
        }
    }

    /// Finds this activity after any number of retries.
    package var template: Template { Self.format.template([.sender: .string(sender), .digest: .bytes(digest)]) }

    package static func template(from sender: String? = nil) -> Template {
        format.template([.sender: sender.map { .string($0) }])
    }
}
