import Testing
import Zlib

@testable import Pictures

@Suite("Pictures that are read without a library")
struct PictureFileTests {
    @Test("the format and size are read from the bytes, and invalid or oversized files are refused")
    func images() throws {
        let gif = Array("GIF89a".utf8) + [2, 0, 3, 0, 0, 0, 0, 0x2c, 0, 0, 0, 0, 2, 0, 3, 0, 0, 2, 2, 0x44, 1, 0, 0x3b]
        #expect(try PictureFile(gif).format == .gif && PictureFile(gif).width == 2 && PictureFile(gif).height == 3)
        let bomb = Array("GIF89a".utf8) + [0xff, 0xff, 0xff, 0xff]
        #expect(throws: PictureError.self) { try PictureFile(bomb) }
        for bad in [
            [], Array("<svg onload=alert(1)>".utf8), [0xff, 0xd8], [0xff, 0xd8, 0xff, 0xe0, 0, 1],
            Array("RIFF0000WEBPVP8X".utf8),
        ] as [[UInt8]] {
            #expect(throws: PictureError.self) { try PictureFile(bad) }
        }
        #expect(throws: PictureError.self) {
            try PictureFile(gif + [UInt8](repeating: 0, count: PictureFile.byteLimit))
        }
    }

    @Test("a JPEG loses its Exif location, and keeps its orientation")
    func metadata() throws {
        // Little-endian, two entries: orientation 6, and an offset to where it was taken.
        let place = Array("52.5200N".utf8)
        let tiff: [UInt8] =
            Array("II*\0".utf8) + [
                8, 0, 0, 0, 2, 0, 0x12, 0x01, 3, 0, 1, 0, 0, 0, 6, 0, 0, 0, 0x25, 0x88, 4, 0, 1, 0, 0, 0, 38, 0, 0, 0,
                0, 0, 0, 0,
            ] + place
        let exif = Array("Exif\0\0".utf8) + tiff
        let file = WrittenPicture.jpeg([0xff, 0xe1, 0, UInt8(exif.count + 2)] + exif)
        let image = try PictureFile(file)
        #expect((image.width, image.height) == (2, 3))
        #expect(image.bytes.firstRange(of: place) == nil && image.bytes.suffix(9) == file.suffix(9))
        let kept = try #require(image.bytes.firstRange(of: [0x01, 0x12, 0, 3, 0, 0, 0, 1]))
        #expect(image.bytes[kept.upperBound..<(kept.upperBound + 2)] == [0, 6])
        #expect(try PictureFile(image.bytes).bytes == image.bytes)
    }

    @Test("frames of an animated PNG are whole and within the picture, and a small file cannot keep the server busy")
    func animatedPNG() throws {
        func frame(_ number: Int, width: Int, height: Int, left: Int = 0, _ data: [UInt8]?) -> [UInt8] {
            let place = [number, width, height, left, 0].flatMap { PictureFile.bigEndian(UInt32($0)) }
            let control = PictureFile.pngChunk("fcTL", place + [0, 1, 0, 10, 0, 0])
            guard let data else { return control }
            return control + PictureFile.pngChunk("fdAT", PictureFile.bigEndian(UInt32(number + 1)) + data)
        }
        func png(_ width: Int, _ height: Int, _ frames: [UInt8]) -> [UInt8] {
            WrittenPicture.png(width: width, height: height, [], frames) { _, _ in [0, 0, 0, 0] }
        }
        let pixel = deflated([0, 1, 2, 3, 4])
        #expect(try PictureFile(png(2, 3, frame(0, width: 1, height: 1, left: 1, pixel))).width == 2)
        for bad in [frame(0, width: 1, height: 1, left: 2, pixel), frame(0, width: 1, height: 1, nil)] {
            #expect(throws: PictureError.self) { try PictureFile(png(2, 3, bad)) }
        }
        // Each frame has a few kilobytes, and four megabytes when it is unpacked. After 64 of them, the next ones are not unpacked any more.
        let large = deflated([UInt8](repeating: 0, count: 1_000 * 4_001))
        let many = (0..<70).flatMap { frame(2 * $0, width: 1_000, height: 1_000, $0 < 68 ? large : pixel) }
        #expect(try PictureFile(png(1_000, 1_000, many)).width == 1_000)
    }

    @Test("PNG and WebP files lose their location, and data appended to a picture is removed")
    func otherMetadata() throws {
        let place = Array("52.5200N".utf8)
        func png(_ before: [UInt8], _ after: [UInt8] = []) -> [UInt8] {
            WrittenPicture.png(width: 2, height: 3, before, after) { _, _ in [1, 2, 3, 4] }
        }
        func chunk(_ name: String, _ data: [UInt8]) -> [UInt8] { PictureFile.pngChunk(name, data) }
        let colours = chunk("gAMA", [0, 0, 1, 2])
        let told = png(chunk("eXIf", place) + colours + chunk("iTXt", place), chunk("tEXt", place))
        #expect(try PictureFile(told + place).bytes == png(colours))
        // The orientation is kept here, too, with a checksum that browsers accept.
        let upright: [UInt8] =
            Array("MM\0*".utf8) + [0, 0, 0, 8, 0, 1, 0x01, 0x12, 0, 3, 0, 0, 0, 1, 0, 6, 0, 0, 0, 0, 0, 0]
        let turned = upright.prefix(9) + [2] + upright[10..<22] + [0x88, 0x25, 0, 4, 0, 0, 0, 1, 0, 0, 0, 38] + place
        let chunkOfIt = [0, 0, 0, 26] + Array("eXIf".utf8) + upright + [0xd6, 0x67, 0x4b, 0x69]
        #expect(try PictureFile(png(chunk("eXIf", Array(turned)))).bytes == png(chunkOfIt))

        func part(_ name: String, _ data: [UInt8]) -> [UInt8] {
            Array(name.utf8) + [UInt8(data.count), 0, 0, 0] + data + (data.count % 2 == 0 ? [] : [0])
        }
        func webp(_ flags: UInt8, _ parts: [UInt8]) -> [UInt8] {
            let all = Array("WEBP".utf8) + part("VP8X", [flags, 0, 0, 0, 1, 0, 0, 2, 0, 0]) + parts
            return Array("RIFF".utf8) + [UInt8(all.count), 0, 0, 0] + all
        }
        // The beginning of a frame of 2 by 3 pixels, and one byte of data.
        let picture = part("VP8 ", [0, 0, 0, 0x9d, 1, 0x2a, 2, 0, 3, 0, 7])
        let web = try PictureFile(webp(0b11100, picture + part("EXIF", place) + part("XMP ", place)))
        #expect((web.width, web.height) == (2, 3) && web.bytes == webp(0b10000, picture))
        for head in ["", "Exif\0\0"] {
            let exif = part("EXIF", Array(head.utf8) + turned)
            #expect(
                try PictureFile(webp(0b1100, picture + exif)).bytes == webp(0b1000, picture + part("EXIF", upright)))
        }
        // A chunk that is shorter than it has to be.
        var short = webp(0, picture)
        short[16] = 0
        #expect(throws: PictureError.damaged) { try PictureFile(short) }
        // A file whose size leaves no room for chunks.
        var empty = webp(0, picture)
        empty[4] = 0
        #expect(throws: PictureError.damaged) { try PictureFile(empty) }

        let jpeg = WrittenPicture.jpeg()
        #expect(try PictureFile(jpeg + [0xff, 0xd8] + place).bytes == jpeg)
    }

    @Test("a GIF loses its comments and metadata, and keeps its loop setting")
    func cleaned() throws {
        func gif(_ more: [UInt8], after: [UInt8] = []) -> [UInt8] {
            let head = Array("GIF89a".utf8) + [1, 0, 1, 0, 0x80, 0, 0, 0, 0, 0, 255, 255, 255]
            return head + more + [0x2c, 0, 0, 0, 0, 1, 0, 1, 0, 0, 2, 2, 0x44, 1, 0, 0x3b] + after
        }
        let played = [0x21, 0xff, 11] + Array("NETSCAPE2.0".utf8) + [3, 1, 0, 0, 0]
        let comment: [UInt8] = [0x21, 0xfe, 3] + Array("bob".utf8) + [0]
        let place = [0x21, 0xff, 11] + Array("XMP DataXMP".utf8) + [2, 1, 2, 0]
        #expect(try PictureFile(gif(comment + played + place, after: [1, 2])).bytes == gif(played))
    }

    @Test("HEIC and AVIF files are refused with an error that names the format")
    func phone() throws {
        #expect(throws: PictureError.unsupported(.heic)) { try PictureFile(Sample.phone.bytes) }
        #expect(throws: PictureError.unsupported(.avif)) { try PictureFile(Sample.webSticker.bytes) }
        // Some programs name only the container first.
        let general = [0, 0, 0, 24] + Array("ftypmif1\0\0\0\0mif1avif".utf8)
        #expect(throws: PictureError.unsupported(.avif)) { try PictureFile(general) }
    }

    @Test(
        "video and audio files are refused with an error that says what they are",
        arguments: [
            [0, 0, 0, 32] + Array("ftypisom".utf8), [0, 0, 0, 20] + Array("ftypqt  ".utf8),
            [0, 0, 0, 28] + Array("ftypM4A ".utf8), [0, 0, 0, 8] + Array("wide".utf8), [0x1a, 0x45, 0xdf, 0xa3],
            Array("RIFF1234AVI ".utf8), Array("RIFF1234WAVE".utf8), Array("OggS".utf8), Array("ID3".utf8),
            [0xff, 0xfb, 0x90], [0xff, 0xf1, 0x50],
        ] as [[UInt8]])
    func videos(beginning: [UInt8]) {
        #expect(throws: PictureError.videoOrSound) {
            try PictureFile(beginning + [UInt8](repeating: 0, count: 100))
        }
    }
}
