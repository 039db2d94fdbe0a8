/// The media types of stored files. Browsers run no scripts in any of them but PDF, which is served only as a download.
package enum ServedType: String, CaseIterable, Sendable {
    case jpg = "image/jpeg"
    case png = "image/png"
    case gif = "image/gif"
    case webp = "image/webp"
    case mp4 = "video/mp4"
    case m4a = "audio/mp4"
    case mp3 = "audio/mpeg"
    case pdf = "application/pdf"

    package var fileExtension: String { "\(self)" }
}
