import ByteCoding
import InputFiles
import Testing

@testable import Pictures

@Suite("Processing a picture")
struct PictureWorkTests {
    init() throws { try #require(VipsImage.isPresent, "libvips is missing: run script/bootstrap") }

    private func make(_ sample: Sample, _ request: PictureRequest = PictureRequest(.post)) throws -> ProcessedPicture {
        try PictureWork.run(sample.bytes, request)
    }

    @Test("a photo is rotated upright, and loses its Exif data")
    func photo() throws {
        let file = try Sample.photo.bytes
        #expect(file.firstRange(of: Array("Nokia".utf8)) != nil)
        let full = try make(.photo).full
        #expect((full.format, full.width, full.height) == (.jpeg, 32, 48))
        for told in ["Nokia", "Exif"] { #expect(full.bytes.firstRange(of: Array(told.utf8)) == nil) }
        #expect(try VipsImageSize(full.bytes) == VipsImageSize(width: 32, height: 48, orientation: 1))
    }

    @Test("a photo that would hardly shrink is not re-encoded, because that loses quality")
    func again() throws {
        let made = try make(.photo).full.bytes
        let better = try made.withUnsafeBytes { try VipsImage($0).encoded(".jpg[Q=86,strip,optimize_coding]") }
        #expect(better.count > made.count)
        for file in [made, better] { #expect(try PictureWork.run(file, PictureRequest(.post)).full.bytes == file) }
    }

    @Test("a phone's HEIC becomes a JPEG, which browsers show")
    func heic() throws {
        let full = try make(.phone).full
        #expect((full.format, full.width, full.height) == (.jpeg, 64, 48))
        #expect(full.bytes.starts(with: [0xff, 0xd8]))
    }

    @Test("a newer iPhone's photo, whose metadata also describes its HDR version, becomes a JPEG")
    func newerPhone() throws {
        let full = try make(.newerPhone).full
        #expect((full.format, full.width, full.height) == (.jpeg, 64, 64))
    }

    @Test("a HEIC that libheif refuses is called damaged only if a part of it is missing")
    func unknownLayout() throws {
        var file = try Sample.phone.bytes
        #expect(throws: PictureError.damaged) { try PictureWork.run(file.dropLast(15), PictureRequest(.post)) }
        file.replaceSubrange(try #require(file.firstRange(of: "hvc1".utf8)), with: "new1".utf8)
        #expect(throws: PictureError.unknownLayout(.heic)) { try PictureWork.run(file, PictureRequest(.post)) }
    }

    @Test(
        "a phone's sticker stays transparent, in a format that browsers show", arguments: [Sample.sticker, .webSticker])
    func sticker(sample: Sample) throws {
        for request in PictureRequest.Use.allCases.map({ PictureRequest($0) }) {
            let full = try make(sample, request).full
            #expect(try [.webp, .png].contains(full.format) && !isOpaque(full), "\(request)")
        }
    }

    private func isOpaque(_ picture: PictureVersion) throws -> Bool {
        try picture.bytes.withUnsafeBytes { try VipsImage($0).isOpaque }
    }

    @Test("a preview keeps what is transparent, and is lighter and smaller than the picture")
    func preview() throws {
        // Waves, of which one pixel in a corner is missing.
        let file = WrittenPicture.png(width: 600, height: 400) { (column: Int, row: Int) -> [UInt8] in
            let red: Int = column * row / 300
            let waves: [Int] = [red, column * 3 / 7, row * 5 / 9]
            let opacity: UInt8 = column + row == 0 ? 0 : 255
            return waves.map { UInt8($0 % 256) } + [opacity]
        }
        let made = try PictureWork.run(file, PictureRequest(.post))
        let small = try #require(made.small)
        #expect(made.full.bytes == file && small.bytes.count < file.count && small.width < 600)
        #expect(try !isOpaque(small))
        // As a JPEG the preview of a drawing may be heavier than all of it.
        let drawing = WrittenPicture.png(width: 600, height: 400) { column, _ in [column < 300 ? 0 : 255, 9, 9, 255] }
        let drawn = try PictureWork.run(drawing, PictureRequest(.post))
        #expect(drawn.small.map { $0.bytes.count < drawing.count } ?? true)
    }

    @Test("a large picture gets a screen-sized version and a thumbnail, with the same aspect ratio")
    func sizes() throws {
        let made = try make(.large)
        let (full, small) = (made.full, try #require(made.small))
        #expect((full.format, full.width, full.height) == (.png, 3_526, 2_351))
        #expect(
            small.format == .jpeg && small.bytes.count < full.bytes.count && (584...588).contains(small.width)
                && (390...392).contains(small.height))
        #expect(made.blurhash?.count == 28)
        #expect(try make(.photo).small == nil)
    }

    @Test("a small lossless picture stays unchanged, and keeps its transparency as an avatar")
    func transparent() throws {
        let made = try make(.transparent)
        #expect(try made.full.bytes == Sample.transparent.bytes && made.small == nil)
        #expect(try !isOpaque(make(.transparent, PictureRequest(.avatar)).full))
    }

    @Test("an animation stays animated, and gets a still thumbnail")
    func animation() throws {
        let made = try make(.moving)
        let file = try Sample.moving.bytes
        #expect(made.isAnimated && made.full.bytes == file)
        let still = try #require(made.small)
        #expect(still.bytes.count < file.count)
        #expect(try still.bytes.withUnsafeBytes { try VipsImage($0).frames } == 1)
        // libvips looks at its first picture only.
        #expect(throws: PictureError.damaged) { try PictureWork.run(file.dropLast(15), PictureRequest(.post)) }
        #expect(throws: PictureError.self) { try make(.moving, PictureRequest(.post, byteLimit: 20)) }
    }

    @Test("a site's icon becomes a square PNG", arguments: [Sample.transparent, .web, .large])
    func icon(sample: Sample) throws {
        let icon = try make(sample, PictureRequest(.icon)).full
        #expect(icon.format == .png && icon.width == icon.height && icon.width <= 400)
    }

    @Test("an avatar is cropped to a square, and a header to a ratio of 3:1")
    func portraits() throws {
        let (avatar, header) = (
            try make(.large, PictureRequest(.avatar)).full, try make(.large, PictureRequest(.header)).full
        )
        #expect(avatar.width == 400 && avatar.height == 400)
        let face = try #require(try make(.large, PictureRequest(.avatar)).small)
        #expect(face.width == 96 && face.height == 96 && face.bytes.count < avatar.bytes.count)
        #expect(header.width == 1_500 && header.height == 500)
        // Noise takes more bytes than any photo.
        var numbers = SplitMix(seed: 1)
        let noise = WrittenPicture.png(width: 500, height: 400) { _, _ in
            (0..<3).map { _ in UInt8.random(in: 0...255, using: &numbers) } + [255]
        }
        let heavy = try PictureWork.run(noise, PictureRequest(.avatar)).full
        #expect(heavy.width == 400 && heavy.bytes.count <= ProcessedPicture.avatarByteLimit)
        let small = try make(.photo, PictureRequest(.avatar)).full
        #expect(small.width == 32 && small.height == 32)
        // A processed picture fits already, and is not processed again.
        for (use, width, height) in [(PictureRequest.Use.avatar, 640, 420), (.avatar, 90, 300), (.header, 300, 900)] {
            let file = WrittenPicture.png(width: width, height: height) { _, row in [UInt8(row % 256), 9, 9, 255] }
            let made = try PictureWork.run(file, PictureRequest(use))
            let hasSmall = made.small != nil
            #expect(!use.fits(width: width, height: height, hasSmall: hasSmall))
            #expect(use.fits(width: made.full.width, height: made.full.height, hasSmall: hasSmall), "\(use) \(width)")
        }
    }

    @Test("a picture is shrunk to fit the requested byte limit")
    func limit() throws {
        let maximum = 2_000
        let full = try make(.large, PictureRequest(.post, byteLimit: maximum)).full
        #expect(full.bytes.count <= maximum && full.width > 100)
    }

    @Test("a picture that is already stored only gets a thumbnail")
    func kept() throws {
        let made = try make(.large, PictureRequest(.post, keepsFile: true))
        #expect(made.full.bytes.isEmpty && made.full.width == 6_000 && made.small != nil)
    }

    @Test("a truncated file is refused, unless the missing bytes are not image data")
    func cutShort() throws {
        let (photo, drawing) = (try Sample.photo.bytes, try Sample.transparent.bytes)
        let webp = try photo.withUnsafeBytes { try VipsImage($0).encoded(".webp") }
        for file in [photo.dropLast(20), drawing.dropLast(40), webp.dropLast(webp.count / 2)].map(Array.init) {
            for use in PictureRequest.Use.allCases {
                #expect(throws: PictureError.damaged) { try PictureWork.run(file, PictureRequest(use)) }
            }
        }
        // An earlier release took it, and it stays.
        let kept = PictureRequest(.post, keepsFile: true)
        #expect(try PictureWork.run(photo.dropLast(20), kept).full.bytes == [])
        // A photo that moves has a film after it, and some cameras leave out the mark at the end.
        for file in [photo + photo, Array(photo.dropLast(2))] {
            #expect(try PictureWork.run(file, PictureRequest(.post)).full.width == 32)
        }
    }

    @Test("non-pictures, truncated files and pictures with too many pixels are refused with an explanation")
    func refused() throws {
        for bytes in [
            [], Array("<svg xmlns='http://www.w3.org/2000/svg'/>".utf8), Array(try Sample.large.bytes.prefix(40)),
        ] {
            #expect(throws: PictureError.self) { try PictureWork.run(bytes, PictureRequest(.post)) }
        }
        // The same with another head, which has its own checksum: nothing more is read of it.
        let head: [UInt8] = [0, 0, 78, 32, 0, 0, 39, 16, 1, 0, 0, 0, 0, 209, 95, 117, 15]
        var bomb: [UInt8] = try Sample.large.bytes
        bomb.replaceSubrange(16..<33, with: head)
        let problem = #expect(throws: PictureError.self) { try PictureWork.run(bomb, PictureRequest(.post)) }
        #expect(problem?.description.contains("this one has 20000 by 10000") == true)
    }
}

private struct VipsImageSize: Equatable {
    var width: Int
    var height: Int
    var orientation: Int

    init(width: Int, height: Int, orientation: Int) {
        (self.width, self.height, self.orientation) = (width, height, orientation)
    }

    init(_ bytes: [UInt8]) throws {
        self = try bytes.withUnsafeBytes { bytes in
            let image = try VipsImage(bytes)
            return Self(width: image.width, height: image.height, orientation: image.orientation)
        }
    }
}
