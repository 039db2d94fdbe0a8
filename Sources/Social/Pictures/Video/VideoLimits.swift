/// The limits for video and audio that people upload.
public enum VideoLimits {
    /// The size of an upload, and of the file that is made of it. Mastodon takes no larger ones.
    public static let bytes = 99 << 20
    /// The pixels of a frame: 4K.
    public static let pixels = 4_096 * 2_304
    /// Larger frames are converted, because Mastodon does not take them.
    public static let copiedPixels = 3_840 * 2_160
    /// The frames of a video that must be converted: twenty minutes at 30 frames a second.
    public static let frames = 36_000
    /// Faster videos are converted to half this rate.
    public static let frameRate = 120
    public static let videoMinutes = 60
    public static let audioMinutes = 240
    /// The uploads of one user that may wait for their conversion.
    public static let waiting = 20
    /// A conversion is given up after this many attempts, in case that it is what ends the servers.
    public static let attempts = 3
    /// An upload is given up if it waits for this long while no server converts anything.
    public static let strandedMinutes = 60

    /// The media types that forms and apps offer.
    public static let types = [
        "video/mp4", "video/quicktime", "video/webm", "video/x-matroska", "video/ogg", "video/3gpp", "video/x-m4v",
        "video/x-msvideo", "video/mpeg", "video/mp2t",
        "audio/mpeg", "audio/mp3", "audio/mp4", "audio/m4a", "audio/x-m4a", "audio/aac", "audio/ogg", "audio/webm",
        "audio/flac", "audio/wav",
        "audio/x-wav", "audio/wave", "audio/3gpp", "audio/amr", "audio/aiff",
    ]
}
