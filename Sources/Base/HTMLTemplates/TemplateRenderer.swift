/// Fills `output` by following instructions, and looks up their fields in the view. Each page needs a new renderer.
struct TemplateRenderer {
    private(set) var output: [UInt8] = []
    /// The raw tags that got a text, and the escaping tags that got `HTML`.
    private(set) var mismatches: [FieldPath] = []
    /// The fields of the view, followed by those of the open sections. `run(_:in:)` keeps each buffer alive. Searching
    /// arrays would count a reference for each scope and tag.
    private var scopes: [UnsafeBufferPointer<ViewValue.Field>] = []

    init() {
        scopes.reserveCapacity(8)
        // The frame of a page alone takes half of this.
        output.reserveCapacity(16 << 10)
    }

    /// - Parameter scope: the view, or the value of a section.
    mutating func run(_ content: [Instruction], in scope: ViewValue) {
        guard case .fields(let fields) = scope else { return follow(content, innermost: scope) }
        fields.withUnsafeBufferPointer { fields in
            scopes.append(fields)
            follow(content, innermost: scope)
            scopes.removeLast()
        }
    }

    private mutating func follow(_ instructions: [Instruction], innermost: ViewValue) {
        let span = instructions.span
        for index in span.indices { follow(span[index], innermost: innermost) }
    }

    private mutating func follow(_ instruction: Instruction, innermost: ViewValue) {
        switch instruction {
        case .text(let bytes):
            output.append(contentsOf: bytes)
        case .value(let path, let isEscaped):
            switch value(at: path, innermost: innermost) {
            case .text(let text):
                if !isEscaped { mismatches.append(path) }
                HTMLEscaping.append(text, isEscaped: true, to: &output)
            case .html(let html):
                if isEscaped { mismatches.append(path) }
                HTMLEscaping.append(html.markup, isEscaped: isEscaped, to: &output)
            case .truth(let isTrue): output.append(contentsOf: String(isTrue).utf8)
            case .list, .fields, nil: break
            }
        case .section(let path, let isInverted, let content):
            guard let value = value(at: path, innermost: innermost), !value.skipsSections else {
                if isInverted { follow(content, innermost: innermost) }
                return
            }
            guard !isInverted else { return }
            switch value {
            // A truth value is no scope, so `{{.}}` keeps its meaning inside a condition.
            case .truth: follow(content, innermost: innermost)
            case .list(let elements): for element in elements { run(content, in: element) }
            case .text, .html, .fields: run(content, in: value)
            }
        }
    }

    /// This function searches the scopes for the path's first word, from the inside out. The other words name fields within that value.
    private func value(at path: FieldPath, innermost: ViewValue) -> ViewValue? {
        guard !path.isEmpty else { return innermost }
        for index in scopes.indices.reversed() {
            guard var value = scopes[index].value(named: path[0]) else { continue }
            for place in 1..<path.count {
                guard case .fields(let fields) = value,
                    let inner = fields.withUnsafeBufferPointer({ $0.value(named: path[place]) })
                else { return nil }
                value = inner
            }
            return value
        }
        return nil
    }
}
