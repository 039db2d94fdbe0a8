import Federation
import Microblog
import RichText

// The fields of the microblog's types that templates can read. Add a field here before a template names it.

extension Site: Encodable {
    package func encode(to encoder: any Encoder) throws {
        try [
            "name": name, "description": description, "about": about, "contact": contact,
            "postLength": String(postLength),
        ].encode(to: encoder)
    }
}

extension Backup: Encodable {
    package func encode(to encoder: any Encoder) throws { try ["file": file, "machine": machine].encode(to: encoder) }
}

extension CustomEmoji: Encodable {
    package func encode(to encoder: any Encoder) throws { try ["code": code, "url": url].encode(to: encoder) }
}

extension AutoDeletionRule: Encodable {
    package func encode(to encoder: any Encoder) throws {
        try ["keepsPinned": keepsPinned, "keepsBookmarked": keepsBookmarked, "keepsDirect": keepsDirect].encode(
            to: encoder)
    }
}

extension MediaKind: Encodable {}
