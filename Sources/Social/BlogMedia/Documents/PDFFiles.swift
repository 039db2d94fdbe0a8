import Blobs
import BlogIndexing
import BlogModel
import BlogStore
import InputFiles
import Localization
import Pictures
import Semaphores
import TupleSpace

/// Stores and opens the PDFs of posts. Each has a picture's record and blob, so it is counted, copied and deleted like one.
package struct PDFFiles: Sendable {
    package static let byteLimit = PictureFile.byteLimit
    /// Some programs write other bytes before the header. PDF readers look this far for it.
    package static let headerBytes = 1_024
    package static let tooLarge = BlogError(
        .invalid, "A PDF has at most \(byteLimit >> 20) MB, and this one has more. Make it smaller first.")

    let pictures: PictureService

    /// - Parameter bytes: the first `headerBytes` of a file.
    package static func isPDF(beginning bytes: [UInt8]) -> Bool {
        guard let header = bytes.firstRange(of: Array("%PDF-".utf8)) else { return false }
        if header.lowerBound == 0 { return true }
        // A ZIP or tar archive may begin with a PDF, and a picture's comment may mention one.
        let isArchive = bytes.starts(with: "PK".utf8) || bytes.dropFirst(257).starts(with: "ustar".utf8)
        return !isArchive && PictureFile.format(beginning: bytes) == nil
            && !PictureFile.isVideoOrSound(beginning: bytes)
    }

    func store(_ file: TemporaryFile, named name: String, description: String, as user: SignedInUser) async throws
        -> AttachedPicture
    {
        guard file.byteCount <= Self.byteLimit else { throw Self.tooLarge }
        try pictures.checkRoom(for: file.byteCount, of: user)
        var files = try await pictures.videoTurns.run { try await pictures.files(of: file.bytes(), nil) }
        files.name = FileLabel(name: name, byteCount: file.byteCount).name
        let record = PictureRecord(
            owner: user.name, type: ServedType.pdf.rawValue, description: description, width: 0, height: 0, files: files
        )
        return try await pictures.write(record, as: user)
    }

    /// Opens a PDF for its owner, or for somebody who can now read a post with it.
    /// - Parameter seesReports: whether the reader also gets the files of reported posts.
    /// - Returns: nil if there is no such PDF, or the reader may not have it.
    package func open(_ id: TupleID, for reader: Reader?, seesReports: Bool = false) async throws
        -> (label: FileLabel, file: ServedPicture)?
    {
        guard pictures.index.isServing else { throw BlogError.reading }
        let stored = try await pictures.image(id)
        let record = pictures.index.read {
            $0.pictureAccess.download(id, stored, for: reader, seesReports: seesReports)
        }
        guard let record, let label = record.label else { return nil }
        let found = FoundPicture(record: record, content: .null, isForAll: false)
        return (label, try await pictures.open(found, isSmall: false))
    }
}

extension PictureService {
    package var pdfs: PDFFiles { PDFFiles(pictures: self) }
}
