import CSandbox

/// The sandbox of a process that decodes a stranger's picture. The process can compute, and write its result. `Sources/Base/CSandbox/sandbox.c` has the
/// allowed system calls, and the reasons for them.
public struct PictureSandbox: OptionSet, Sendable {
    public let rawValue: Int32

    public init(rawValue: Int32) { self.rawValue = rawValue }

    /// seccomp refuses all system calls that a decoder does not need.
    public static let calls = PictureSandbox(rawValue: Int32(starling_sandbox_calls))
    /// Landlock refuses files, TCP ports, and signals to other processes.
    public static let files = PictureSandbox(rawValue: Int32(starling_sandbox_files))

    /// Enters the sandbox for good. Libraries must be loaded before, and no second thread may run.
    /// - Returns: the parts of the sandbox that the kernel supports.
    package static func enter() -> PictureSandbox { PictureSandbox(rawValue: starling_sandbox_enter()) }

    private static let names: [(PictureSandbox, String)] = [(.calls, "seccomp"), (.files, "landlock")]

    /// The sandbox as the command prints it.
    var text: String {
        let held = Self.names.filter { contains($0.0) }.map(\.1)
        return held.isEmpty ? "none" : held.joined(separator: " ")
    }

    init(text: Substring) {
        self = text.split(separator: " ").reduce(into: []) { sandbox, word in
            for (part, name) in Self.names where name == word { sandbox.insert(part) }
        }
    }

    /// A warning for an operator's log; nil if there is none.
    var warning: String? {
        guard !contains(.calls) else { return nil }
        let rest = contains(.files) ? "Landlock still keeps it" : "Only its own limits keep it"
        return "pictures are decoded without seccomp, which this system does not offer: \(rest) from files. "
            + "See docs/threat-model.md, \"Pictures\""
    }

    /// The name of the forbidden system call that ended a process, from the end of its output; nil if it ended otherwise.
    static func forbiddenCall(status: Int32, output: [UInt8]) -> String? {
        guard status == Int32(starling_sandbox_status) else { return nil }
        let words = String(decoding: output.suffix(20), as: UTF8.self).split(whereSeparator: \.isWhitespace)
        guard words.count >= 2, words[words.count - 2] == "forbidden", let number = Int32(words[words.count - 1])
        else { return nil }
        return starling_call_name(number).map { String(cString: $0) } ?? "number \(number)"
    }
}
