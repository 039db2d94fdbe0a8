import TupleSpace

// Guards and steps of a transaction with typed fields, for transactions that `update`, `move` and `write(_:ifAbsent:)` cannot express.

extension Transaction {
    /// A transaction with one alternative.
    public init(_ guarded: Guard, _ steps: Step..., timeout: Timeout = .none) {
        self.init([Alternative(guarded, steps)], timeout: timeout)
    }
}

extension Transaction.Guard {
    /// Takes the oldest match.
    public static func take<each Pattern: FieldPattern>(from space: Space, _ template: repeat each Pattern) -> Self {
        .take(space: space.name, .init(TypedTemplate(repeat each template).template))
    }

    /// Finds the oldest match, which stays in the space.
    public static func read<each Pattern: FieldPattern>(from space: Space, _ template: repeat each Pattern) -> Self {
        .read(space: space.name, .init(TypedTemplate(repeat each template).template))
    }
}

extension Transaction.Step {
    public static func write<each Field: FieldValue>(
        to space: Space, _ fields: repeat each Field, lease: Timeout = .forever
    ) -> Self {
        .write(space: space.name, .init(Tuple(repeat each fields)), lease: lease)
    }

    /// Takes the oldest match. The transaction fails if there is none.
    public static func take<each Pattern: FieldPattern>(from space: Space, _ template: repeat each Pattern) -> Self {
        .take(space: space.name, .init(TypedTemplate(repeat each template).template))
    }

    /// Takes the oldest match, if there is one.
    public static func takeIfAny<each Pattern: FieldPattern>(
        from space: Space, _ template: repeat each Pattern
    ) -> Self {
        .takeIfAny(space: space.name, .init(TypedTemplate(repeat each template).template))
    }

    /// Finds the oldest match, which stays in the space. The transaction fails if there is none.
    public static func read<each Pattern: FieldPattern>(from space: Space, _ template: repeat each Pattern) -> Self {
        .read(space: space.name, .init(TypedTemplate(repeat each template).template))
    }

    /// Makes the transaction fail if there is a match.
    public static func absent<each Pattern: FieldPattern>(from space: Space, _ template: repeat each Pattern) -> Self {
        .absent(space: space.name, .init(TypedTemplate(repeat each template).template))
    }

    /// Replaces the tuple that an earlier `read` has found. The guard is step 0.
    public static func replace<each Field: FieldValue>(step: Int, with fields: repeat each Field) -> Self {
        .replace(step: step, .init(Tuple(repeat each fields)))
    }
}

extension Transaction.TupleExpression {
    init(_ tuple: Tuple) { self.init(tuple.fields.map { .value($0) }) }
}

extension Transaction.TemplateExpression {
    init(_ template: Template) { self.init(template.fields.map { .plain($0) }) }
    /// Matches tuples that are equal to this one.
    init(equalTo tuple: Tuple) { self.init(tuple.fields.map { .plain(.literal($0)) }) }
}
