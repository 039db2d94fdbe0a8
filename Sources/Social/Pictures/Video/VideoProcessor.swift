import Glibc
import InputFiles
import Synchronization
import StarlingThreads

/// A video or sound that all browsers play, without metadata.
public struct ProcessedVideo: Sendable {
    public var file: TemporaryFile
    public var probe: VideoProbe
    /// A frame as a JPEG; nil for audio.
    public var poster: TemporaryFile?

    public var type: String { probe.hasVideo ? "video/mp4" : probe.isMP3 ? "audio/mpeg" : "audio/mp4" }
}

/// Runs ffprobe and ffmpeg in a sandbox. They get files without names, so nothing stays on the disk if a server is killed.
///
/// The functions throw a `VideoError` if the file is at fault. After other errors, a second attempt may succeed.
public struct VideoProcessor: Sendable {
    private enum Work {
        /// Reading packets, or decoding one frame.
        case copying
        /// Runs at normal priority. On a busy machine, even a tenth of a second of idle time can take minutes to come.
        case briefConversion
        /// Runs in idle time, for up to hours.
        case longConversion
    }

    /// Half of the processors stay free for the server. More than four threads would take too much memory.
    private var threads: String {
        String(min(budget.isSmall ? 1 : 4, max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN)) / 2)))
    }
    /// The encoder's memory grows with the frames that it holds back.
    var encoder: [String] {
        ["-threads", threads] + (budget.isSmall ? ["-rc-lookahead", "3", "-bf", "1"] : [])
    }
    /// No format in this list reads other files, as playlists do.
    private static let formats = "mov,matroska,ogg,avi,asf,flv,mpeg,mpegts,mp3,aac,flac,wav,aiff,caf,amr"
    /// Unlike pipes, these paths allow seeking. Decoders round sizes up, and a stream may grow after its first frame.
    var input: [String] {
        [
            "-v", "error", "-protocol_whitelist", "file", "-format_whitelist", Self.formats, "-threads", threads,
            "-max_pixels", "\(4 * VideoLimits.pixels)", "-i", "/proc/self/fd/0",
        ]
    }
    static let output = ["-truncate", "0", "-y", "/proc/self/fd/1"]

    public let budget: MediaBudget
    private let folder: Substring
    private let launcher: String?
    /// Receives messages for operators.
    public let log: @Sendable (String) -> Void

    public var isSandboxed: Bool { launcher != nil }

    /// Returns nil if no folder of `PATH` has ffmpeg and ffprobe, or the budget is too small.
    /// - Parameter launcher: the path of `starling`, whose hidden command `video` enters the sandbox. Nil only for tests.
    /// - Parameter searchPath: replaces `PATH`.
    public init?(
        launcher: String?, budget: MediaBudget = .full, searchPath: String? = nil,
        log: @escaping @Sendable (String) -> Void = { _ in }
    ) {
        let folders = (searchPath ?? getenv("PATH").map { String(cString: $0) } ?? "/usr/bin").split(separator: ":")
        guard budget.allowsVideo,
            let folder = folders.first(where: {
                access("\($0)/ffmpeg", X_OK) == 0 && access("\($0)/ffprobe", X_OK) == 0
            })
        else { return nil }
        self.folder = folder
        self.launcher = launcher
        self.budget = budget
        self.log = log
    }

    /// Reads all packets without decoding them, and checks the limits.
    /// - Parameter directory: the place for temporary files.
    public func probe(_ file: TemporaryFile, in directory: String) async throws -> VideoProbe {
        guard file.byteCount <= VideoLimits.bytes else { throw VideoError.tooManyBytes }
        var probe = try await streams(of: file, in: directory)
        let list = try await run("ffprobe", input + probe.packetArguments, file, in: directory).output
        // This covers the beginning and the end of a long file.
        let half = 1 << 20
        let gap = list.byteCount > 2 * half ? [UInt8(ascii: "\n")] : []
        try probe.read(
            packets: list.bytes(upTo: half) + gap + list.read(at: max(half, list.byteCount - half), upTo: half))
        return probe
    }

    private func streams(of file: TemporaryFile, in directory: String) async throws -> VideoProbe {
        let (report, errors) = try await run("ffprobe", input + VideoProbe.arguments, file, in: directory)
        var probe = try VideoProbe(String(decoding: report.bytes(upTo: 1 << 20), as: UTF8.self))
        // A recording that was interrupted states no duration, and players show it as far as it goes.
        guard !probe.statesDuration || !errors.contains("ended prematurely") else { throw VideoError.unreadable }
        // Demuxers and parsers begin their complaints like this: [h264 @ 0x55d0].
        probe.canBeCopied = !errors.contains(" @ 0x")
        return probe
    }

    /// - Parameter converts: whether to encode the streams again, which may take hours. Otherwise they must be playable.
    public func process(_ file: TemporaryFile, _ known: VideoProbe, converts: Bool, in directory: String) async throws
        -> ProcessedVideo
    {
        guard !converts || known.frames <= VideoLimits.frames else { throw VideoError.tooMuchWork }
        let options = converts ? known.converting + (known.hasVideo ? encoder : []) : known.remuxing
        let work: Work = !converts ? .copying : known.isBrief ? .briefConversion : .longConversion
        let (result, errors) = try await run("ffmpeg", ffmpegArguments(options), file, in: directory, work)
        // ffmpeg 7.1 can ignore `-max_error_rate`, so its messages are counted against the same 5 %.
        let undecoded = errors.utf8.ranges(of: "Error submitting packet to decoder".utf8).count
        guard undecoded * 20 <= known.frames + (known.audio?.packets ?? 0) else { throw VideoError.unreadable }
        var made = ProcessedVideo(file: result, probe: try await streams(of: result, in: directory))
        // ffmpeg skips what it cannot read.
        if known.statesDuration, made.probe.milliseconds < known.milliseconds * 9 / 10 - 100 {
            throw VideoError.unreadable
        }
        guard made.probe.hasVideo == known.hasVideo, made.probe.hasSound == known.hasSound else {
            throw VideoError.unreadable
        }
        guard known.hasVideo else { return made }
        // A still picture with music may have only one frame.
        for isFirstFrame in [false, true] {
            let arguments = ffmpegArguments(made.probe.poster(isFirstFrame: isFirstFrame))
            made.poster = try await run("ffmpeg", arguments, result, in: directory).output
            if made.poster?.byteCount != 0 { return made }
        }
        throw VideoError.unreadable
    }

    /// Takes a frame from the beginning of a video. Complaints about its missing end do not count.
    /// - Returns: the frame as a JPEG, and whether the video has sound.
    public func frame(ofBeginning file: TemporaryFile, in directory: String) async throws
        -> (frame: TemporaryFile, hasSound: Bool)
    {
        let report = try await launch("ffprobe", input + VideoProbe.arguments, file, in: directory).output
        let probe = try VideoProbe(String(decoding: report.bytes(upTo: 1 << 20), as: UTF8.self))
        guard probe.hasVideo else { throw VideoError.unreadable }
        for isFirstFrame in [false, true] {
            let arguments = ffmpegArguments(probe.poster(isFirstFrame: isFirstFrame))
            let frame = try await launch("ffmpeg", arguments, file, in: directory).output
            if frame.byteCount > 0 { return (frame, probe.hasSound) }
        }
        throw VideoError.unreadable
    }

    func ffmpegArguments(_ options: [String]) -> [String] {
        ["-nostdin", "-filter_threads", threads] + input + options + Self.output
    }

    /// - Returns: the program's standard output, and up to 4 MiB of its standard error.
    private func run(
        _ name: String, _ arguments: [String], _ file: TemporaryFile, in directory: String, _ work: Work = .copying
    ) async throws -> (output: TemporaryFile, errors: String) {
        let (output, status, errors) = try await launch(
            name, arguments, file, in: directory, isLong: work == .longConversion)
        // The probe accepted this file, so the fault may be ours.
        if work != .copying, status >> 8 != 0 {
            log("a conversion failed: \(String(errors.suffix(400)).debugDescription)")
        }
        try check(status, String(errors.suffix(4_096)), of: name)
        return (output, errors)
    }

    /// Runs a program in the sandbox, and does not judge its status.
    func launch(
        _ name: String, _ arguments: [String], _ file: TemporaryFile, in directory: String, isLong: Bool = false
    ) async throws -> (output: TemporaryFile, status: Int32, errors: String) {
        let sandbox =
            launcher.map {
                [$0, "video", "--mebibytes", "\(budget.videoMebibytes)"] + (isLong ? ["--conversion"] : []) + [
                    "--"
                ]
            } ?? []
        let words = sandbox + ["\(folder)/\(name)"] + arguments
        let result = try TemporaryFile(in: directory)
        let isCancelled = Mutex(false)
        let work = {
            try await withTaskCancellationHandler {
                try await blocking {
                    try PictureProcess(
                        words[0], Array(words.dropFirst()), input: file.descriptor, result: result.descriptor
                    )
                    .wait(.seconds(isLong ? 6 * 3_600 : 120), keeping: 4 << 20) { isCancelled.withLock { $0 } }
                }
            } onCancel: {
                isCancelled.withLock { $0 = true }
            }
        }
        let ending = isLong ? try await work() : try await budget.inTurn(work)
        try Task.checkCancellation()
        guard result.byteCount <= VideoLimits.bytes else { throw VideoError.tooManyBytes }
        guard let (status, output) = ending else { throw VideoError.tooMuchWork }
        return (result, status, String(decoding: output, as: UTF8.self))
    }

    static func hint(for status: Int32) -> String {
        status & 0x7f == SIGSYS ? ". The service must allow the system call landlock_add_rule" : ""
    }

    private func check(_ status: Int32, _ errors: String, of name: String) throws {
        let signal = status & 0x7f
        // ffmpeg ends with 255 after SIGINT or SIGTERM.
        guard signal == 0, ![VideoCommand.notStarted, 255].contains(status >> 8),
            !errors.contains("No space left on device")
        else {
            let hint = Self.hint(for: status)
            log("\(name) \(PictureProcess.ending(status, [])): \(String(errors.suffix(200)).debugDescription)\(hint)")
            throw PictureError.busy("This server cannot process the file now. If this happens again, tell an admin.")
        }
        guard !errors.contains("Cannot allocate memory") else { throw VideoError.tooMuchWork }
        // ffmpeg succeeds with a file whose end is missing.
        guard status == 0, !errors.contains("partial file") else {
            throw VideoError.unreadable
        }
    }
}
