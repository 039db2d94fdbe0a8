/// The reason why a server converts no video, or none with HDR.
public enum VideoObstacle: Equatable, Sendable, CustomStringConvertible {
    case noProgram
    case tooLittleMemory
    case noSandbox
    /// The trial conversion failed with this message.
    case failsTrial(String)
    /// Only the trial with HDR failed, with this message.
    case failsHDRTrial(String)

    public var allowsOrdinaryVideo: Bool { if case .failsHDRTrial = self { true } else { false } }

    /// A sentence for the log.
    public var description: String {
        let off = "this server takes no video or audio"
        return switch self {
        case .noProgram:
            "\(off): no folder of PATH has ffmpeg and ffprobe. Install them (on Debian: apt-get install ffmpeg), and restart the server"
        case .tooLittleMemory: "\(off), which need \(MediaBudget.videoFrom) MiB of memory"
        case .noSandbox:
            "\(off): ffmpeg runs only in a sandbox of seccomp and Landlock, and this kernel or container hides one of them"
        case .failsTrial(let message):
            "\(off): ffmpeg could not convert a test clip in the sandbox: \(message). It must be version 5.1 or later, with libx264, and with its libraries in the system's folders"
        case .failsHDRTrial(let message):
            "this server takes no HDR video, which many phones record: ffmpeg could not convert a test clip: \(message). It needs the filters zscale and tonemap"
        }
    }
}
