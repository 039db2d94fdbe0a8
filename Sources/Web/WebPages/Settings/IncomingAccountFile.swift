import AccountArchives
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog

/// An uploaded file with a user's own data. It is read as it arrives, because archives are much larger than the data that is kept of them.
struct IncomingAccountFile {
    typealias Content = Result<ImportedData, BlogError>

    /// The form without the file's content.
    var form: Parameters
    var content: Content

    private static let noFile = BlogError(.invalid, "Choose a file first.")

    private static func incoming(
        _ context: RequestContext, to imports: ImportService, by name: AccountName
    ) -> IncomingData {
        let formerly = context.origin.knownAddresses().map(\.description)
        return IncomingData(to: imports, by: name, address: context.origin.baseURL, formerly: formerly)
    }

    /// Reads a file from a browser's form.
    static func read(
        form context: RequestContext, for imports: ImportService, by name: AccountName
    ) async throws -> IncomingAccountFile {
        guard context.mediaType == "multipart/form-data",
            let boundary = Multipart.boundary(context.request.headers[.contentType] ?? "")
        else {
            return IncomingAccountFile(form: try await Parameters.read(context), content: .failure(noFile))
        }
        var parts = FileForm(boundary: boundary)
        var (form, hasContent): (Parameters?, Bool) = (nil, false)
        let data = incoming(context, to: imports, by: name)
        let content = try await read(context, data) { bytes in
            let content = parts.add(bytes)
            guard parts.rest.count <= GatewayLimits.formBytes else { throw APIError.tooLarge(GatewayLimits.formBytes) }
            hasContent = hasContent || !content.isEmpty
            return content
        } name: {
            form = try Parameters(context, body: parts.rest)
            return form?.files["file"]?.fileName ?? ""
        }
        // Browsers send an empty file if the user has chosen none.
        guard hasContent else { return IncomingAccountFile(form: form ?? Parameters([]), content: .failure(noFile)) }
        return IncomingAccountFile(form: form ?? Parameters([]), content: content)
    }

    /// Reads a file that a program sends as the whole body. The query parameter `name` holds the file's name.
    static func read(_ context: RequestContext, for imports: ImportService, by name: AccountName) async throws
        -> Content
    {
        try await read(context, incoming(context, to: imports, by: name)) {
            $0
        } name: {
            context.query.first { $0.name == "name" }?.value ?? ""
        }
    }

    /// - Parameters:
    ///   - content: extracts the file's bytes from a piece of the body.
    ///   - name: returns the file's name. It is called at the end of the body.
    private static func read(
        _ context: RequestContext, _ data: IncomingData, _ content: ([UInt8]) throws -> [UInt8],
        name: () throws -> String
    ) async throws -> Content {
        try context.checkBodyLength(upTo: GatewayLimits.ownArchiveBytes)
        var data = data
        // Read the rest of a bad file, too. The form's token comes with it, and shows that the form is ours.
        var problem: BlogError?
        var count = 0
        for try await part in context.request.body {
            if !data.isPacked { try context.memory?.add(2 * part.count) }
            count += part.count
            let limit = data.isPacked ? GatewayLimits.ownArchiveBytes : GatewayLimits.ownDataBytes
            guard count <= limit else { throw APIError.tooLarge(limit) }
            let bytes = try content(part)
            guard problem == nil else { continue }
            do throws(BlogError) { try data.add(bytes) } catch { problem = error }
        }
        let name = try name()
        do throws(BlogError) {
            if let problem { throw problem }
            return .success(try data.end(fileName: name))
        } catch {
            return .failure(error)
        }
    }
}

/// Separates the content of a form's first file from the rest of the form, while the form arrives.
struct FileForm {
    private enum ParserState {
        case before, within, after
    }

    /// The form without the file's content.
    private(set) var rest: [UInt8] = []
    /// The last bytes of the file so far, which may be the beginning of `mark`.
    private var pending: [UInt8] = []
    private var parserState = ParserState.before
    /// The boundary that ends the file.
    private let mark: [UInt8]

    init(boundary: String) { mark = Array("\r\n--\(boundary)".utf8) }

    /// - Returns: the bytes that belong to the file's content.
    mutating func add(_ bytes: some Sequence<UInt8>) -> [UInt8] {
        guard parserState == .within else {
            rest += bytes
            guard parserState == .before, let name = Multipart.find(Array("filename=".utf8), in: rest[...]),
                let head = Multipart.find(Array("\r\n\r\n".utf8), in: rest[name.upperBound...])
            else { return [] }
            parserState = .within
            let content = rest[head.upperBound...]
            rest.removeSubrange(head.upperBound...)
            return add(Array(content))
        }
        pending += bytes
        if let end = Multipart.find(mark, in: pending[...]) {
            parserState = .after
            rest += pending[end.lowerBound...]
            defer { pending = [] }
            return Array(pending[..<end.lowerBound])
        }
        let content = pending.dropLast(mark.count - 1)
        pending.removeFirst(content.count)
        return Array(content)
    }
}
