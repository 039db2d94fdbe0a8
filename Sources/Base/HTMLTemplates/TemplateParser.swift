/// A node in the tree of one template. It may refer to other templates.
enum TemplatePart {
    case text([UInt8])
    case value(FieldPath, isEscaped: Bool)
    case section(FieldPath, isInverted: Bool, [TemplatePart])
    case block(String, defaultContent: [TemplatePart])
    /// Another template, with the contents for its blocks. A partial has none.
    case inclusion(String, blocks: [String: [TemplatePart]], line: Int)
}

/// The words of a name such as `frame.title`. The name `.` has none.
typealias FieldPath = [FieldName]

/// Builds the tree of a template by matching its opening and closing tags.
enum TemplateParser {
    static func parse(_ source: String, of template: String) throws(TemplateError) -> [TemplatePart] {
        let (tags, rest) = try TemplateScanner.scan(source, of: template)
        // Each open tag, with the parts that precede it at its own level.
        var open: [(tag: TemplateTag, siblings: [TemplatePart])] = []
        var parts: [TemplatePart] = []
        for tag in tags {
            if !tag.textBefore.isEmpty { parts.append(.text(Array(tag.textBefore))) }
            switch tag.kind {
            case .escaped, .raw:
                parts.append(.value(path(tag), isEscaped: tag.kind == .escaped))
            case .partial:
                parts.append(.inclusion(tag.name, blocks: [:], line: tag.line))
            case .section, .invertedSection, .parent, .block:
                guard open.count < TemplateLibrary.maximumDepth else {
                    throw TemplateError(
                        template, line: tag.line, "tags are nested more than \(TemplateLibrary.maximumDepth) deep")
                }
                open.append((tag, parts))
                parts = []
            case .end:
                guard let (opening, siblings) = open.popLast(), opening.name == tag.name else {
                    throw TemplateError(
                        template, line: tag.line, "{{/\(tag.name)}} does not close the innermost open tag")
                }
                parts = siblings + [part(opening, content: parts)]
            }
        }
        if let tag = open.last?.tag { throw TemplateError(template, line: tag.line, "{{/\(tag.name)}} is missing") }
        return rest.isEmpty ? parts : parts + [.text(Array(rest))]
    }

    private static func part(_ opening: TemplateTag, content: [TemplatePart]) -> TemplatePart {
        switch opening.kind {
        case .block:
            return .block(opening.name, defaultContent: content)
        case .parent:
            // Mustache ignores everything else inside a parent's tags.
            var blocks: [String: [TemplatePart]] = [:]
            for case .block(let name, let content) in content { blocks[name] = content }
            return .inclusion(opening.name, blocks: blocks, line: opening.line)
        default:
            return .section(path(opening), isInverted: opening.kind == .invertedSection, content)
        }
    }

    private static func path(_ tag: TemplateTag) -> FieldPath {
        tag.name.split(separator: ".").map { FieldName(String($0)) }
    }
}
