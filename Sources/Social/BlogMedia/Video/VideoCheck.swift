import Localization
import Pictures
import Synchronization

/// Finds out once for all callers which videos this server can convert, and tells the operator what is missing.
final class VideoCheck: Sendable {
    /// A trial may fail because the disk is full or the machine is overloaded, so a failed one is repeated after this time.
    private static let retry = Duration.seconds(600)

    private struct State {
        var trial: Task<VideoObstacle?, Never>?
        /// Nil until the first trial has ended.
        var result: (obstacle: VideoObstacle?, at: ContinuousClock.Instant)?
    }

    private let state = Mutex(State())
    private let trial: @Sendable () async -> VideoObstacle?

    /// - Parameter withoutVideo: the reason if there is no processor for video.
    init(
        _ videos: VideoProcessor?, withoutVideo: VideoObstacle, pictures: PictureProcessor, directory: String
    ) {
        trial = {
            guard let videos else { return withoutVideo }
            let hasSandbox = await pictures.abilities()?.hasWholeSandbox == true
            let obstacle = hasSandbox || !videos.isSandboxed ? await videos.trial(in: directory) : .noSandbox
            if let obstacle { videos.log("\(obstacle)") }
            return obstacle
        }
    }

    /// For callers that cannot wait. False until the first trial has ended.
    var allowsVideo: Bool { state.withLock { $0.result.map { $0.obstacle?.allowsOrdinaryVideo ?? true } ?? false } }
    var allowsHDR: Bool { state.withLock { $0.result.map { $0.obstacle == nil } ?? false } }

    /// Waits for the trial.
    /// - Returns: nil if all kinds of video work.
    func obstacle() async -> VideoObstacle? {
        let task = state.withLock { state in
            let isDue = state.result.map { $0.obstacle != nil && .now - $0.at >= Self.retry } ?? false
            if let task = state.trial, !isDue { return task }
            state.result?.at = .now
            let task = Task { await self.runTrial() }
            state.trial = task
            return task
        }
        return await task.value
    }

    private func runTrial() async -> VideoObstacle? {
        let obstacle = await trial()
        state.withLock { $0.result = (obstacle, .now) }
        return obstacle
    }
}

extension VideoObstacle {
    /// The reason for admins. The log has the details.
    package var phrase: Phrase {
        switch self {
        case .noProgram: Phrase("Off: ffmpeg is not installed")
        case .tooLittleMemory: Phrase("Off: this server has too little memory")
        case .noSandbox: Phrase("Off: the sandbox needs Landlock and seccomp")
        case .failsTrial: Phrase("Off: ffmpeg failed a test. The server’s log says why.")
        case .failsHDRTrial: Phrase("No HDR: ffmpeg failed a test. The server’s log says why.")
        }
    }
}
