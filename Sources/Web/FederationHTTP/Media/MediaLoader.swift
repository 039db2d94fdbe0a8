import HTTPServer
import Microblog
import Synchronization

/// Brings everything that a response needs into the cache. The work goes on while no request waits for it.
final class MediaLoader: Sendable {
    struct Need: Hashable, Sendable {
        var url: String
        /// Whether the small version or the poster is needed.
        var isStill = false
        /// The needed piece of a video or sound. Pictures are always loaded whole.
        var piece = 0
    }

    private struct State {
        var running: [Need: Task<MediaFile?, Never>] = [:]
        var ended: [Need: (file: MediaFile?, time: ContinuousClock.Instant)] = [:]
    }

    private static let limit = 1_000
    /// How long the outcome of a load is kept for clients that poll.
    private static let memory = Duration.seconds(10)

    let media: RemoteMedia
    let stills: RemoteStills
    private let state = Mutex(State())

    init(media: RemoteMedia, stills: RemoteStills) {
        self.media = media
        self.stills = stills
    }

    /// Nil unless a response needs nothing more from the file's host or from a decoder.
    func loaded(_ need: Need) async -> (file: MediaFile, still: RemoteStill?)? {
        guard let file = media.cachedFile(at: need.url) else { return nil }
        let still = need.isStill ? await stills.known(of: file) : nil
        if need.isStill {
            guard let still else { return nil }
            if !file.isPicture || still.source == .picture && !still.bytes.isEmpty { return (file, still) }
        }
        return pieces(of: file, for: need).allSatisfy { media.has(piece: $0, of: file) } ? (file, still) : nil
    }

    /// The outcome of a load that has just ended. Without it, a client that polls would begin a failing load for ever.
    func recentOutcome(of need: Need) -> MediaFile?? {
        guard let (file, time) = state.withLock({ $0.ended[need] }), .now - time < Self.memory else { return .none }
        return .some(file == media.cachedFile(at: need.url) ? file : nil)
    }

    /// Begins a load, or returns the running one. Its value is nil if the file cannot be fetched, or has changed.
    func begin(_ need: Need) throws(APIError) -> Task<MediaFile?, Never> {
        let task = state.withLock { state -> Task<MediaFile?, Never>? in
            guard state.running[need] == nil, state.running.count < Self.limit else { return state.running[need] }
            state.running[need] = Task {
                let file = await load(need)
                self.state.withLock { state in
                    state.running[need] = nil
                    if state.ended.count >= Self.limit { state.ended.removeAll() }
                    state.ended[need] = (file, .now)
                }
                return file
            }
            return state.running[need]
        }
        guard let task else { throw .busy("this server is already fetching \(Self.limit) remote files") }
        return task
    }

    private func load(_ need: Need) async -> MediaFile? {
        guard let file = await media.file(at: need.url), await media.load(pieces(of: file, for: need), of: file) else {
            return nil
        }
        if need.isStill { await stills.make(of: file) }
        return file
    }

    private func pieces(of file: MediaFile, for need: Need) -> Range<Int> {
        file.isPicture ? file.pieces : (need.piece..<need.piece + 1).clamped(to: file.pieces)
    }
}
