import ByteCoding
import FileSystems
import Raft

/// The blobs of one server. It performs on the disk what the exchange decides, and puts into `messages` what is to be sent. It blocks while the disk
/// works, so it is used by its own thread.
public struct BlobKeeper<Files: FileSystem>: Sendable {
    /// Messages for other servers. The caller sends them, and removes them.
    public var messages: [(message: BlobMessage, to: NodeID)] = []
    /// The outcome of each `add` and `find`. The caller passes them on, and removes them.
    public var outcomes: [(request: UInt64, result: Result<Bool, BlobFailure>)] = []

    /// Copies outside the directory, which other servers may read, too.
    public var copies: BlobCopies = { _, _, _ in nil }

    public private(set) var directory: BlobDirectory<Files>
    private var exchange: BlobExchange
    private var survey = BlobSurvey()
    /// When to measure the disk's free room again, and when to save the tallies.
    private var measuresAt = MonotonicTime.zero
    private var savesAt = MonotonicTime.zero
    private var warning = DiskWarning()
    /// Receives messages for an operator.
    private let onNotice: @Sendable (String) -> Void

    private static var savingMilliseconds: UInt64 { 10_000 }

    public init(
        _ directory: BlobDirectory<Files>, own: NodeID, settings: BlobSettings = BlobSettings(),
        now: MonotonicTime, seed: UInt64, onNotice: @escaping @Sendable (String) -> Void
    ) {
        self.directory = directory
        self.directory.loadTallies()
        exchange = BlobExchange(own: own, settings: settings, now: now, seed: seed)
        self.onNotice = onNotice
    }

    public var figures: BlobExchange.Figures {
        var figures = exchange.figures
        (figures.stored, figures.bytes) = (directory.tallies.count, directory.tallies.bytes)
        return figures
    }

    public var nextTime: MonotonicTime { min(exchange.nextTime, survey.nextTime) }

    // MARK: - Inputs

    public mutating func advance(to now: MonotonicTime, isCurrent: Bool) {
        if now >= measuresAt, let room = directory.room {
            measuresAt = now.advanced(byMilliseconds: 1_000)
            exchange.measured(room: room)
            if let sentence = warning.sentence(room: room) { onNotice(sentence) }
        }
        exchange.advance(to: now, isCurrent: isCurrent)
        // The exchange has just decided to delete files, which the survey must not find.
        perform()
        survey.step(&directory, &exchange, onNotice: onNotice)
        perform()
        guard now >= savesAt else { return }
        savesAt = now.advanced(byMilliseconds: Self.savingMilliseconds)
        directory.saveTallies()
    }

    /// Call this last, so that the next start lists few folders.
    public mutating func stop() { directory.saveTallies() }

    public mutating func update(_ members: BlobMembers) {
        exchange.update(members)
        perform()
    }

    public mutating func refer(_ change: BlobReferences) {
        switch change {
        case .all(let references):
            exchange.refer(to: references, stored: directory.tallies.summary)
            survey.restart()
            survey.step(&directory, &exchange, onNotice: onNotice)
        case .added(let id):
            let isStored = has(id)
            exchange.gainedReference(id, isStored: isStored)
        case .removed(let id): exchange.lostReference(id, isStored: directory.has(id))
        }
        perform()
    }

    public mutating func receive(_ message: BlobMessage, from sender: NodeID) {
        let isStored =
            switch message.content {
            case .offer, .want, .mismatch: has(message.id)
            case .stored, .piece, .absent, .lacks, .room: false
            }
        if case .want(let offset, let count) = message.content, !isStored,
            let (total, bytes) = copies(message.id, offset, count)
        {
            messages.append((BlobMessage(message.id, .piece(offset: offset, total: total, bytes)), sender))
            return
        }
        exchange.receive(message, from: sender, isStored: isStored)
        perform()
    }

    public mutating func add(_ content: [UInt8], as id: BlobID, for request: UInt64) {
        do throws(FileSystemError) {
            if !has(id) { try directory.add(content, as: id) }
            exchange.add(id, for: request)
        } catch {
            if !error.isNoSpace { onNotice("a blob could not be written: \(error)") }
            outcomes.append((request, .failure(BlobFailure(error))))
        }
        perform()
    }

    public mutating func find(_ id: BlobID, for request: UInt64) {
        if has(id) { return outcomes.append((request, .success(true))) }
        exchange.find(id, for: request)
        perform()
    }

    /// Checks a blob, because somebody who read it found wrong bytes, or none.
    public mutating func check(_ id: BlobID) {
        if directory.has(id) || exchange.expects(id) { verify(id) }
        perform()
    }

    /// Deletes a blob that came from another server only for a reader.
    public mutating func release(_ id: BlobID) {
        exchange.release(id)
        perform()
    }

    /// Postpones fetches for which nobody waits.
    public mutating func rest(until time: MonotonicTime) { exchange.rest(until: time) }

    // MARK: - Effects

    private mutating func perform() {
        exchange.flush()
        while !exchange.effects.isEmpty {
            var effects: [BlobExchange.Effect] = []
            swap(&effects, &exchange.effects)
            for effect in effects { perform(effect) }
            exchange.flush()
        }
    }

    private mutating func perform(_ effect: BlobExchange.Effect) {
        switch effect {
        case .send(let message, let server): messages.append((message, server))
        case .conclude(let request, let result): outcomes.append((request, result))
        case .discard(let id):
            directory.discard(id)
            // No other server has a copy. The disk may work again by now.
            if exchange.flawed[id] == .unreadable { verify(id) }
        case .check(let id): verify(id)
        case .serve(let id, let offset, let count, let server): serve(id, offset, count, to: server)
        case .write(let id, let offset, let bytes, let isFirst):
            attempt("received", id) { (directory) throws(FileSystemError) in
                try directory.write(bytes, at: offset, of: id, isFirst: isFirst)
            }
        case .finish(let id):
            let isSound = attempt("received", id) { (directory) throws(FileSystemError) in try directory.finish(id) }
            if let isSound { exchange.received(id, isSound: isSound) }
        case .remove(let id):
            do throws(FileSystemError) {
                try directory.remove(id)
            } catch {
                onNotice("an unreferenced blob could not be removed: \(error)")
            }
        }
    }

    /// Runs an operation for one blob that is being received. A failure concerns no other blob.
    @discardableResult
    private mutating func attempt<Value>(
        _ action: String, _ id: BlobID, _ body: (inout BlobDirectory<Files>) throws(FileSystemError) -> Value
    ) -> Value? {
        do throws(FileSystemError) {
            return try body(&directory)
        } catch {
            // If the file is missing, an earlier piece could not be written, and that was reported.
            if !error.isNoSpace, error.code != .notFound { onNotice("a blob could not be \(action): \(error)") }
            exchange.failed(id, BlobFailure(error))
            return nil
        }
    }

    private mutating func serve(_ id: BlobID, _ offset: UInt64, _ count: UInt64, to server: NodeID) {
        do throws(FileSystemError) {
            if let (total, bytes) = try directory.piece(of: id, at: offset, upTo: count), offset < max(1, total) {
                return messages.append((BlobMessage(id, .piece(offset: offset, total: total, bytes)), server))
            }
            verify(id)
        } catch {
            if !error.mayPass { verify(id) }
        }
        messages.append((BlobMessage(id, .absent), server))
    }

    /// Whether a blob is durable here. A flawed file is read again, because its error may have passed.
    private mutating func has(_ id: BlobID) -> Bool {
        if exchange.flawed[id] != nil { verify(id) }
        return exchange.flawed[id] == nil && directory.has(id)
    }

    /// Checks a file, and never deletes it. If it is of no use, a verified copy from another server is renamed over it.
    private mutating func verify(_ id: BlobID) {
        do throws(FileSystemError) {
            guard let file = try directory.open(id) else { return lose(id, nil) }
            defer { file.close() }
            guard try BlobDirectory<Files>.isSound(file, id) else { return lose(id, .damaged) }
            guard exchange.flawed[id] != nil, directory.has(id) else { return }
            onNotice("the file of blob \(id) can be read again")
            exchange.arrived(id)
        } catch {
            if !error.mayPass { lose(id, .unreadable, "cannot be read (\(error))") }
        }
    }

    private mutating func lose(_ id: BlobID, _ flaw: BlobExchange.Flaw?, _ finding: String = "is damaged or missing") {
        guard flaw == nil || flaw != exchange.flawed[id] else { return }
        onNotice("the file of blob \(id) \(finding): it will be fetched from another server, if one has it")
        exchange.lost(id, flaw)
    }
}

extension BlobFailure {
    public init(_ error: FileSystemError) {
        self =
            error.isNoSpace
            ? .noRoomHere : BlobFailure(.unavailable, "This server cannot store or read the file: \(error).")
    }
}
