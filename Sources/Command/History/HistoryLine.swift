import InputFiles
import PluralNouns
import TupleJSON
import TupleSpace

/// A line of a history in the legacy recovery server's format: an event in one user's tuplespace.
struct ManifestLine {
    var name: String
    var event: String
    /// The tuple as JSON text, for a write, take or delete.
    var message: String

    /// The line as JSON. The message is a string that contains JSON text, as the legacy recovery server expects.
    var text: String {
        let json: JSON = ["name": .string(name), "event": .string(event), "message": .string(message)]
        return json.text
    }
}

enum HistoryLine {
    enum Event: String {
        case write, take, delete
    }

    /// The line is not about a tuple.
    case nothing
    case event(Event, name: String, Tuple)
    case unusable(reason: String, Suspicion)

    init(_ line: InputLines.Line) {
        let text = String(validating: line.bytes, as: UTF8.self)
        do throws(JSONText.Invalid) {
            if line.isCut {
                throw JSONText.Invalid(description: "longer than \(InputKind.historyLine.bytes, "byte")")
            }
            guard let text else { throw JSONText.Invalid(description: "not UTF-8") }
            self = try Self.read(text)
        } catch {
            self = .unusable(
                reason: error.description,
                Suspicion(ofLine: text ?? String(decoding: line.bytes, as: UTF8.self), isCut: line.isCut))
        }
    }

    private static func read(_ text: String) throws(JSONText.Invalid) -> HistoryLine {
        guard case .object(let members) = try JSONText.parse(text) else {
            throw JSONText.Invalid(description: #"a line is {"name":…,"event":…,"message":…}"#)
        }
        let fields = Dictionary(members.map { ($0.name, $0.value) }) { first, _ in first }
        guard case .string(let name)? = fields["name"], case .string(let word)? = fields["event"],
            let message = fields["message"]
        else { throw JSONText.Invalid(description: "name, event or message is missing") }
        if ["start", "adapter"].contains(word) { return .nothing }
        guard let event = Event(rawValue: word) else {
            throw JSONText.Invalid(
                description: "the event \(word.prefix(40)) is not known: start, adapter, write, take and delete are")
        }
        let tuple = try tuple(message)
        do throws(Failure) {
            try tuple.validate()
        } catch {
            throw JSONText.Invalid(description: error.message)
        }
        return .event(event, name: name, tuple)
    }

    fileprivate static func tuple(_ message: JSON) throws(JSONText.Invalid) -> Tuple {
        if case .string(let text) = message { try PlainJSON.tuple(text) } else { try PlainJSON.tuple(message) }
    }
}

/// The tuples that an invalid line may have deleted. They are not imported, because somebody may have deleted them on
/// purpose.
enum Suspicion {
    case nothing
    /// Tuples whose JSON text contains these parts in this order. Anything may be between the parts.
    case parts([ArraySlice<UInt8>])
    case anything

    /// - Parameter text: the line, with U+FFFD in place of invalid UTF-8.
    init(ofLine text: String, isCut: Bool) {
        // A truncated line is no JSON, and parsing millions of bytes would only take time.
        guard !isCut, let json = try? JSONText.parse(text) else {
            self = Self.isCutWrite(text) ? .nothing : .anything
            return
        }
        if let event = json.member("event"), ["write", "start", "adapter"].contains(event) {
            self = .nothing
        } else if let message = json["message"], let tuple = try? HistoryLine.tuple(message) {
            let text = PlainJSON.text(tuple).unicodeScalars
            let parts = text.split(separator: "\u{FFFD}", omittingEmptySubsequences: false)
            self = .parts(parts.map { Array(String($0).utf8)[...] })
        } else {
            self = .anything
        }
    }

    /// Whether the line is the first half of one that deletes nothing. A server that died while it wrote a line left such a half. There must be
    /// no other line after it in the same line.
    private static func isCutWrite(_ text: String) -> Bool {
        guard let head = text.prefixMatch(of: #/\s*\{[^{]*?"event"\s*:\s*"(write|start|adapter)"/#) else {
            return false
        }
        let rest = text[head.range.upperBound...].utf8
        return !zip(rest, rest.dropFirst()).contains { $0 == UInt8(ascii: "{") && $1 == UInt8(ascii: "\"") }
    }

    /// - Parameter tuple: the tuple as JSON text.
    func concerns(_ tuple: [UInt8]) -> Bool {
        guard case .parts(let parts) = self else { if case .anything = self { return true } else { return false } }
        guard let first = parts.first, let last = parts.last, tuple.starts(with: first) else { return false }
        if parts.count == 1 { return tuple.count == first.count }
        var rest = tuple[first.count...]
        for part in parts.dropFirst().dropLast() where !part.isEmpty {
            guard let found = rest.firstRange(of: part) else { return false }
            rest = rest[found.upperBound...]
        }
        return rest.count >= last.count && rest.suffix(last.count).elementsEqual(last)
    }
}
