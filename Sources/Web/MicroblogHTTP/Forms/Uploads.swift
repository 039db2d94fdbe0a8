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
            // Most videos are larger than pictures may be.
            let isVideo = PictureFile.isVideoOrSound(beginning: file.beginning)
            throw BlogError(isVideo ? .videoOrSound : .tooManyBytes(limit: PictureFile.byteLimit))
        }
        return try await upload(content, for: use, description: description, as: user)
    }
}
