import HTTPServer
import Microblog
import TupleJSON
import TupleSpace

extension Entities {
    /// Describes a picture. The addresses contain a key if the reader needs one to see it.
    func image(_ image: AttachedPicture, of owner: Account, in post: TupleID? = nil) -> JSON {
        picture(microblog.pictures.shown(image, of: owner.name, in: post, for: reader))
    }

    func picture(_ shown: ShownPicture) -> JSON {
        let image = shown.image
        let original = Self.size(image.width, image.height)
        var meta: JSON = [
            "original": original, "small": shown.small.map { Self.size($0.width, $0.height) } ?? original,
        ]
        if let focus = shown.focus { meta = meta.adding(["focus": ["x": .double(focus.x), "y": .double(focus.y)]]) }
        return [
            "id": .string(image.id.description), "type": "image", "url": .string(origin + shown.address),
            "preview_url": .string(origin + (shown.small?.address ?? shown.address)),
            "remote_url": nil, "preview_remote_url": nil, "text_url": nil,
            "meta": meta,
            "description": .text(image.description.isEmpty ? nil : image.description),
            "blurhash": .text(shown.blurhash),
        ]
    }

    private static func size(_ width: Int, _ height: Int) -> JSON {
        [
            "width": .count(width), "height": .count(height), "size": .string("\(width)x\(height)"),
            "aspect": .double(height > 0 ? Double(width) / Double(height) : 1),
        ]
    }
}
