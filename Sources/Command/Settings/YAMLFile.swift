import Foundation
import InputFiles
import TupleJSON
import YAMLNodes

/// Reads YAML files that people write. Error messages contain the line.
enum YAMLFile {
    /// Each mistake of syntax needs another pass over the file. After this many, it is probably no YAML at all.
    private static let mostMistakes = 20

    /// The mapping at the top level of the file; empty for an empty file.
    static func read(_ path: String) throws(CLIError) -> [YAMLNode.Entry] {
        var mistakes = Mistakes()
        let entries = try read(path, noting: &mistakes)
        try mistakes.requireNone()
        return entries
    }

    /// Reads the file without its malformed lines.
    /// - Throws: all mistakes so far, if the rest of the file makes no sense without such a line.
    static func read(_ path: String, noting mistakes: inout Mistakes) throws(CLIError) -> [YAMLNode.Entry] {
        var lines = try UserFile.text(path, .settings).split(separator: "\n", omittingEmptySubsequences: false)
        for _ in 0..<mostMistakes {
            let text = lines.joined(separator: "\n")
            do {
                let root = try YAMLNode.parse(text)
                guard let entries = mistakes.attempt({ try entries(of: root, in: text, path) }) else { break }
                return entries
            } catch {
                let (line, problem) = YAMLMistake.explain(error, in: text)
                mistakes.add(failure(path, line, problem))
                guard standsAlone(line - 1, in: lines) else { break }
                lines[line - 1] = ""
            }
        }
        throw mistakes.error
    }

    /// Whether the line begins with a name, and no later line belongs to it.
    private static func standsAlone(_ index: Int, in lines: [Substring]) -> Bool {
        func first(_ line: Substring) -> Character? { line.first { !$0.isWhitespace } }
        func depth(_ line: Substring) -> Int { line.prefix { $0 == " " || $0 == "-" }.count }
        guard lines.indices.contains(index), first(lines[index])?.isLetter == true else { return false }
        let next = lines[(index + 1)...].first { first($0) ?? "#" != "#" }
        return depth(next ?? "") <= depth(lines[index])
    }

    private static func entries(of root: YAMLNode?, in text: String, _ path: String) throws(CLIError) -> [YAMLNode
        .Entry]
    {
        // A lone `---` is a document with an empty value.
        guard let root, root.scalar?.text.isEmpty != true else { return [] }
        guard let mapping = root.mapping else {
            // The parser takes `http:*:7480` for a single word.
            let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
            // The parser also counts rare line ends, such as U+2028.
            if root.scalar != nil, root.line <= lines.count, let mistake = YAMLMistake.mistake(in: lines[root.line - 1])
            {
                throw failure(path, root.line, mistake)
            }
            throw CLIError(.wrongUsage, "\(path.inOneLine) must be a YAML mapping, as in `servers: 127.0.0.1:7460`")
        }
        return mapping
    }

    static func failure(_ path: String, _ line: Int, _ problem: String) -> CLIError {
        CLIError(.wrongUsage, "\(location(path, line)): \(problem)")
    }

    /// The file and a line, for error messages.
    static func location(_ path: String, _ line: Int) -> String { "\(path.inOneLine), line \(line)" }

    /// Resolves a path that a file contains, relative to that file.
    static func path(_ path: String, in directory: String) -> String {
        let path = UserDirectories.expanded(path)
        guard !path.isEmpty else { return path }
        return URL(fileURLWithPath: path, relativeTo: URL(fileURLWithPath: directory, isDirectory: true))
            .standardizedFileURL.path
    }

    /// Converts a value to JSON. Quoted scalars are always strings.
    static func json(_ node: YAMLNode) -> JSON {
        switch node.content {
        case .scalar(let scalar):
            if scalar.isNull { return .null }
            if let value = scalar.int { return .int(Int64(value)) }
            if let value = scalar.double { return .double(value) }
            if let value = scalar.bool { return .bool(value) }
            return .string(scalar.text)
        case .sequence(let items): return .array(items.map(json))
        case .mapping(let entries): return .object(entries.map { .init($0.key, json($0.value)) })
        }
    }
}
