import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// A picture, video, sound or PDF that came with a post's form.
struct EnteredPicture: Sendable {
    var image: AttachedPicture
    /// The address of a picture or poster that the owner can see, even before it is posted.
    var address: String?
    /// The digest of the file's bytes.
    var digest: [UInt8] = []
    var isProcessing = false

    init(_ shown: ShownPicture) {
        image = shown.image
        address = shown.thumbnail
    }

    var view: PictureView {
        PictureView(id: "\(image.id)", url: address, description: image.description, fileName: image.label?.name)
    }
}

extension ShownPicture {
    /// Nil for a sound, and for a video that has no poster yet.
    var thumbnail: String? { small?.address ?? (kind.isPicture ? address : nil) }
}

/// Reads and stores the files that come with a post's form.
struct FormAttachments: PagePart {
    /// How long a form waits for the conversion of its video.
    private static let conversionWait = Duration.seconds(8)
    /// A page has only the first few fields. Its script adds the others.
    private static let fieldNumbers = 1...BlogLimits.picturesPerClubPost
    private static let expiredAttachment = BlogError(.notFound, "An attachment has expired. Choose it again.")

    let parts: PageParts

    /// Stores each file for a while, so that a form that is shown again still has it.
    /// - Parameter isConfirmed: false if another site may have sent the form. It then changes no stored description.
    /// - Parameter suffix: the end of the fields' names, for a later post of a thread.
    /// - Returns: the stored files, and the problems and descriptions of the others. `refusals` has the problems of new files, by their fields.
    func pictures(
        _ form: Parameters, suffix: String = "", of user: SignedInUser, isConfirmed: Bool = true
    ) async throws -> (
        pictures: [EnteredPicture], problems: [Phrase], descriptions: [Int: String], refusals: [Int: Phrase]
    ) {
        var (pictures, problems) = try await uploadedEarlier(form, suffix: suffix, of: user, isConfirmed: isConfirmed)
        var descriptions = Self.descriptions(form, suffix: suffix)
        var refusals: [Int: Phrase] = [:]
        let chosen = Self.fieldNumbers.flatMap { index in
            let files = (form.allUploads["picture\(index)\(suffix)"] ?? []).filter { !$0.fileName.isEmpty }
            return files.enumerated().map { (index: index, file: $1, isFirst: $0 == 0, isAlone: files.count == 1) }
        }
        let (most, room) = (BlogLimits.picturesPerClubPost, max(0, BlogLimits.picturesPerClubPost - pictures.count))
        for (index, file, isFirst, isAlone) in chosen.prefix(room) {
            func refuse(_ reason: Phrase) {
                refusals[index] = reason
                problems.append(Self.problem(reason, withFile: file, at: isAlone ? index : nil))
            }
            do {
                // A field's description is for its first file.
                let description = isFirst ? descriptions[index] ?? "" : ""
                let image = try await self.pictures.upload(
                    file, description: description, takesPDF: true, as: user, limits)
                pictures.append(try await picture(image.id, of: user, waiting: Self.conversionWait))
                if isFirst { descriptions[index] = nil }
            } catch let problem as BlogError where problem.kind != .signedOut {
                refuse(problem.phrase)
            } catch let error as APIError where error.status == .tooManyRequests {
                // The other files would get the same refusal.
                refuse(Language.waiting(error))
                break
            }
        }
        if chosen.count > room {
            problems.append(Phrase("A post has at most \(most) attachments. Files left out: \(chosen.count - room)."))
        }
        return (pictures, problems, descriptions, refusals)
    }

    /// Stores the files of all posts of a form.
    /// - Returns: their problems, in the user's language.
    func addPictures(
        to entered: inout EnteredPost, _ form: Parameters, of user: SignedInUser, isConfirmed: Bool = true,
        _ say: Language
    ) async throws -> [String] {
        let first = try await pictures(form, of: user, isConfirmed: isConfirmed)
        (entered.pictures, entered.descriptions) = (first.pictures, first.descriptions)
        entered.refusals = first.refusals.mapValues { say($0.sentence) }
        var problems = first.problems.map { say($0.sentence) }
        for (index, part) in entered.parts.enumerated() {
            let found = try await pictures(form, suffix: part.suffix, of: user, isConfirmed: isConfirmed)
            (entered.parts[index].pictures, entered.parts[index].descriptions) = (found.pictures, found.descriptions)
            entered.parts[index].refusals = found.refusals.mapValues { say($0.sentence) }
            problems += found.problems.map { say("Post \(index + 2): \(say($0.sentence))") }
        }
        return problems
    }

    /// - Parameter index: nil if the file's field has several.
    private static func problem(_ phrase: Phrase, withFile file: UploadedFile, at index: Int?) -> Phrase {
        guard let index else { return Phrase("File \(file.fileName.clipped(to: 60)): \(phrase)") }
        let isPicture = file.fileName.lowercased().contains(#/\.(jpe?g|png|gif|webp|hei[cf]|avif)$/#)
        return isPicture ? Phrase("Picture \(index): \(phrase)") : Phrase("File \(index): \(phrase)")
    }

    /// The typed descriptions, by the numbers of their fields.
    static func descriptions(_ form: Parameters, suffix: String = "") -> [Int: String] {
        fieldNumbers.reduce(into: [:]) { descriptions, index in
            if let text = form["description\(index)\(suffix)"], !text.isEmpty { descriptions[index] = text }
        }
    }

    /// Files that were uploaded before, with the descriptions that the form gives them.
    private func uploadedEarlier(_ form: Parameters, suffix: String, of user: SignedInUser, isConfirmed: Bool)
        async throws -> (
            [EnteredPicture], [Phrase]
        )
    {
        var (pictures, problems): ([EnteredPicture], [Phrase]) = ([], [])
        // An edit may have a full set of old files and one of new files. The microblog then names the limit.
        for text in form.all("media\(suffix)").prefix(2 * BlogLimits.picturesPerClubPost) {
            do {
                var picture = try await picture(TupleID(text) ?? .zero, of: user, waiting: Self.conversionWait)
                if let typed = form["about\(text)"]?.replacing("\r\n", with: "\n"), typed != picture.image.description {
                    if isConfirmed { _ = try await self.pictures.describe(picture.image.id, typed, as: user) }
                    picture.image.description = typed
                }
                pictures.append(picture)
            } catch let problem as BlogError where problem.kind != .signedOut {
                problems.append(problem.phrase)
            }
        }
        return (pictures, problems)
    }

    /// - Throws: a `BlogError` if the user has no such file, or if its conversion has failed.
    func picture(_ id: TupleID, of user: SignedInUser, waiting time: Duration) async throws -> EnteredPicture {
        guard var record = try await pictures.image(id), record.owner == user.name else {
            throw Self.expiredAttachment
        }
        if record.isProcessing { record = await pictures.processed(id, within: time) ?? record }
        if let problem = record.problem { throw problem }
        var picture = EnteredPicture(pictures.shown(AttachedPicture(id, record), of: user.name, for: user.name))
        picture.digest = try await pictures.digest(ofPicture: id)
        picture.isProcessing = record.isProcessing
        return picture
    }

    /// - Parameter user: nil drops the files.
    func formWithFiles(
        _ context: RequestContext, by user: SignedInUser?, upTo limit: Int = GatewayLimits.sentPicturesBytes
    ) async throws -> Parameters {
        try await Parameters.read(
            context, upTo: limit,
            uploadsTo: try user.map { try pictures.uploads.request(by: $0.name) })
    }
}

extension PagePart {
    var attachments: FormAttachments { FormAttachments(parts: parts) }
}
