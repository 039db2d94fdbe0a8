import HTTPServer
import MicroblogHTTP
import HTTPTypes
import Localization
import Microblog
import TupleSpace

/// A picture that came with a post's form.
struct Picture: Sendable {
    var image: AttachedPicture
    /// The address at which the owner can see the picture, even before it is posted.
    var address: String
    /// The digest of the picture's bytes.
    var digest: [UInt8]

    func view(_ say: Language) -> PictureView {
        PictureView(
            id: "\(image.id)", url: address,
            description: image.description.isEmpty ? say("Picture without a description") : image.description)
    }
}

extension WebPages {
    /// Stores each picture for a while, so that a form that is shown again still has it.
    /// - Returns: the stored pictures, and the problems and descriptions of the others.
    func pictures(
        _ form: Parameters, of user: SignedInUser
    ) async throws -> (pictures: [Picture], problems: [Phrase], descriptions: [Int: String]) {
        var (pictures, problems) = try await kept(form, of: user)
        var descriptions = Self.descriptions(form)
        for place in 1...BlogLimits.picturesPerPost {
            guard let sent = form.uploads["picture\(place)"], !sent.fileName.isEmpty else { continue }
            do {
                let description = descriptions[place] ?? ""
                let image = try await microblog.pictures.upload(sent, description: description, as: user, limits)
                pictures.append(try await picture(image, of: user))
                descriptions[place] = nil
            } catch let problem as BlogError where problem.kind != .signedOut {
                problems.append(Phrase("Picture \(place): \(problem.phrase)"))
            } catch let error as APIError where error.status == .tooManyRequests {
                problems.append(Phrase("Picture \(place): \(Language.waiting(error))"))
            }
        }
        return (pictures, problems, descriptions)
    }

    /// The typed descriptions, by the numbers of their fields.
    static func descriptions(_ form: Parameters) -> [Int: String] {
        (1...BlogLimits.picturesPerPost).reduce(into: [:]) { descriptions, place in
            if let text = form["description\(place)"], !text.isEmpty { descriptions[place] = text }
        }
    }

    /// Pictures that came with the form when it was sent before.
    func kept(_ form: Parameters, of user: SignedInUser) async throws -> (pictures: [Picture], problems: [Phrase]) {
        var (pictures, problems): ([Picture], [Phrase]) = ([], [])
        for text in form.all("media").prefix(BlogLimits.picturesPerPost) {
            guard let id = UInt64(text).map(TupleID.init), let record = try await microblog.pictures.image(id),
                record.owner == user.name
            else {
                problems.append(Phrase("A picture has expired. Choose it again."))
                continue
            }
            pictures.append(try await picture(AttachedPicture(id, record), of: user))
        }
        return (pictures, problems)
    }

    private func picture(_ image: AttachedPicture, of user: SignedInUser) async throws -> Picture {
        let shown = microblog.pictures.shown(image, of: user.name, for: user.name)
        return Picture(
            image: image, address: shown.small?.address ?? shown.address,
            digest: try await microblog.pictures.digest(ofPicture: image.id))
    }
}
