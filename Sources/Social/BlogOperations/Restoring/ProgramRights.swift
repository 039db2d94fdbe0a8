import TupleSpace

/// The tuples by which programs grant and restrict rights: those that a condition of a policy looks for, outside the microblog's own spaces.
struct ProgramRights {
    struct Kind: Equatable {
        var space: String
        var template: Template
    }

    /// The tuples whose presence allows something.
    private(set) var grants: [Kind] = []
    /// The tuples whose presence forbids something.
    private(set) var restrictions: [Kind] = []

    /// - Parameter own: the spaces whose records declare their rules for restores.
    init(_ policies: [String: Policy], beside own: Set<String>) {
        let rules = policies.sorted { $0.key < $1.key }.flatMap { _, policy in
            [policy.write, policy.read, policy.take, policy.administer]
        }
        for condition in rules.flatMap({ $0.clauses.joined() }) {
            switch condition {
            case .exists(let space, let parts) where !own.contains(space): Self.add(space, parts, to: &grants)
            case .absent(let space, let parts) where !own.contains(space): Self.add(space, parts, to: &restrictions)
            default: continue
            }
        }
    }

    private static func add(_ space: String, _ parts: [Condition.Part], to kinds: inout [Kind]) {
        let fields = parts.map { part -> TemplateField in
            if case .value(let value) = part { .literal(value) } else { .any }
        }
        let kind = Kind(space: space, template: Template(fields))
        if !kinds.contains(kind) { kinds.append(kind) }
    }
}
