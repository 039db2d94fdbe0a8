import HTTPServer
import Localization
import Microblog
import Pictures

extension PictureService {
    /// Stores a picture from the page or from an app. Both have the same count.
    package func upload(
        _ file: UploadedFile, for use: PictureRequest.Use = .post, description: String = "", takesPDF: Bool = false,
        as user: SignedInUser,
        _ limits: RequestLimits
    ) async throws -> AttachedPicture {
        if user.role != .admin { try limits.count(.image, of: user.name.text) }
        guard let content = file.content else {
            if file.isEmpty { throw BlogError(.invalid, "The file is empty.") }
            if takesPDF, PDFFiles.isPDF(beginning: file.beginning) { throw PDFFiles.tooLarge }
            guard file.isVideoOrSound else { throw BlogError(.tooManyBytes(limit: PictureFile.byteLimit)) }
            await checkVideo()
            throw takesVideo && use == .post ? BlogError(video: .tooManyBytes) : BlogError(.videoOrSound)
        }
        // Browsers escape these three characters in a file's name.
        let name =
            takesPDF
            ? file.fileName.replacing("%22", with: "\"").replacing("%0D", with: " ").replacing("%0A", with: " ") : nil
        return try await upload(content, named: name, for: use, description: description, as: user)
    }
}
