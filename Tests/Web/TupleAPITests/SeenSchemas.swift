/// The parts of an API description that client generators see. They do not look under `then`, so the parts that they
/// cannot handle are there.
struct SeenSchemas {
    private static let prefix = "#/components/schemas/"
    private let schemas: [String: Any]

    init(_ schemas: [String: Any]) { self.schemas = schemas }

    /// The constructs that some generators refuse, or turn into a type that cannot hold the values.
    /// - Parameter names: of the schemas that this is a part of.
    func problems(of part: Any, in names: [String] = []) -> [String] {
        if let items = part as? [Any] { return items.flatMap { problems(of: $0, in: names) } }
        guard let members = part as? [String: Any] else { return [] }
        // Shared responses, parameters and headers are checked where the document declares them.
        if let reference = members["$ref"] as? String, reference.hasPrefix(Self.prefix) {
            let name = String(reference.dropFirst(Self.prefix.count))
            if names.contains(name) { return ["\(name) refers to itself"] }
            return schemas[name].map { problems(of: $0, in: names + [name]) } ?? ["\(name) is not there"]
        }
        var found: [String] = []
        for keyword in ["anyOf", "oneOf", "type"] {
            // Nothing is no type of its own.
            let types = (members[keyword] as? [Any])?.filter { type in
                type as? String != "null" && (type as? [String: Any])?["type"] as? String != "null"
            }
            if let types, types.count > 1 { found.append("\(keyword) has \(types.count) types") }
        }
        for (name, member) in members where name != "then" { found += problems(of: member, in: names) }
        return found
    }
}
