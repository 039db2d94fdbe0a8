import Semaphores

/// How much memory the processes for pictures and video may use beside a server. A small server does less at once, and converts no 4K video.
public struct MediaBudget: Sendable {
    /// Both thresholds are in MiB. They are a little below 2 GiB and 1 GiB, because a machine reports less than it has.
    public static let smallBelow = 1_792
    public static let videoFrom = 896

    public static let full = MediaBudget(mebibytes: .max)

    private let mebibytes: Int
    private let turns = FairSemaphore.forPictures(permits: 1, waiting: 64)

    /// - Parameter mebibytes: the memory of the server and its child processes.
    public init(mebibytes: Int) { self.mebibytes = mebibytes }

    var isSmall: Bool { mebibytes < Self.smallBelow }
    public var allowsVideo: Bool { mebibytes >= Self.videoFrom }

    public var pictureMebibytes: Int { isSmall ? max(256, mebibytes * 3 / 8) : 1_024 }
    public var videoMebibytes: Int { isSmall ? mebibytes * 3 / 8 : 2_048 }
    /// The pixels of a frame that can be converted. The smaller limit includes recordings of phones' screens.
    public var convertedPixels: Int { isSmall ? 2_560 * 1_600 : VideoLimits.pixels }

    /// Tells the operator what this budget turns off; nil if nothing.
    public var notice: String? {
        guard isSmall else { return nil }
        let video =
            allowsVideo
            ? "converts no video above 2560 x 1600 pixels"
            : "takes no video or audio, which need \(Self.videoFrom) MiB"
        return
            "with \(mebibytes) MiB of memory, this server decodes one picture at a time in at most \(pictureMebibytes) MiB, and \(video). "
            + "These limits end at \(Self.smallBelow) MiB"
    }

    /// Runs a process that ends within seconds. On a small server, it waits for the others.
    func inTurn<Result>(_ body: () async throws -> Result) async throws -> Result {
        isSmall ? try await turns.run(body) : try await body()
    }
}
