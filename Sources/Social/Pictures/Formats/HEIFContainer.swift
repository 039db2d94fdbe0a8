/// The boxes of a HEIC or AVIF file (ISO 14496-12, 4.2).
package struct HEIFContainer {
    private struct Box {
        let type: String
        let start: Int
        let content: Range<Int>
    }

    private let file: PictureFile.Bytes
    /// The boxes in `meta`, which describe the pictures.
    private let descriptions: [Box]

    /// Nil if the file was cut short.
    package init?(_ bytes: [UInt8]) {
        file = PictureFile.Bytes(bytes)
        guard let boxes = Self.boxes(in: bytes.indices, of: file), boxes.contains(where: { $0.type == "mdat" }),
            let meta = boxes.first(where: { $0.type == "meta" }),
            let descriptions = Self.boxes(in: meta.content.dropFirst(4), of: file)
        else { return nil }
        self.descriptions = descriptions
    }

    /// The file without the parts that make libheif before 1.18 refuse the photos of iOS 18. Their boxes get a type
    /// that readers ignore, so no offset changes.
    package var simplified: [UInt8] {
        var bytes = file.bytes
        for box in hdrItems + sharedReferences {
            bytes.replaceSubrange((box.start + 4)..<(box.start + 8), with: "free".utf8)
        }
        return bytes
    }

    /// The entries of a photo's HDR version (ISO 14496-12, 8.11.6).
    private var hdrItems: [Box] {
        guard let table = descriptions.first(where: { $0.type == "iinf" }) else { return [] }
        return (Self.boxes(in: table.content.dropFirst(4 + numberSize(in: table)), of: file) ?? []).filter { entry in
            // The item's type follows the version, the id and two more bytes. From version 3 on, the id has four bytes.
            let type = entry.content.dropFirst(file.big(entry.content.lowerBound, 1) == 2 ? 8 : 10)
            return type.count >= 4 && file.text(type.lowerBound, 4) == "tmap"
        }
    }

    /// The references of metadata, thumbnails and auxiliary pictures that do not belong to the main picture alone.
    private var sharedReferences: [Box] {
        guard let primary = descriptions.first(where: { $0.type == "pitm" }),
            let table = descriptions.first(where: { $0.type == "iref" })
        else { return [] }
        let (main, size) = (file.big(primary.content.lowerBound + 4, numberSize(in: primary)), numberSize(in: table))
        return (Self.boxes(in: table.content.dropFirst(4), of: file) ?? []).filter { reference in
            // A reference has its source, the number of its targets, and these (ISO 14496-12, 8.11.12).
            let hasOneTarget = reference.content.count == size + 2 + size
            return ["cdsc", "thmb", "auxl"].contains(reference.type)
                && !(hasOneTarget && file.big(reference.content.upperBound - size, size) == main)
        }
    }

    /// The bytes of an id or a count, which depend on the box's version.
    private func numberSize(in box: Box) -> Int { file.big(box.content.lowerBound, 1) == 0 ? 2 : 4 }

    /// Nil if a box reaches beyond the range. Some phones append a few bytes, which are ignored.
    private static func boxes(in range: Range<Int>, of file: PictureFile.Bytes) -> [Box]? {
        var (boxes, start) = ([Box](), range.lowerBound)
        while start + 8 <= range.upperBound {
            guard let stated = file.big(start, 4), let type = file.text(start + 4, 4) else { return nil }
            // The length 0 means the rest of the file, and 1 means that eight more bytes have the length.
            let (header, rest) = (stated == 1 ? 16 : 8, range.upperBound - start)
            guard let length = stated == 0 ? rest : stated == 1 ? file.big(start + 8, 8) : stated,
                length >= header, length <= rest
            else { return nil }
            boxes.append(Box(type: type, start: start, content: (start + header)..<(start + length)))
            start += length
        }
        return boxes
    }
}
