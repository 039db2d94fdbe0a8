import Foundation
import TupleJSON

extension Note {
    package struct Attachment: Sendable {
        /// Empty if there is none.
        package var description: String
        package var url: String?
        /// The media type, such as `image/png`; empty if the document does not say.
        package var mediaType: String
        package var kind: MediaKind
        /// In pixels; nil if the document does not say.
        package var size: (width: Int, height: Int)?
        package var milliseconds: Int?
        /// The address of a still picture.
        package var poster: String?
        package var blurhash: String?
        /// The point that stays visible if the picture is cropped, such as `0.25,-0.5`.
        package var focus: String?
    }
}

extension Note.Attachment {
    /// The attachments of a note, and the note itself if it is a video, a sound or a picture.
    static func all(in note: JSON) -> [Self] {
        let files = (note["attachment"]?.values ?? []).prefix(100).filter { file in
            file.string == nil
                && (!file.types.contains("Link")
                    || kind(ofType: file["mediaType"]?.string ?? "") ?? .unknown != .unknown)
                && !file.types.contains("PropertyValue")
        }
        var all = files.map { Self($0, link: Self.file(in: $0) ?? $0["url"]?.values.first ?? $0) }
        if ["Video", "Audio", "Image"].contains(where: note.types.contains), let link = file(in: note) {
            all.insert(Self(note, link: link), at: 0)
        }
        return all
    }

    /// The link to the file itself, if `url` has several. PeerTube lists the files within the link to its playlist.
    private static func file(in object: JSON) -> JSON? {
        let links = (object["url"]?.values ?? []).flatMap { [$0] + ($0["tag"]?.values ?? []) }
            .filter { kind(ofType: ($0["mediaType"] ?? $0["mimeType"])?.string ?? "") ?? .unknown != .unknown }
        return links.min { abs(($0["height"]?.count ?? 720) - 720) < abs(($1["height"]?.count ?? 720) - 720) }
    }

    private init(_ object: JSON, link: JSON) {
        // GoToSocial writes the description as a summary.
        let names = object["content"] == nil ? ["summary", "name"] : ["name"]
        description =
            names.compactMap { object[$0]?.string?.trimmingCharacters(in: .whitespacesAndNewlines) }.first {
                !$0.isEmpty
            } ?? ""
        url = link.string ?? link["href"]?.string
        mediaType = (link["mediaType"] ?? link["mimeType"] ?? object["mediaType"])?.string ?? ""
        let ending = url?.prefix { $0 != "?" && $0 != "#" }.split(separator: "/").last?.split(separator: ".")
            .dropFirst().last?.lowercased()
        // Most files without any hint are pictures.
        kind =
            Self.kind(ofType: mediaType) ?? object.types.first.flatMap { MediaKind(rawValue: $0.lowercased()) }
            ?? ending.map(Self.kind(ofEnding:)) ?? .image
        if kind == .pdf { kind = .unknown }
        if kind == .video, object["loop"]?.isTrue == true { kind = .gifv }
        let sides = ["width", "height"].compactMap { (link[$0] ?? object[$0])?.count }.filter {
            (1...100_000).contains($0)
        }
        size = sides.count == 2 ? (sides[0], sides[1]) : nil
        milliseconds = object["duration"]?.string.flatMap(Self.milliseconds)
        poster = RemotePerson.link(object["icon"], type: "image/")
        blurhash = object["blurhash"]?.string.flatMap {
            (6...166).contains($0.utf8.count) && $0.utf8.allSatisfy({ $0 >= 0x23 && $0 <= 0x7E }) ? $0 : nil
        }
        focus = object["focalPoint"].map {
            $0.elements.prefix(3).map { String(decoding: $0.bytes, as: UTF8.self) }.joined(separator: ",")
        }
    }

    /// Nil if the type says nothing.
    private static func kind(ofType type: String) -> MediaKind? {
        if type.isEmpty || type == "application/octet-stream" { return nil }
        let isForeign = ["svg", "hei", "tiff", "jxl"].contains { type.hasPrefix("image/\($0)") }
        return isForeign ? .unknown : MediaKind(rawValue: type.prefix { $0 != "/" }.lowercased()) ?? .unknown
    }

    private static func kind(ofEnding ending: String) -> MediaKind {
        switch ending {
        case "png", "jpg", "jpeg", "gif", "webp", "avif": .image
        case "mp4", "m4v", "mov", "webm": .video
        case "mp3", "m4a", "ogg", "oga", "opus", "flac", "wav": .audio
        default: .unknown
        }
    }

    /// Reads a duration such as `PT1M35.2S`.
    private static func milliseconds(_ text: String) -> Int? {
        guard
            let parts = text.wholeMatch(
                of: /PT(?:([0-9]{1,3})H)?(?:([0-9]{1,5})M)?(?:([0-9]{1,6}(?:\.[0-9]{1,20})?)S)?/)
        else { return nil }
        var seconds = 0.0
        for part in [parts.1, parts.2, parts.3] { seconds = seconds * 60 + (part.flatMap { Double($0) } ?? 0) }
        return Int(seconds * 1_000)
    }
}
