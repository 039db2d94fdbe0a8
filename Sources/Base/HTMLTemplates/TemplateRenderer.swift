/// Fills `output` by following instructions, and looks up their fields in the view. Each page needs a new renderer.
struct TemplateRenderer {
    private(set) var output: [UInt8] = []
    /// The raw tags that got a text, and the escaping tags that got `HTML`.
    private(set) var mismatches: [FieldPath] = []
    /// The view, followed by the values of the open sections.
    private var scopes: [ViewValue]

    init(view: ViewValue) {
        scopes = [view]
        scopes.reserveCapacity(8)
        // The frame of a page alone takes half of this.
        output.reserveCapacity(16 << 10)
    }

    mutating func run(_ instructions: [Instruction]) {
        for instruction in instructions {
            switch instruction {
            case .text(let bytes):
                output.append(contentsOf: bytes)
            case .value(let path, let isEscaped):
                switch value(at: path) {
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
                section(content, for: value(at: path), isInverted: isInverted)
            }
        }
    }

    private mutating func section(_ content: [Instruction], for value: ViewValue?, isInverted: Bool) {
        guard let value, !value.skipsSections else {
            if isInverted { run(content) }
            return
        }
        guard !isInverted else { return }
        switch value {
        // A truth value is no scope, so `{{.}}` keeps its meaning inside a condition.
        case .truth: run(content)
        case .list(let elements): for element in elements { run(content, in: element) }
        case .text, .html, .fields: run(content, in: value)
        }
    }

    private mutating func run(_ content: [Instruction], in scope: ViewValue) {
        scopes.append(scope)
        run(content)
        scopes.removeLast()
    }

    /// This function searches the scopes for the path's first word, from the inside out. The other words name fields within that value.
    private func value(at path: FieldPath) -> ViewValue? {
        guard let first = path.first else { return scopes.last }
        for index in scopes.indices.reversed() {
            guard var value = scopes[index].field(first) else { continue }
            for place in 1..<path.count {
                guard let inner = value.field(path[place]) else { return nil }
                value = inner
            }
            return value
        }
        return nil
    }
}
