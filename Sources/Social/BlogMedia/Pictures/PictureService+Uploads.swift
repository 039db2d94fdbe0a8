import Blobs
import BlogModel
import BlogStore
import InputFiles
import Localization
import Pictures
import Semaphores
import TupleSpace

/// The limits for pictures at this server, as they are now.
package struct PictureLimits: Equatable, Sendable {
    package var bytes: Int
    package var pixels: Int
    package var formats: [PictureFormat]
}

extension PictureService {
    package func pictureLimits() async -> PictureLimits {
        let abilities = await processor.abilities()
        let formats = Self.formats(abilities)
        if abilities?.hasSizes ?? false {
            return PictureLimits(bytes: PictureFile.byteLimit, pixels: ProcessedPicture.pixelLimit, formats: formats)
        }
        return PictureLimits(
            bytes: PictureFile.byteLimit,
            pixels: PictureFile.pixelLimit,
            formats: formats)
    }

    /// The formats that this server reads, as far as it knows by now.
    package var pictureFormats: [PictureFormat] { Self.formats(processor.knownAbilities) }

    /// The picture types that people can choose, for the `accept` attribute of a form. HEIC is left out, so that iPhones send a JPEG
    /// instead: their HEIC files can be newer than this server's libheif.
    package var pictureTypes: String { pictureFormats.filter { $0 != .heic }.flatMap(\.types).joined(separator: ",") }

    private static func formats(_ abilities: PictureAbilities?) -> [PictureFormat] {
        PictureFormat.allCases.filter { abilities?.formats.contains($0) ?? $0.isShown }
    }

    /// Stores a picture: upright, in two sizes, and without data about the place and the camera. A post's file may also be a video or sound.
    /// - Parameter name: the file's name, if it may also be a PDF.
    package func upload(
        _ file: TemporaryFile, named name: String? = nil, for use: PictureRequest.Use = .post, description: String,
        as user: SignedInUser
    ) async throws -> AttachedPicture {
        try Self.check(description)
        do {
            if let name, PDFFiles.isPDF(beginning: try file.bytes(upTo: PDFFiles.headerBytes)) {
                return try await pdfs.store(file, named: name, description: description, as: user)
            }
            if use == .post, PictureFile.isVideoOrSound(beginning: try file.bytes(upTo: 64)) {
                return try await uploadVideo(file, description: description, as: user)
            }
            // Limit the number of pictures in memory. A picture gives up its turn before it is stored, which may take long.
            let made = try await turns.run {
                guard file.byteCount <= PictureFile.byteLimit else {
                    throw PictureError.tooManyBytes(limit: PictureFile.byteLimit)
                }
                return try await processor.process(file, PictureRequest(use, byteLimit: PictureFile.byteLimit))
            }
            return try await keep(made, description: description, as: user)
        } catch let error as VideoError {
            throw BlogError(video: error)
        } catch let failure as BlobFailure {
            throw BlogError(storing: failure)
        } catch PictureError.unreadable where use == .post {
            guard name != nil else { throw unreadable }
            throw BlogError(
                .invalid, "\(unreadable.phrase) You can also attach a PDF of up to \(PDFFiles.byteLimit >> 20) MB.")
        } catch let error as PictureError {
            throw BlogError(error, reading: pictureFormats)
        } catch let error as InputError {
            throw BlogError(.notReady, Phrase(verbatim: error.description.sentence))
        }
    }

    private var unreadable: BlogError {
        guard takesVideo else { return BlogError(.unreadable, reading: pictureFormats) }
        return BlogError(
            .invalid,
            "This is not a picture, video or audio file that this server can read. It reads \(pictureFormats.names), MP4, MOV, WebM, MP3, M4A, Ogg, FLAC and WAV."
        )
    }

    static func check(_ description: String) throws {
        guard description.count <= BlogLimits.pictureDescriptionLength,
            description.utf8.count <= BlogLimits.pictureDescriptionLength * 4
        else {
            throw BlogError(.invalid, "A description has at most \(BlogLimits.pictureDescriptionLength) characters.")
        }
    }

    private func keep(
        _ made: ProcessedPicture, description: String, as user: SignedInUser
    ) async throws -> AttachedPicture {
        var record = PictureRecord(
            owner: user.name, type: made.full.format.rawValue, description: description, width: made.full.width,
            height: made.full.height)
        try checkRoom(for: made.full.bytes.count + (made.small?.bytes.count ?? 0), of: user)
        record.files = try await files(of: made.full.bytes, made)
        return try await write(record, as: user)
    }

    /// Writes the tuple of an upload, which expires unless something shows it.
    func write(_ record: PictureRecord, lease: Timeout? = nil, as user: SignedInUser)
        async throws -> AttachedPicture
    {
        // Make sure that the secret exists, because it signs the picture's address.
        _ = try await database.clusterSecret()
        // The server writes the tuple, because it has checked the bytes.
        var transaction = try BlogTransaction(for: user, atLeast: .user)
        let written = transaction.add(
            .write(record.fields(), to: BlogSpaces.media, lease: lease ?? .lasting(looseImageLifetime)))
        return AttachedPicture(try await database.commit(transaction).id(of: written), record)
    }

    /// Stores the files of a picture outside the tuplespace, both sizes at the same time.
    func files(of bytes: [UInt8], _ made: ProcessedPicture?) async throws -> PictureRecord.Files {
        do {
            async let small = store(made?.small)
            var files = PictureRecord.Files(full: try await blobs.add(bytes), byteCount: bytes.count)
            files.small = try await small
            files.blurhash = made?.blurhash
            files.isAnimated = made?.isAnimated ?? false
            return files
        } catch let failure as BlobFailure {
            throw BlogError(storing: failure)
        }
    }

    func store(_ version: PictureVersion?) async throws -> PictureRecord.Small? {
        guard let version else { return nil }
        return PictureRecord.Small(
            blob: try await blobs.add(version.bytes), byteCount: version.bytes.count, width: version.width,
            height: version.height)
    }
}

extension BlogError {
    fileprivate init(storing failure: BlobFailure) {
        self =
            failure.kind == .outOfOrder
            ? BlogError(.outOfOrder, "Pictures cannot be stored now. Everything else works.")
            : BlogError(.notReady, Phrase(verbatim: failure.description.sentence))
    }

    /// - Parameter formats: the formats that this server reads.
    package init(
        _ error: PictureError, reading formats: [PictureFormat] = PictureFormat.allCases.filter(\.isShown)
    ) {
        let phrase: Phrase =
            switch error {
            case .unreadable:
                Phrase("This is not a picture that this server can read. It reads \(formats.names).")
            case .damaged: Phrase("This picture is damaged, or a part of it is missing. Send it again.")
            case .tooMuchWork: Phrase("This picture cannot be read here: it is damaged or too complex.")
            case .unsupported(let format):
                Phrase("This server cannot read \(format.name) pictures. Save it as a JPEG first.")
            case .unknownLayout(let format):
                Phrase("This server cannot read this kind of \(format.name) picture. Save it as a JPEG first.")
            case .videoOrSound: Phrase("Videos and audio cannot be posted here, only pictures.")
            case .tooManyBytes(let limit):
                Phrase("A picture has at most \(limit >> 20) MB, and this one has more. Make it smaller first.")
            case .tooManyPixels(let limit, let width, let height):
                Phrase("A picture has at most \(limit) pixels; this one has \(width) by \(height).")
            // The picture processor has only English messages.
            case .refused, .busy: Phrase(verbatim: error.description)
            }
        self.init(error.isFinal ? .invalid : .notReady, phrase)
    }
}
