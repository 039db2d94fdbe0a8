import Foundation
import InputFiles
import Repository
import Testing

@testable import Pictures

@Suite("Video and audio, with ffmpeg in its sandbox", .serialized)
struct VideoProcessorTests {
    private let videos: VideoProcessor

    init() throws { videos = try #require(VideoProcessor(launcher: built("picture-trial"))) }

    private func process(_ bytes: [UInt8]) async throws -> (made: ProcessedVideo, wasPlayable: Bool) {
        let file = try TemporaryFile(bytes, in: "/tmp")
        let probe = try await videos.probe(file, in: "/tmp")
        return (try await videos.process(file, probe, converts: !probe.isPlayable, in: "/tmp"), probe.isPlayable)
    }

    private static let hdr =
        "-vf zscale=min=170m:tin=bt709:pin=bt709:m=2020_ncl:t=arib-std-b67:p=2020:npl=203,format=yuv420p10le -c:v libx265 -x265-params log-level=none"
        + " -color_trc arib-std-b67 -color_primaries bt2020 -colorspace bt2020nc"
    private static let withMessage = "-bsf:v h264_metadata=sei_user_data=086f3693-b7b3-4f2c-9653-21492feee5b8+at48.8584"

    @Test(
        "a phone's video is upright, keeps its colours, gets a poster, and loses its location",
        arguments: [(withMessage, true), (hdr, false)])
    func phone(options: String, isPlayable: Bool) async throws {
        let sent = try SampleVideo.fromPhone(SampleVideo.bytes("\(SampleVideo.clip) \(options)"))
        try #require(sent.contains("48.8584".utf8) && sent.contains("tmcd".utf8))
        let (made, wasPlayable) = try await process(sent)
        let bytes = try made.file.bytes()
        #expect(
            wasPlayable == isPlayable && made.probe.isPlayable && made.probe.hasSound && made.probe.size == (64, 96))
        for trace in ["48.8584", "loci", "tmcd"] { #expect(!bytes.contains(trace.utf8), "\(trace)") }
        #expect(bytes.prefix(64).contains("moov".utf8))
        for file in [bytes, try #require(made.poster).bytes()] {
            let pixels = try SampleVideo.bytes("-i input -frames:v 1 -pix_fmt rgb24", as: "rgb", input: file)
            let (top, bottom) = (Array(pixels.prefix(3)), Array(pixels.suffix(3)))
            #expect(top[2] > 190 && top[0] < 45 && bottom[0] > 190 && bottom[1] < 45, "blue \(top) above red \(bottom)")
        }
    }

    @Test(
        "ordinary files become playable",
        arguments: [
            (SampleVideo.clip + " -c:v libvpx -s 95x63 -live 1", "webm", "video/mp4"),
            (SampleVideo.clip + " -r 1", "mp4", "video/mp4"),
            (SampleVideo.clip + " -color_trc smpte2084", "ts", "video/mp4"),
            (SampleVideo.clip + " -map 1 -map 0 -r 1 -c:v png -metadata title=secret", "mp3", "audio/mpeg"),
            (SampleVideo.sound + " -metadata title=secret", "opus", "audio/mp4"),
            (SampleVideo.sound, "aac", "audio/mp4"), (SampleVideo.sound + " -rf64 always", "wav", "audio/mp4"),
            // Parts of a longer recording.
            (SampleVideo.clip + " -output_ts_offset 7200", "mkv", "video/mp4"),
            (SampleVideo.clip + " -output_ts_offset 600", "mp4", "video/mp4"),
        ])
    func ordinary(arguments: String, fileExtension: String, type: String) async throws {
        let (made, _) = try await process(SampleVideo.bytes(arguments, as: fileExtension))
        #expect(made.type == type && made.probe.isPlayable && made.probe.milliseconds > 900)
        #expect(try !made.file.bytes().contains("secret".utf8))
    }

    @Test("hidden footage and open GOPs are converted, and a file without a duration gets one")
    func packets() async throws {
        let trimmed = try await process(
            SampleVideo.bytes("-ss 0.5 -i input -c copy", input: SampleVideo.bytes(SampleVideo.clip)))
        #expect(!trimmed.wasPlayable && trimmed.made.probe.video?.packets == 5)
        var probe = try VideoProbe(
            ["codec_type=video", "width=2", "height=2", "nb_read_packets=3"].map { "streams.stream.0.\($0)\n" }.joined()
        )
        try probe.read(packets: Array("packet,0.0,K_\npacket,7.0,K_\npacket,6.0,__\n".utf8))
        #expect(!probe.canBeCopied && probe.milliseconds == 7_000)
    }

    @Test("an interrupted recording is taken as far as it goes")
    func interrupted() async throws {
        let whole = try SampleVideo.bytes(SampleVideo.clip + " -live 1", as: "mkv")
        #expect(try await process(whole.dropLast(40)).made.probe.milliseconds > 800)
    }

    @Test("frames are limited only for a conversion")
    func manyFrames() async throws {
        let piece = try SampleVideo.bytes("-f lavfi -i color=blue:32x18:r=60:d=10 -preset ultrafast")
        let file = try TemporaryFile(SampleVideo.bytes("-stream_loop 65 -i input -c copy", input: piece), in: "/tmp")
        let probe = try await videos.probe(file, in: "/tmp")
        #expect(probe.isPlayable && probe.frames > VideoLimits.frames)
        #expect(try await videos.process(file, probe, converts: false, in: "/tmp").poster != nil)
        await #expect(throws: VideoError.tooMuchWork) {
            try await videos.process(file, probe, converts: true, in: "/tmp")
        }
    }

    @Test("the poster of HD video keeps its colours")
    func posterColours() async throws {
        let green = "-f lavfi -i color=0x20C040:96x64:d=1,format=rgb24 -vf scale=out_color_matrix=bt709,format=yuv420p"
        let poster = try #require(try await process(SampleVideo.bytes(green + " -colorspace bt709")).made.poster)
        let pixel = try SampleVideo.bytes("-i input -pix_fmt rgb24", as: "rgb", input: poster.bytes()).prefix(3)
        #expect(zip(pixel, [32, 192, 64]).allSatisfy { abs(Int($0) - $1) < 7 }, "\(pixel)")
    }

    @Test(
        "sound is known by its first bytes, also after zeros", arguments: ["RF64....WAVE", "\0\0\0\0\0\0\0\0\0\0\0\0"])
    func beginnings(_ text: String) {
        #expect(PictureFile.isVideoOrSound(beginning: Array(text.utf8)))
    }

    @Test("garbage in the middle is refused", arguments: ["mp4", "mkv"])
    func garbage(fileExtension: String) async throws {
        var bytes = try SampleVideo.bytes("-f lavfi -i testsrc2=160x90:d=1", as: fileExtension)
        for place in bytes.count / 3..<bytes.count * 2 / 3 { bytes[place] = 0x55 }
        let damaged = bytes
        await #expect(throws: VideoError.unreadable) { _ = try await process(damaged) }
    }

    @Test(
        "only long conversions wait for idle time",
        arguments: [("-f lavfi -i sine=d=1:r=8000", false), ("-f lavfi -i sine=d=61:r=8000", true)])
    func priority(source: String, waits: Bool) async throws {
        // This launcher notes its arguments, and enters no sandbox.
        let launcher = "/tmp/launcher-\(UUID())"
        let script = "echo \"$@\" >> $0.log\nuntil [ $1 = -- ]; do shift; done\nshift\nexec \"$@\"\n"
        try ShellScript.write(script, to: launcher)
        defer { for path in [launcher, launcher + ".log"] { unlink(path) } }
        let noting = try #require(VideoProcessor(launcher: launcher))
        let file = try TemporaryFile(SampleVideo.bytes(source, as: "wav"), in: "/tmp")
        let made = try await noting.process(file, noting.probe(file, in: "/tmp"), converts: true, in: "/tmp")
        #expect(made.probe.isPlayable)
        #expect(try String(contentsOfFile: launcher + ".log", encoding: .utf8).contains("--conversion") == waits)
    }

    @Test("incomplete files and playlists are refused by the probe")
    func unreadable() async throws {
        let whole = try [("", "mp4"), (" -movflags +faststart", "mp4"), ("", "mkv")].map {
            try SampleVideo.bytes(SampleVideo.clip + $0, as: $1)
        }
        let other = "/tmp/\(UUID().uuidString).mp4"
        try Data(whole[1]).write(to: URL(filePath: other))
        defer { unlink(other) }
        let playlist = Array(
            "ID3\u{4}\0\0\0\0\0\0#EXTM3U\n#EXT-X-TARGETDURATION:1\n#EXTINF:1,\n\(other)\n#EXT-X-ENDLIST\n".utf8)
        // The list of formats is a defence of its own, so this runs without the sandbox.
        let plain = try #require(VideoProcessor(launcher: nil))
        for bytes in whole.map({ Array($0.prefix($0.count * 3 / 4)) }) + [
            playlist, try SampleVideo.bytes(SampleVideo.clip, as: "nut"),
        ] {
            await #expect(throws: VideoError.unreadable) {
                try await plain.probe(TemporaryFile(bytes, in: "/tmp"), in: "/tmp")
            }
        }
    }

    @Test(
        "limits are checked before anything is decoded",
        arguments: [
            ("streams.stream.0.width=2147483647", VideoError.tooManyPixels), ("streams.stream.0.width=-5", .unreadable),
            ("format.duration=\"3602\"", .tooLong),
            ("format.duration=inf", .tooLong),
            ("streams.stream.0.nb_read_packets=\"N/A\"", .unreadable),
        ])
    func limits(line: String, error: VideoError) throws {
        let report = ["codec_type=video", "width=4096", "height=2160", "nb_read_packets=36000"].map {
            "streams.stream.0.\($0)\n"
        }.joined()
        #expect(try VideoProbe(report).converting.contains { $0.contains("scale=1982:1046") })
        #expect(throws: error) { try VideoProbe(report + line) }
    }

    @Test("a program in the sandbox can use its two files, and nothing else")
    func sandbox() throws {
        let path = "/tmp/\(UUID().uuidString)"
        try Data("kept".utf8).write(to: URL(filePath: path))
        defer { unlink(path) }
        let script = """
            open(I, "<", "/proc/self/fd/0") and syswrite STDOUT, <I>;
            syswrite STDOUT, join " ", map { $_ ? "allowed" : "no" } open(F, "<", "\(path)"), open(F, ">>", "\(path)"), open(F, ">>", "/proc/self/fd/0"),
                open(F, "<", "/proc/\(getpid())/environ"), unlink("\(path)"), chmod(0, "\(path)"), socket(S, 2, 2, 0), kill(0, \(getpid())), exec("/bin/true");
            fork;
            """
        let (input, output) = (
            try TemporaryFile(Array("#input\n\(script)".utf8), in: "/tmp"), try TemporaryFile(in: "/tmp")
        )
        let process = try PictureProcess(
            built("picture-trial"), ["video", "--", "/usr/bin/perl", "/proc/self/fd/0"], input: input.descriptor,
            result: output.descriptor)
        let ending = try #require(process.wait(.seconds(60), keeping: 10_000))
        withExtendedLifetime(input) {}
        #expect(String(decoding: try output.bytes(), as: UTF8.self) == "#input\nno no no no no no no no no")
        #expect(ending.status & 0x7f == SIGSYS, "\(String(decoding: ending.output, as: UTF8.self))")
    }
}
