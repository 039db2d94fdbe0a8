/// The renderer's unit of work, with all inclusions already resolved. Templates that include the same text share its memory.
enum Instruction: Sendable {
    case text([UInt8])
    case value(FieldPath, isEscaped: Bool)
    case section(FieldPath, isInverted: Bool, [Instruction])
}

/// Replaces partials, parents and blocks by their contents, so that rendering looks up no templates and cannot fail.
struct TemplateInliner {
    private let trees: [String: [TemplatePart]]
    /// The template whose parts are being inlined.
    private var template: String
    /// The contents that the including templates give to blocks.
    private var blocks: [String: [Instruction]] = [:]
    /// The open sections, blocks and inclusions. Its limit also stops a template that includes itself.
    private var depth = 0

    static func instructions(of template: String, in trees: [String: [TemplatePart]]) throws(TemplateError)
        -> [Instruction]
    {
        try TemplateInliner(trees: trees, template: template).inline(trees[template] ?? [])
    }

    private func inline(_ parts: [TemplatePart]) throws(TemplateError) -> [Instruction] {
        guard depth <= TemplateLibrary.maximumDepth else {
            throw TemplateError(
                template, "it includes itself, or is nested more than \(TemplateLibrary.maximumDepth) deep")
        }
        var inner = self
        inner.depth += 1
        var instructions: [Instruction] = []
        for part in parts {
            switch part {
            case .text(let bytes):
                instructions.append(.text(bytes))
            case .value(let path, let isEscaped):
                instructions.append(.value(path, isEscaped: isEscaped))
            case .section(let path, let isInverted, let content):
                instructions.append(.section(path, isInverted: isInverted, try inner.inline(content)))
            case .block(let name, let defaultContent):
                if let content = blocks[name] {
                    instructions += content
                } else {
                    instructions += try inner.inline(defaultContent)
                }
            case .inclusion(let name, let contents, let line):
                guard let tree = trees[name] else {
                    throw TemplateError(template, line: line, "there is no template \(name)")
                }
                var included = inner
                included.template = name
                // The outermost template decides on a block's content.
                for (block, content) in contents where blocks[block] == nil {
                    included.blocks[block] = try inner.inline(content)
                }
                instructions += try included.inline(tree)
            }
        }
        return instructions
    }
}
