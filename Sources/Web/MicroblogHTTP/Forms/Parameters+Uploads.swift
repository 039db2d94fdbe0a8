import HTTPServer
import HTTPMessages
import InputFiles
import Localization
import Microblog
import Pictures

extension GatewayLimits {
    /// Bytes of the text in a form with files: a whole thread of the longest posts, in any script.
    package static let postFormBytes = 2 * formBytes
    /// Bytes of a request with files from an app: a video and its thumbnail at their largest size, and the form around them.
    package static let uploadBytes = VideoLimits.bytes + PictureFile.byteLimit + formBytes
    /// The chosen files of a form. Each stays open until the request ends.
    package static let filesPerForm = 200
}

/// A file that was sent with a form, and is stored on the disk.
package struct UploadedFile: Sendable {
    package var fileName: String
    package fileprivate(set) var isEmpty = true
    /// The first bytes, which tell the kind of file.
    fileprivate(set) var beginning: [UInt8] = []
    /// Nil also if the file is larger than its kind may be. The rest of the form is still there.
    package fileprivate(set) var content: TemporaryFile?
    /// Counts the file's bytes against the limits of uploads, as long as this file exists.
    fileprivate let request: UploadSpace.Request?

    package var isVideoOrSound: Bool { PictureFile.isVideoOrSound(beginning: Array(beginning.prefix(12))) }
}

extension Parameters {
    /// Reads a form with pictures, which are written to the disk as they arrive.
    /// - Parameter limit: bytes of the whole body. A longer one is refused, with all its fields.
    /// - Parameter request: the upload's space on the disk. If nil, the files are dropped.
    package static func read(
        _ context: RequestContext, upTo limit: Int, uploadsTo request: UploadSpace.Request?
    ) async throws -> Parameters {
        guard context.mediaType == "multipart/form-data",
            let boundary = Multipart.boundary(context.request.headers[.contentType] ?? "")
        else { return try await read(context) }
        // A visitor gets their text back, too, but may not keep the server reading for long.
        let limit = request == nil ? min(limit, GatewayLimits.uploadBytes) : limit
        let phrase = BlogError.tooLargeAttachment.phrase
        var tooLarge = APIError(.contentTooLarge, "too-large", phrase.description)
        tooLarge.phrase = phrase
        do { try context.checkBodyLength(upTo: limit) } catch { throw tooLarge }
        var form = FormWithFiles(boundary: boundary, request)
        var count = 0
        for try await buffer in context.request.body {
            count += buffer.count
            guard count <= limit else { throw tooLarge }
            let before = form.memoryBytes
            try form.add(buffer)
            try context.memory?.add(form.memoryBytes - before)
        }
        return try Parameters(context.query + form.values(), uploads: form.files)
    }
}

/// A form as it arrives.
private struct FormWithFiles {
    private var reader: MultipartReader
    private let request: UploadSpace.Request?
    private var texts: [(name: String, content: [UInt8])] = []
    private var uploads: [(name: String, file: UploadedFile)] = []
    /// Whether the part that is arriving is a file.
    private var isInFile = false
    private var textBytes = 0
    private var nameBytes = 0

    var files: [String: [UploadedFile]] { Dictionary(uploads.map { ($0.name, [$0.file]) }, uniquingKeysWith: +) }

    /// The texts are copied once.
    var memoryBytes: Int { 2 * textBytes + nameBytes }

    init(boundary: String, _ request: UploadSpace.Request?) {
        reader = MultipartReader(boundary: boundary)
        self.request = request
    }

    mutating func add(_ bytes: some Sequence<UInt8>) throws {
        var events: [MultipartReader.Event] = []
        try reader.add(bytes) { events.append($0) }
        for event in events {
            switch event {
            case .part(let part):
                nameBytes += part.name.utf8.count + (part.fileName?.utf8.count ?? 0)
                isInFile = part.fileName != nil
                if let name = part.fileName {
                    uploads.append((part.name, UploadedFile(fileName: name, request: request)))
                } else {
                    texts.append((part.name, []))
                }
            case .content(let content):
                if isInFile { try addToFile(content) } else { try addText(content) }
            }
        }
    }

    private mutating func addText(_ content: ArraySlice<UInt8>) throws {
        textBytes += content.count
        guard textBytes <= GatewayLimits.postFormBytes else {
            throw APIError(
                .contentTooLarge, "too-large", "the text fields are larger than \(GatewayLimits.postFormBytes) bytes")
        }
        texts[texts.count - 1].content += content
    }

    private mutating func addToFile(_ content: ArraySlice<UInt8>) throws {
        var file = uploads[uploads.count - 1].file
        defer { uploads[uploads.count - 1].file = file }
        file.beginning += content.prefix(PDFFiles.headerBytes - file.beginning.count)
        if file.isEmpty {
            guard uploads.count(where: { !$0.file.isEmpty }) < GatewayLimits.filesPerForm else {
                throw APIError(.contentTooLarge, "too-large", "a form has at most \(GatewayLimits.filesPerForm) files")
            }
            file.content = try request?.file()
        }
        file.isEmpty = false
        guard let request, let kept = file.content else { return }
        guard kept.byteCount + content.count <= (file.isVideoOrSound ? VideoLimits.bytes : PictureFile.byteLimit) else {
            file.content = nil
            return
        }
        try request.append(content, to: kept)
    }

    func values() throws -> [(name: String, value: String)] {
        try reader.end()
        return texts.map { ($0.name, String(decoding: $0.content, as: UTF8.self)) }
    }
}
