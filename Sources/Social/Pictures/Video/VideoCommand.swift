import CSandbox
import Glibc

/// The process that limits itself, enters the sandbox, and becomes ffmpeg or ffprobe.
public enum VideoCommand {
    /// The exit status if the program did not start. The dynamic linker uses it, too.
    static let notStarted: Int32 = 127

    /// - Parameter isConversion: whether the program may compute for hours, at the lowest priority.
    public static func run(_ arguments: [String], isConversion: Bool, mebibytes: Int = MediaBudget.full.videoMebibytes)
        -> Never
    {
        ProcessLimits(
            memoryBytes: mebibytes << 20, processorSeconds: isConversion ? 4 * 3_600 : 60,
            fileBytes: VideoLimits.bytes + 1
        ).apply()
        if isConversion { starling_use_idle_time() }
        starling_sandbox_run(arguments.map { strdup($0) } + [nil])
        perror("the sandbox did not start")
        _exit(notStarted)
    }
}
