import ByteCoding
import Testing

@testable import Pictures

/// Every accepted picture must decode to all its pixels. Without libvips, only the sizes are compared.
@Suite("Damaged and truncated pictures")
struct DamagedPictureTests {
    private static let shown: [Sample] = [.photo, .progressive, .printed, .web, .transparent, .moving]

    init() throws { try #require(VipsImage.isPresent, "libvips is missing: run script/bootstrap") }

    /// Whether libvips can decode the whole picture.
    private func decodes(_ picture: PictureVersion) throws -> Bool {
        try picture.bytes.withUnsafeBytes { bytes in
            let header = try VipsImage(bytes)
            let image = try? header.thumbnail(
                bytes, width: picture.width, height: picture.height, failingOn: .truncated)
            return image?.width == picture.width && image?.height == picture.height
        }
    }

    private func read(_ bytes: [UInt8]) -> PictureVersion? {
        (try? PictureFile(bytes)).map {
            PictureVersion($0.format, width: $0.width, height: $0.height, bytes: $0.bytes)
        }
    }

    @Test("a truncated file is refused, unless it lacks only its end marker or a GIF's later frames", arguments: shown)
    func cutShort(sample: Sample) throws {
        let file = try sample.bytes
        let whole = try PictureFile(file)
        #expect(try PictureFile(whole.bytes) == whole)
        // Cameras and programs leave out this mark. An animation may also end after its first frame.
        let allowed: [PictureFormat: Set<Int>] = [.jpeg: [1, 2], .gif: [1, 24]]
        for missing in 1..<file.count {
            let rest = read(file.dropLast(missing))
            #expect((rest != nil) == (allowed[whole.format]?.contains(missing) ?? false), "\(missing) bytes")
            guard let rest else { continue }
            #expect(try (rest.width, rest.height) == (whole.width, whole.height) && decodes(rest))
        }
    }

    /// A copy in which some bytes are others.
    private func damaged(_ file: [UInt8], _ numbers: inout SplitMix) -> [UInt8] {
        var file = file
        let start = Int.random(in: 12..<file.count, using: &numbers)
        let isNoise = Bool.random(using: &numbers)
        for place in start..<min(file.count, start + Int.random(in: 1...24, using: &numbers)) {
            file[place] = isNoise ? UInt8.random(in: 0...255, using: &numbers) : 0
        }
        return file
    }

    /// A WebP tells only its decoder of such damage.
    @Test(
        "a damaged picture that is accepted without libvips can still be decoded, unless it is a GIF",
        arguments: [Sample.photo, .progressive, .printed, .transparent, .moving])
    func damagedWithoutLibrary(sample: Sample) throws {
        let file = try sample.bytes
        var numbers = SplitMix(seed: 1)
        var refused = 0
        for _ in 0..<200 {
            let bytes = damaged(file, &numbers)
            guard let picture = read(bytes) else {
                refused += 1
                continue
            }
            // Browsers show the frames of a GIF up to the damage.
            #expect(try picture.format == .gif || decodes(picture), "\(bytes)")
        }
        #expect(refused > 20)
    }

    /// The decoders of HEIC and AVIF only get files that were cut: they may crash, for which `PictureProcessor` has processes.
    @Test(
        "any output that libvips produces from a damaged file can be decoded",
        arguments: Sample.allCases.filter { $0 != .large })
    func damagedWithLibrary(sample: Sample) throws {
        let file = try sample.bytes
        var numbers = SplitMix(seed: 2)
        for number in 0..<40 {
            let bytes =
                number % 3 == 0 || !Self.shown.contains(sample)
                ? Array(file.prefix(Int.random(in: 0..<file.count, using: &numbers))) : damaged(file, &numbers)
            guard let made = try? PictureWork.run(bytes, PictureRequest(.post)) else { continue }
            #expect(try decodes(made.full), "\(bytes)")
        }
    }

    @Test("without libvips, every picture is checked and loses its metadata", arguments: PictureRequest.Use.allCases)
    func withoutVips(use: PictureRequest.Use) throws {
        let (file, camera) = (try Sample.photo.bytes, Array("Nokia".utf8))
        let made = try PictureReader.read(file, PictureRequest(use), withVips: false)
        #expect((made.full.width, made.full.height) == (32, 48) && made.small == nil)
        #expect(file.firstRange(of: camera) != nil && made.full.bytes.firstRange(of: camera) == nil)
        #expect(throws: PictureError.damaged) {
            try PictureReader.read(file.dropLast(60), PictureRequest(use), withVips: false)
        }
    }

    @Test("a JPEG with missing blocks is refused, even if it has its end marker")
    func lostInside() throws {
        let file = try Sample.photo.bytes
        // A card that was damaged, or a transfer that lost a piece.
        let shorter = file.dropLast(60) + file.suffix(20)
        #expect(throws: PictureError.damaged) { try PictureFile(Array(shorter)) }
    }

    @Test("a small file that claims to be large is refused quickly")
    func claims() throws {
        // 100,000 scans of nothing would take minutes.
        let jpeg = try Sample.progressive.bytes
        let start = try #require(jpeg.firstRange(of: [0xff, 0xda])).lowerBound
        let end = try #require(jpeg[(start + 2)...].firstRange(of: [0xff, 0xc4])).lowerBound
        let scans = Array(repeating: Array(jpeg[start..<end]), count: 100_000).joined()
        let file = Array(jpeg[..<start]) + Array(scans) + Array(jpeg[start...])
        #expect(throws: PictureError.damaged) { try PictureFile(file) }
    }
}
