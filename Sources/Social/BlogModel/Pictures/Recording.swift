import Blobs
import Federation
import Pictures
import TupleSpace

/// What the record of a video or sound has beyond that of a picture. See docs/formats/posts.md.
package struct Recording: Hashable, Sendable {
    package enum State: Hashable, Sendable {
        /// The parts are the file as it was uploaded. They are never served, because they may tell where it was taken.
        /// - Parameter mark: a random number that tells two uploads of one file apart, because transactions find tuples by content.
        case pending(attempts: Int, mark: UInt64)
        case failed(VideoError)
        case ready
    }

    package var kind: MediaKind
    package var milliseconds: Int
    package var parts: [BlobID]
    package var state: State
    /// The hash of the upload's first part, if it was converted. A form that is sent twice is recognized by it.
    package var source: BlobID?

    package init(_ probe: VideoProbe, parts: [BlobID], _ state: State) {
        kind = !probe.hasVideo ? .audio : probe.hasSound ? .video : .gifv
        milliseconds = probe.milliseconds
        self.parts = parts
        self.state = state
    }

    init(_ entries: [Value.MapEntry]) {
        kind = MediaKind(stored: entries["kind"]?.text ?? "")
        milliseconds = entries["duration"]?.int ?? 0
        parts = []
        state = .ready
        if case .list(let list)? = entries["parts"] {
            parts = list.compactMap { $0.entries?["blob"]?.text.flatMap { BlobID($0) } }
        }
        source = entries["source"]?.text.flatMap { BlobID($0) }
        if let mark = entries["pending"]?.unsigned {
            state = .pending(attempts: entries["attempts"]?.int ?? 0, mark: mark)
        }
        if let reason = entries["failed"]?.text { state = .failed(VideoError(rawValue: reason) ?? .unreadable) }
    }

    var value: Value {
        var (pending, attempts, failed): (Value?, Value?, Value?)
        if case .pending(let count, let mark) = state { (pending, attempts) = (.unsigned(mark), .int(Int64(count))) }
        if case .failed(let error) = state { failed = .string(error.rawValue) }
        return .map([
            "kind": .string(kind.rawValue), "duration": .int(Int64(milliseconds)),
            "parts": .list(parts.map { .map(["blob": .string($0.description)]) }),
            "pending": pending, "attempts": attempts, "failed": failed,
            "source": source.map { .string($0.description) },
        ])
    }
}

extension PictureRecord {
    package var kind: MediaKind { files?.recording?.kind ?? (files?.name == nil ? .image : .pdf) }

    /// Whether this is a video or sound that waits for its conversion, or is being converted.
    package var isProcessing: Bool { if case .pending? = files?.recording?.state { true } else { false } }

    /// The reason why the conversion failed.
    package var problem: BlogError? {
        if case .failed(let error)? = files?.recording?.state { BlogError(video: error) } else { nil }
    }

    /// Whether the file can be served and posted.
    package var isReady: Bool { files?.recording?.state ?? .ready == .ready }
}
