import Localization
import Pictures

extension BlogError {
    /// For a file whose kind nobody has looked at.
    package static let tooLargeAttachment = BlogError(
        .invalid,
        "This is too large: a picture has at most \(PictureFile.byteLimit >> 20) MB, and a video or audio file \(VideoLimits.bytes >> 20) MB."
    )
    package static let stillProcessing = BlogError(
        .invalid, "The attachment is still being converted. Try again in a moment.")

    package init(video error: VideoError) {
        let phrase: Phrase =
            switch error {
            case .unreadable:
                Phrase(
                    "This video or audio file is damaged, incomplete, or in a format that this server cannot read. Save it as MP4 or MP3, and try again."
                )
            case .tooManyBytes:
                Phrase(
                    "A video or audio file has at most \(VideoLimits.bytes >> 20) MB. Shorten this one, or save it in a lower quality."
                )
            case .tooManyPixels:
                Phrase(
                    "A video has at most \(VideoLimits.pixels) pixels in a frame (4K). Save this one in a lower resolution."
                )
            case .tooLong:
                Phrase(
                    "This is too long. A video has at most \(VideoLimits.videoMinutes) minutes, and audio at most \(VideoLimits.audioMinutes) minutes."
                )
            case .tooMuchWork:
                Phrase("This file could not be converted. Shorten it, or save it as MP4 with H.264 and AAC.")
            case .noServer:
                Phrase(
                    "No server of this site can convert this file any more. Save it as MP4 with H.264 and AAC, without HDR."
                )
            }
        self.init(.invalid, phrase)
    }
}
