import MicroblogHTTP
import Federation
import RichText
import HTTPServer
import Microblog
import TupleJSON
import TupleSpace

extension Entities {
    /// Describes a picture. The addresses contain a key if the reader needs one to see it.
    func image(_ image: AttachedPicture, of owner: Account, in post: TupleID? = nil) -> JSON {
        picture(sources.pictures.shown(image, of: owner.name, in: post, for: reader?.name))
    }

    func picture(_ shown: ShownPicture) -> JSON { picture(shown, isReady: true) }

    func picture(_ shown: ShownPicture, isReady: Bool) -> JSON {
        let shown = shown.needsReader ? sources.pictures.signed(shown, for: signer?.session) : shown
        let image = shown.image
        let kind: MediaKind = shown.kind == .pdf ? .unknown : shown.kind
        let duration: JSON = shown.milliseconds.map { ["duration": .double(Double($0) / 1_000)] } ?? [:]
        let original =
            shown.kind.traits.presentation == .audioPlayer
            ? duration : Self.size(image.width, image.height).adding(duration)
        let small = shown.preview
        let preview = small?.address ?? (shown.kind.isPicture ? shown.address : BlurredPoster.path(shown.blurhash))
        var meta: JSON = [
            "original": original, "small": small.map { Self.size($0.width, $0.height) } ?? original,
        ]
        if let focus = shown.focus { meta = meta.adding(["focus": ["x": .double(focus.x), "y": .double(focus.y)]]) }
        return [
            "id": .string(image.id.description), "type": .string(kind.rawValue),
            "url": .text(isReady ? origin + shown.address : nil),
            "preview_url": .string(origin + preview), "remote_url": .text(shown.origin), "preview_remote_url": nil,
            "text_url": nil,
            "meta": meta,
            "description": .text(image.description.isEmpty ? nil : image.description),
            "blurhash": .text(shown.blurhash),
        ]
    }

    func emoji(_ all: [CustomEmoji]) -> JSON {
        .array(
            all.map {
                [
                    "shortcode": .string($0.code), "url": .string(origin + $0.url),
                    "static_url": .string(origin + $0.still.url), "visible_in_picker": true,
                ]
            })
    }

    private static func size(_ width: Int, _ height: Int) -> JSON {
        guard width > 0, height > 0 else { return [:] }
        return [
            "width": .count(width), "height": .count(height), "size": .string("\(width)x\(height)"),
            "aspect": .double(Double(width) / Double(height)),
        ]
    }
}
