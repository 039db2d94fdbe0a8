import Foundation
import StarlingClient
import TupleJSON
import TupleSpace

/// One line of the suite's.
struct Request: Sendable {
    let id: JSON
    let what: String
    private let members: JSON

    struct Missing: Error, CustomStringConvertible {
        var name: String
        var description: String { "'\(name)' is missing, or not what it should be" }
    }

    init(_ line: String) throws {
        members = try JSONText.parse(line)
        guard let id = members["id"], case .string(let what)? = members["do"] else { throw Missing(name: "id or do") }
        (self.id, self.what) = (id, what)
    }

    func text(_ name: String) throws -> String {
        guard case .string(let text)? = members[name] else { throw Missing(name: name) }
        return text
    }

    func texts(_ name: String) throws -> [String] {
        guard case .array(let elements)? = members[name] else { throw Missing(name: name) }
        return elements.compactMap { if case .string(let text) = $0 { text } else { nil } }
    }

    func jobOptions() -> JobOptions {
        let given = members["options"]
        func text(_ json: JSON?) -> String? { if case .string(let text)? = json { text } else { nil } }
        func list(_ name: String) -> [JSON] { if case .array(let elements)? = given?[name] { elements } else { [] } }
        func duration(_ json: JSON?) -> Duration? { json?.integer.map { Duration.seconds($0) } }
        return JobOptions(
            priority: text(given?["priority"]).flatMap(JobPriority.init) ?? .normal,
            attempts: given?["attempts"]?.integer.map { Int($0) }, limit: duration(given?["limit"]),
            unique: text(given?["unique"]), then: list("then").compactMap(text),
            backoff: list("backoff").compactMap(duration),
            headers: text(given?["headers"]?["trace"]).map { ["trace": $0] } ?? [:])
    }

    var delay: Duration { .seconds(members["options"]?["delay"]?.integer ?? 0) }

    func number(_ name: String) throws -> UInt64 {
        guard let number = members[name]?.integer else { throw Missing(name: name) }
        return UInt64(number)
    }

    func tuple() throws -> Tuple { try TupleJSON.tuple(members["tuple"] ?? .null) }

    func template() throws -> Template { try TemplateJSON.template(members["template"] ?? .null) }

    /// For ever if it is absent.
    func seconds(_ name: String) -> Timeout {
        switch members[name] {
        case .int(let seconds)?: .seconds(Double(seconds))
        case .double(let seconds)?: .seconds(seconds)
        default: .forever
        }
    }

    /// The steps that write a job's results.
    func results() throws -> [Transaction.Step] {
        guard case .array(let results)? = members["results"] else { return [] }
        return try results.map { result -> Transaction.Step in
            guard case .array(let parts) = result, parts.count == 2, case .string(let space) = parts[0] else {
                throw Missing(name: "results")
            }
            let fields = try TupleJSON.tuple(parts[1]).fields
            return .write(space: space, Transaction.TupleExpression(fields.map { .value($0) }), lease: .forever)
        }
    }
}

/// Writes one line after another.
actor Output {
    func say(_ line: JSON) { FileHandle.standardOutput.write(Data((line.text + "\n").utf8)) }

    /// Says what comes of a request.
    nonisolated func answer(_ request: Request, _ work: @Sendable () async throws -> JSON) async {
        do {
            await say(["id": request.id, "value": try await work()])
        } catch let failure as Failure {
            await say(["id": request.id, "error": .string(failure.code.rawValue), "message": .string(failure.message)])
        } catch let loss as LockLost {
            await say(["id": request.id, "error": "lock-lost", "message": .string("\(loss)")])
        } catch {
            await say(["id": request.id, "error": "failed", "message": .string("\(error)")])
        }
    }
}
