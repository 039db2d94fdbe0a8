import TupleJSON

/// The meaning that a JSON-LD context gives to the name of a member or type.
struct LinkedDataTerm: Sendable {
    enum Values: Equatable, Sendable {
        case plain
        /// Texts are addresses.
        case links
        /// Texts and numbers have the datatype with this IRI.
        case typed(String)
        /// The value is an object with a text for each language.
        case byLanguage
        /// The order of the values matters.
        case ordered
    }

    var iri: String
    var values = Values.plain

    static let schema = "http://www.w3.org/2001/XMLSchema#"
    private static let streams = "https://www.w3.org/ns/activitystreams#"
    private static let security = "https://w3id.org/security#"

    /// The terms of the two remote contexts, as far as our activities use them. `DocumentSignatureTests` fails if one is missing.
    private static let standard: [String: LinkedDataTerm] = {
        let groups: [(namespace: String, values: Values, names: String)] = [
            (
                streams, .plain,
                "Accept Add Announce Block Create Delete Flag Follow Like Move Reject Remove Undo Update"
            ),
            (
                streams, .plain,
                "Collection CollectionPage Document Image Mention Note Person Question Service Tombstone"
            ),
            (streams, .plain, "content mediaType name preferredUsername summary"),
            (streams, .links, "actor anyOf attachment attributedTo cc endpoints first followers following href icon"),
            (streams, .links, "image inReplyTo instrument items likes next object oneOf outbox partOf replies result"),
            (streams, .links, "sharedInbox shares tag target to url"),
            (streams, .typed(schema + "dateTime"), "closed endTime published updated"),
            (streams, .typed(schema + "duration"), "duration"),
            (streams, .typed(schema + "nonNegativeInteger"), "height totalItems width"),
            ("http://www.w3.org/ns/ldp#", .links, "inbox"),
            (security, .links, "owner publicKey"), (security, .plain, "publicKeyPem"),
        ]
        var terms = ["contentMap": LinkedDataTerm(iri: streams + "content", values: .byLanguage)]
        for (namespace, values, names) in groups {
            for name in names.split(separator: " ") {
                terms[String(name)] = LinkedDataTerm(iri: namespace + name, values: values)
            }
        }
        return terms
    }()

    /// The standard terms, and those that a document's `@context` defines itself.
    static func all(in context: JSON) -> [String: LinkedDataTerm] {
        var terms = standard
        for part in context.values {
            guard case .object(let members) = part else { continue }
            func expanded(_ name: String) -> String {
                let prefix = String(name.prefix { $0 != ":" })
                let namespace = prefix == "as" ? streams : part[prefix]?.string
                return namespace.map { $0 + name.dropFirst(prefix.count + 1) } ?? name
            }
            for member in members {
                guard let name = member.value.string ?? member.value["@id"]?.string else { continue }
                let isOrdered = member.value["@container"]?.string == "@list"
                let values: Values = isOrdered ? .ordered : member.value["@type"]?.string == "@id" ? .links : .plain
                terms[member.name] = LinkedDataTerm(iri: expanded(name), values: values)
            }
        }
        return terms
    }
}
