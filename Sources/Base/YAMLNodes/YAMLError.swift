/// The reason why a text was refused.
public struct YAMLError: Error, Equatable, CustomStringConvertible {
    public enum Problem: Equatable, Sendable {
        /// libyaml's own words.
        case syntax(String, context: Context?)
        case unknownAlias(String)
        case repeatedKey(String, firstLine: Int)
        case keyIsNotScalar
        case secondDocument
        case tooDeep, tooManyNodes, tooMuchText, tooManyDirectives
    }

    /// The construct that libyaml was reading, such as "while scanning a quoted scalar", and its first line.
    public struct Context: Equatable, Sendable {
        public let text: String
        public let line: Int
    }

    public let problem: Problem
    /// The line at which the problem was noticed, counted from 1.
    public let line: Int

    init(_ problem: Problem, line: Int) {
        self.problem = problem
        self.line = line
    }

    /// The problem without its line.
    public var description: String {
        switch problem {
        case .syntax(let text, _): "this is not YAML: \(text)"
        case .unknownAlias(let name): "the alias *\(name) needs an earlier value with the anchor &\(name)"
        case .repeatedKey(let key, let first):
            "\(key) appears twice" + (first == line ? "" : ", first in line \(first)")
        case .keyIsNotScalar: "a key must be a plain value, not a list or a mapping"
        case .secondDocument: "a second document begins here, but only one is allowed"
        case .tooDeep: "lists and mappings may be nested at most \(YAMLLimits.depth) deep"
        case .tooManyNodes: "there are more than \(YAMLLimits.nodes) values, counting those that aliases repeat"
        case .tooMuchText: "the values have more than \(YAMLLimits.textBytes) bytes, counting those that aliases repeat"
        case .tooManyDirectives: "there are more than \(YAMLLimits.tagDirectives) %TAG directives"
        }
    }
}
