@testable import Pictures

extension FuzzTarget {
    static let pictures = [
        // A progressive JPEG takes 8 bytes for each block of each colour, however few bytes it has.
        FuzzTarget(
            "picture-file", decoders: ["Pictures.PictureFile.init(_:byteLimit:pixelLimit:)"], base: 16 << 20,
            seeds: pictureSeeds
        ) { bytes, tamper in
            guard let picture = try? PictureFile([UInt8](bytes)) else { return .refused }
            let again = try? PictureFile(tamper(picture.bytes))
            try require(again == picture, "what is kept of a picture is another one: \(picture)")
            return .accepted
        },
        FuzzTarget("heif-container", decoders: ["Pictures.HEIFContainer.init(_:)"], seeds: containerSeeds) {
            bytes, tamper in
            guard let simple = HEIFContainer([UInt8](bytes))?.simplified else { return .refused }
            try require(simple.count == bytes.count, "the offsets in the file have changed")
            try require(HEIFContainer(tamper(simple))?.simplified == simple, "a second pass changes it")
            return .accepted
        },
    ]

    /// The boxes of a file whose metadata belongs to two pictures.
    private static func containerSeeds() -> [[UInt8]] {
        func box(_ type: String, _ content: [UInt8]) -> [UInt8] {
            PictureFile.bigEndian(UInt32(content.count + 8)) + Array(type.utf8) + content
        }
        let version: [UInt8] = [0, 0, 0, 0]
        let references = box("iref", version + box("cdsc", [0, 2, 0, 2, 0, 1, 0, 3]))
        return [box("meta", version + box("pitm", version + [0, 1]) + references) + box("mdat", [1])]
    }

    /// A picture of one or a few pixels in each format.
    private static func pictureSeeds() -> [[UInt8]] {
        let code: [UInt8] = [1] + [UInt8](repeating: 0, count: 16)
        let jpeg: [[UInt8]] = [
            [0xff, 0xd8, 0xff, 0xdb, 0, 67, 0], [UInt8](repeating: 1, count: 64),
            [0xff, 0xc0, 0, 11, 8, 0, 2, 0, 3, 1, 1, 0x11, 0], [0xff, 0xc4, 0, 20, 0], code,
            [0xff, 0xc4, 0, 20, 0x10], code, [0xff, 0xda, 0, 8, 1, 1, 0, 0, 63, 0, 0x3f, 0xff, 0xd9],
        ]
        // One pixel of one bit, in a block that is not packed.
        let png: [[UInt8]] = [
            [0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a],
            PictureFile.pngChunk("IHDR", [0, 0, 0, 1, 0, 0, 0, 1, 1, 0, 0, 0, 0]),
            PictureFile.pngChunk("IDAT", [0x78, 1, 1, 2, 0, 0xfd, 0xff, 0, 0, 0, 2, 0, 1]),
            PictureFile.pngChunk("IEND", []),
        ]
        let gif: [[UInt8]] = [
            Array("GIF89a".utf8), [1, 0, 1, 0, 0, 0, 0], [0x2c, 0, 0, 0, 0, 1, 0, 1, 0, 0, 2, 2, 0x44, 1, 0, 0x3b],
        ]
        let webp: [[UInt8]] = [
            Array("RIFF".utf8), [22, 0, 0, 0], Array("WEBPVP8 ".utf8), [10, 0, 0, 0],
            [0, 0, 0, 0x9d, 1, 0x2a, 2, 0, 3, 0],
        ]
        return [jpeg, png, gif, webp].map { Array($0.joined()) }
    }
}
