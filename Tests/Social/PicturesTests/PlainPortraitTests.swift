import ByteCoding
import Testing

@testable import Pictures

@Suite("The pictures of profiles without libvips")
struct PlainPortraitTests {
    private func make(_ file: [UInt8], _ use: PictureRequest.Use = .avatar) throws -> ProcessedPicture {
        let made = try PictureReader.read(file, PictureRequest(use), withVips: false)
        // The file is whole, and as large as it says.
        for version in [made.full] + (made.small.map { [$0] } ?? []) {
            let written = try PictureFile(version.bytes)
            #expect(
                (written.format, written.width, written.height) == (version.format, version.width, version.height))
        }
        return made
    }

    private func isClose(_ colours: [UInt8], _ wanted: [Int]) -> Bool {
        colours.count == wanted.count && zip(colours, wanted).allSatisfy { abs(Int($0) - $1) <= 8 }
    }

    @Test(
        "the middle is cut out in the right shape and size",
        arguments: [
            (PictureRequest.Use.avatar, 640, 420, 400, 400), (.avatar, 90, 300, 90, 90), (.header, 300, 900, 300, 100),
            (.header, 3_100, 1_100, 1_500, 500), (.avatar, 1, 1, 1, 1),
        ])
    func shapes(use: PictureRequest.Use, width: Int, height: Int, newWidth: Int, newHeight: Int) throws {
        // The middle is red, and the rest green.
        let file = WrittenPicture.png(width: width, height: height) { column, row in
            let isMiddle = abs(2 * column + 1 - width) <= width / 4 && abs(2 * row + 1 - height) <= height / 4
            return isMiddle || width == 1 ? [230, 20, 20, 255] : [20, 200, 20, 255]
        }
        let made = try make(file, use)
        #expect((made.full.width, made.full.height) == (newWidth, newHeight) && made.full.format == .jpeg)
        #expect(use.fits(width: newWidth, height: newHeight, hasSmall: made.small != nil))
        #expect(made.small.map { $0.width == 96 && $0.height == 96 } ?? true)
        let pixels = try Raster(jpeg: made.full.bytes, scale: 1).pixels
        let middle = 4 * (newHeight / 2 * newWidth + newWidth / 2)
        #expect(isClose(Array(pixels[middle..<(middle + 3)]), [230, 20, 20]))
        if newWidth > 1 { #expect(isClose(Array(pixels[..<3]), [20, 200, 20])) }
    }

    /// - colours: those of the quarters of the upright picture's middle.
    @Test(
        "photos of all kinds have their colours, and stand upright",
        arguments: [
            (Sample.photo, [[65, 147, 109], [64, 46, 110], [131, 146, 117], [132, 47, 120]]),
            (.progressive, [[131, 145, 126], [174, 79, 81], [145, 131, 108], [78, 175, 177]]),
            (.printed, [[64, 64, 64], [64, 64, 64], [192, 192, 192], [192, 192, 192]]),
        ])
    func photos(sample: Sample, colours: [[Int]]) throws {
        let file = try PictureFile(try sample.bytes)
        let quarters = try Raster(jpeg: file.bytes, scale: 1).cut(width: 2, height: 2)
        for (index, colour) in colours.enumerated() {
            #expect(isClose(Array(quarters.pixels[(4 * index)..<(4 * index + 3)]), colour), "\(quarters.pixels)")
        }
        // The numbers of a JPEG also make it smaller at once.
        let small = try Raster(jpeg: file.bytes, scale: 4)
        #expect(small.width <= (file.width + file.height) / 4)
        #expect(isClose(small.cut(width: 2, height: 2).pixels, quarters.pixels.map(Int.init)))
    }

    @Test("what cannot be seen stays so, and an animation stands still")
    func transparent() throws {
        let sticker = try make(Sample.transparent.bytes)
        #expect((sticker.full.format, sticker.full.width, sticker.full.height) == (.png, 30, 30))
        let pixels = try Raster(png: sticker.full.bytes).pixels
        #expect(Array(pixels[..<4]) == [200, 30, 60, 255] && pixels[4 * 29 + 3] == 0)
        let moving = try make(Sample.moving.bytes)
        #expect(moving.full.format == .jpeg && !moving.isAnimated)
    }

    @Test("no face has more bytes than apps load for each post")
    func heavy() throws {
        var numbers = SplitMix(seed: 1)
        for opacity in [UInt8(255), 200] {
            let noise = WrittenPicture.png(width: 500, height: 400) { _, _ in
                (0..<3).map { _ in UInt8.random(in: 0...255, using: &numbers) } + [opacity]
            }
            let face = try make(noise).full
            #expect(face.width == face.height && face.bytes.count <= ProcessedPicture.avatarByteLimit)
        }
    }

    @Test("a WebP stays as it is, because only libvips reads it")
    func web() throws {
        let made = try make(Sample.web.bytes)
        #expect(made.full.format == .webp && made.small == nil)
    }
}
