import Foundation
import StarlingClient
import TupleJSON
import TupleSpace

/// A job says in JSON what it does.
struct PlayedJob {
    private struct Failed: Error, CustomStringConvertible {
        var description: String
    }

    private let members: JSON
    private let name: String

    init(_ text: String) throws {
        members = try JSONText.parse(text)
        guard case .string(let name)? = members["name"] else { throw Request.Missing(name: "name") }
        self.name = name
    }

    private func seconds(_ name: String) -> Double {
        switch members[name] {
        case .int(let seconds)?: Double(seconds)
        case .double(let seconds)?: seconds
        default: 0
        }
    }

    /// - Returns: its result.
    func play(_ output: Output, _ client: StarlingClient) async throws -> String {
        await output.say(["begun": .string(name)])
        if case .bool(true)? = members["dies"] { kill(getpid(), SIGKILL) }
        if case .bool(true)? = members["exits"] { exit(3) }
        // Without letting other tasks run.
        if seconds("computes") > 0 { usleep(UInt32(seconds("computes") * 1_000_000)) }
        if seconds("waits") > 0 { try await Task.sleep(for: .seconds(seconds("waits"))) }
        if case .bool(true)? = members["asks"] { _ = try await client.count(Template([.any]), in: "anything") }
        if seconds("later") > 0 { throw RetryLater(after: .seconds(seconds("later"))) }
        if case .bool(true)? = members["fails"] { throw Failed(description: name) }
        if case .bool(true)? = members["permanent"] { throw PermanentError(name) }
        if case .bool(true)? = members["nothing"] { return "" }
        if case .int(let size)? = members["returns"] { return String(repeating: "x", count: Int(size)) }
        return name
    }
}
