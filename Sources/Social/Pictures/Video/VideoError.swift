/// The reason why a video or sound is refused for good. The raw values are stored with failed uploads.
public enum VideoError: String, Error, Sendable, CaseIterable {
    /// It is damaged, incomplete, or in a format that is not allowed.
    case unreadable
    case tooManyBytes = "too-many-bytes"
    case tooManyPixels = "too-many-pixels"
    case tooLong = "too-long"
    /// The conversion exceeded its time or memory, or was interrupted too often.
    case tooMuchWork = "too-much-work"
    /// The server that accepted the upload has left, and no other one can convert it.
    case noServer = "no-server"
}
