/// The kind of an attachment, by its name in the Mastodon API. Code that shows attachments asks for the traits.
@usableFromInline package enum MediaKind: String, Sendable {
    case image, video, audio
    /// A video without sound, which is played like a GIF.
    case gifv
    /// A local file that is only downloaded. The Mastodon API has no such kind, so apps get a link.
    case pdf
    /// A file that browsers cannot show safely, or whose kind is from a later release.
    case unknown

    /// How readers get an attachment.
    @usableFromInline package enum Presentation: Sendable { case picture, videoPlayer, audioPlayer, link }

    package struct Traits: Sendable {
        package let presentation: Presentation
        /// Whether it repeats without sound.
        package let loops: Bool
        /// Whether it must be its post's only attachment. Apps and Mastodon show nothing beside it.
        package let standsAlone: Bool
    }

    package var traits: Traits {
        switch self {
        case .image: Traits(presentation: .picture, loops: false, standsAlone: false)
        case .video: Traits(presentation: .videoPlayer, loops: false, standsAlone: true)
        case .gifv: Traits(presentation: .videoPlayer, loops: true, standsAlone: false)
        case .audio: Traits(presentation: .audioPlayer, loops: false, standsAlone: true)
        case .pdf, .unknown: Traits(presentation: .link, loops: false, standsAlone: false)
        }
    }

    package var isPicture: Bool { traits.presentation == .picture }

    package init(stored name: String) { self = Self(rawValue: name) ?? .unknown }
}
