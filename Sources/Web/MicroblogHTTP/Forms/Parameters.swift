import HTTPServer
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace
import WebBasics

/// The parameters of a request to the Mastodon API. Clients send them in the URL, as a form, as JSON, or with files.
package struct Parameters: Sendable {
    /// All parameters except files.
    package private(set) var values: [(name: String, value: String)]
    package private(set) var files: [String: Multipart.Part] = [:]
    /// Files that were written to the disk while the form was read.
    package let allUploads: [String: [UploadedFile]]
    /// The names of lists and objects that were sent empty.
    private var emptied: Set<String> = []
    /// The names of members that were sent as `null`. For most members, this means the same as leaving them out.
    private var nulls: Set<String> = []

    /// Takes the values of a form that was already read.
    package init(_ values: [(name: String, value: String)], uploads: [String: [UploadedFile]] = [:]) {
        self.values = values
        allUploads = uploads
    }

    /// The last file of each field.
    package var uploads: [String: UploadedFile] { allUploads.compactMapValues(\.last) }

    package static func read(_ context: RequestContext, upTo limit: Int = GatewayLimits.formBytes) async throws
        -> Parameters
    {
        // Some apps send the parameters of a GET request as JSON.
        let method = context.request.method
        guard method != .get && method != .head || context.hasJSONBody else {
            return Parameters(context.query)
        }
        return try Parameters(context, body: try await context.body(upTo: limit))
    }

    /// - Parameter body: the request's whole body.
    package init(_ context: RequestContext, body: [UInt8]) throws {
        self.init(context.query)
        guard !body.isEmpty else { return }
        switch context.mediaType {
        case "application/json": add(try JSONParser.parse(body), "")
        case "multipart/form-data":
            guard let boundary = Multipart.boundary(context.request.headers[.contentType] ?? "") else {
                throw APIError.malformed("a multipart body needs a boundary")
            }
            for part in try Multipart(body, boundary: boundary).parts {
                if part.fileName != nil {
                    files[part.name] = part
                } else {
                    values.append((part.name, String(decoding: part.content, as: UTF8.self)))
                }
            }
        default:
            guard let text = String(validating: body, as: UTF8.self), let pairs = PercentCoding.pairs(text) else {
                throw APIError.malformed("the body is neither JSON nor a form in UTF-8")
            }
            values += pairs
        }
    }

    /// Adds JSON under the names that forms use for nested values: `a[b]`, `a[]` for each element, and `a[0][b]` if the elements have members.
    private mutating func add(_ json: JSON, _ name: String) {
        // Each nested value repeats the whole name, which could fill the memory. No parameter has such a long name.
        guard name.utf8.count <= Self.nameBytes else { return }
        switch json {
        case .null: nulls.insert(name)
        case .bool(let value): values.append((name, value ? "true" : "false"))
        case .int(let number): values.append((name, String(number)))
        case .double(let number): values.append((name, String(number)))
        case .string(let text): values.append((name, text))
        case .array(let elements):
            if elements.isEmpty { emptied.insert(name) }
            for (place, element) in elements.enumerated() {
                if case .object = element { add(element, "\(name)[\(place)]") } else { add(element, name + "[]") }
            }
        case .object(let members):
            if members.isEmpty { emptied.insert(name) }
            for member in members { add(member.value, name.isEmpty ? member.name : "\(name)[\(member.name)]") }
        }
    }

    private static let nameBytes = 256

    /// Bytes of all parameters except files.
    package var textBytes: Int { values.reduce(0) { $0 + $1.value.utf8.count } }

    package subscript(name: String) -> String? { values.last { $0.name == name }?.value }

    /// The elements of an array. Clients write `a`, `a[]` or `a[0]`.
    package func all(_ name: String) -> [String] {
        values.filter { pair in
            guard pair.name.hasPrefix(name) else { return false }
            let rest = pair.name.dropFirst(name.count)
            return rest.isEmpty
                || rest.hasPrefix("[") && rest.hasSuffix("]") && rest.dropFirst().dropLast().allSatisfy(\.isNumber)
        }.map(\.value)
    }

    /// The elements of an array of objects: `a[0][b]`, or `a[][b]`, where a repeated member begins a new object. Nil if the array was not sent.
    package func objects(_ name: String) -> [[String: String]]? {
        var (objects, last): ([Int: [String: String]], Int) = ([:], 0)
        for (path, value) in values where path.hasPrefix("\(name)[") {
            guard let parts = path.dropFirst(name.count).wholeMatch(of: #/\[(\d*)\]\[(\w+)\]/#) else { continue }
            let member = String(parts.2)
            if parts.1.isEmpty, objects[last]?[member] != nil { last += 1 }
            objects[Int(parts.1) ?? last, default: [:]][member] = value
        }
        if objects.isEmpty, !emptied.contains(name) { return nil }
        return objects.sorted { $0.key < $1.key }.map(\.value)
    }

    package func isNull(_ name: String) -> Bool { nulls.contains(name) }

    /// Whether a list was sent, even an empty one.
    package func has(_ name: String) -> Bool { emptied.contains(name) || !all(name).isEmpty }

    package func flag(_ name: String) -> Bool { self[name].map(Self.isTrue) ?? false }

    /// Accepts every spelling that clients use. As in Mastodon, everything is true that does not say no.
    package static func isTrue(_ text: String) -> Bool {
        !["", "0", "false", "f", "off", "no"].contains(text.trimmed.lowercased())
    }

    package func id(_ name: String) throws(APIError) -> TupleID? {
        guard let text = self[name]?.trimmed, !text.isEmpty else { return nil }
        guard let id = TupleID(text) else { throw .malformed("'\(name)' is an id, and not '\(text.prefix(64))'") }
        return id
    }

    package func required(_ name: String) throws(APIError) -> String {
        guard let text = self[name], !text.isEmpty else {
            throw APIError(.unprocessableContent, "invalid", "'\(name)' is missing")
        }
        return text
    }

    package func page(default defaultLimit: Int = 20, maximum: Int = 40) throws(APIError) -> StatusPage {
        StatusPage(
            limit: limit(default: defaultLimit, maximum: maximum), maxID: pageBound("max_id"),
            sinceID: pageBound("since_id"),
            minID: pageBound("min_id"))
    }

    /// The number of entries on a page. An empty text and a word count as no limit.
    package func limit(default defaultLimit: Int, maximum: Int) -> Int {
        guard let limit = hint("limit") else { return defaultLimit }
        return Int(min(max(limit.magnitude, 1), UInt(maximum)))
    }

    /// The id at which a page begins. A word counts as 0, as in Mastodon.
    private func pageBound(_ name: String) -> TupleID? {
        guard let text = self[name], !text.isEmpty else { return nil }
        let digits = text.utf8.prefix { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
        return digits.isEmpty ? .zero : TupleID(Substring(digits)) ?? .max
    }
}
