import Foundation
import InputFiles
import TupleJSON
import YAMLNodes

/// Reads YAML files that people write. Error messages contain the line.
enum YAMLFile {
    /// The mapping at the top level of the file; empty for an empty file.
    static func read(_ path: String) throws(CLIError) -> Node.Mapping {
        let text = try UserFile.text(path, .settings)
        let root: Node?
        do {
            root = try Yams.compose(yaml: text)
        } catch {
            let (line, problem) = YAMLMistake.explain(error, in: text)
            throw CLIError(.wrongUsage, "\(path.inOneLine)\(line.map { ", line \($0)" } ?? ""): \(problem)")
        }
        // A file of comments only is an empty document.
        guard let root, root.scalar?.string.isEmpty != true, !text.allSatisfy(\.isWhitespace) else { return [:] }
        guard let mapping = root.mapping else {
            // The parser takes `http:*:7480` for a single word.
            let line = root.mark?.line ?? 1
            let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
            // The parser also counts rare line ends, such as U+2028.
            if root.scalar != nil, line <= lines.count, let mistake = YAMLMistake.mistake(in: lines[line - 1]) {
                throw failure(path, root, mistake)
            }
            throw CLIError(.wrongUsage, "\(path.inOneLine) must be a YAML mapping, as in `servers: 127.0.0.1:7460`")
        }
        return mapping
    }

    static func failure(_ path: String, _ node: Node, _ problem: String) -> CLIError {
        CLIError(.wrongUsage, "\(place(path, node)): \(problem)")
    }

    /// The file and the line of a node, for error messages.
    static func place(_ path: String, _ node: Node) -> String {
        path.inOneLine + (node.mark.map { ", line \($0.line)" } ?? "")
    }

    /// Resolves a path that a file contains, relative to that file.
    static func path(_ path: String, in directory: String) -> String {
        let path = UserDirectories.expanded(path)
        guard !path.isEmpty else { return path }
        return URL(fileURLWithPath: path, relativeTo: URL(fileURLWithPath: directory, isDirectory: true))
            .standardizedFileURL.path
    }

    /// Converts a value to JSON. Quoted scalars are always strings.
    static func json(_ node: Node) -> JSON {
        switch node {
        case .scalar(let scalar):
            guard scalar.style == .any || scalar.style == .plain else { return .string(scalar.string) }
            if node.null != nil { return .null }
            if let value = node.int { return .int(Int64(value)) }
            if let value = node.float, value.isFinite { return .double(value) }
            if let value = node.bool { return .bool(value) }
            return .string(scalar.string)
        case .sequence(let sequence): return .array(sequence.map(json))
        case .mapping(let mapping): return .object(mapping.map { .init($0.key.string ?? "?", json($0.value)) })
        case .alias: return .null
        }
    }
}
