import HTTPServer
import Localization
import Microblog
import Pictures

extension PictureService {
    /// Stores a picture from the page or from an app. Both have the same count.
    package func upload(
        _ file: UploadedFile, for use: PictureRequest.Use = .post, description: String = "", as user: SignedInUser,
        _ limits: RequestLimits
    ) async throws -> AttachedPicture {
        if user.role != .admin { try limits.count(.image, of: user.name.text) }
        guard let content = file.content else {
            if file.isEmpty { throw BlogError(.invalid, "The file is empty.") }
            guard file.isVideoOrSound else { throw BlogError(.tooManyBytes(limit: PictureFile.byteLimit)) }
            await checkVideo()
            throw takesVideo && use == .post ? BlogError(video: .tooManyBytes) : BlogError(.videoOrSound)
        }
        return try await upload(content, for: use, description: description, as: user)
    }
}
