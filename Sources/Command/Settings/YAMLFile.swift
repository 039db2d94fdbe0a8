import Foundation
import InputFiles
import TupleJSON
import YAMLNodes

/// Reads YAML files that people write. Error messages contain the line.
enum YAMLFile {
    /// The mapping at the top level of the file; empty for an empty file.
    static func read(_ path: String) throws(CLIError) -> [YAMLNode.Entry] {
        let text = try UserFile.text(path, .settings)
        let root: YAMLNode?
        do {
            root = try YAMLNode.parse(text)
        } catch {
            let (line, problem) = YAMLMistake.explain(error, in: text)
            throw failure(path, line, problem)
        }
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
