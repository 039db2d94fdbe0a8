import ByteCoding
import FileSystems
import Raft
import Simulation

@testable import Blobs

/// Servers that exchange blobs in virtual time, with simulated disks, over a network that loses, doubles and reorders. The log is a list of
/// what is referred to, which each server follows.
final class BlobWorld {
    struct Server {
        let id: NodeID
        var files: SimulatedFileSystem
        /// Nil while it is down.
        var keeper: BlobKeeper<SimulatedFileSystem>?
        /// Entries of the log.
        var applied = 0
        /// The references after these entries.
        var referred = BlobSet()
        /// Cut off from the log, though not from blobs.
        var isBehind = false
    }

    struct Letter {
        var time: MonotonicTime
        var from: NodeID
        var to: Int
        var message: BlobMessage
    }

    var servers: [Server] = []
    var log: [BlobReferences] = []
    var now = MonotonicTime(nanoseconds: 1_000_000_000)
    var letters: [Letter] = []
    /// The outcomes of the requests, by their numbers.
    var outcomes: [UInt64: Result<Bool, BlobFailure>] = [:]
    /// In percent.
    var loses = 0
    var doubles = 0
    /// In milliseconds.
    var delay: ClosedRange<UInt64> = 1...1
    /// The bandwidth of the link from each server to each other; nil means unlimited.
    var bytesPerSecond: UInt64?
    private(set) var bytesSent: UInt64 = 0
    /// Until when each line is busy.
    private var busy: [[NodeID]: MonotonicTime] = [:]
    var random: SeededRandom
    let settings: BlobSettings
    private var requests: UInt64 = 0

    init(_ count: Int, settings: BlobSettings = BlobSettings(), seed: UInt64 = 1) {
        random = SeededRandom(seed: seed)
        self.settings = settings
        for number in 1...UInt64(count) {
            servers.append(Server(id: NodeID(number), files: SimulatedFileSystem(seed: seed &+ number)))
        }
        for place in servers.indices { start(place) }
    }

    // MARK: Coming and going

    func directory(_ place: Int) -> BlobDirectory<SimulatedFileSystem> {
        BlobDirectory("blobs", files: servers[place].files, mutations: settings.mutations)
    }

    func start(_ place: Int, knowing applied: Int = 0) {
        guard servers[place].keeper == nil else { return }
        var keeper = BlobKeeper(
            directory(place), own: servers[place].id, settings: settings, now: now, seed: random.next(),
            onNotice: { _ in })
        keeper.update(members(of: servers[place].id))
        servers[place].referred = BlobSet(references(upTo: applied))
        keeper.refer(.all(servers[place].referred))
        servers[place].keeper = keeper
        servers[place].applied = applied
    }

    func crash(_ place: Int, _ loss: SimulatedFileSystem.CrashLoss = .some) {
        servers[place].keeper = nil
        servers[place].files.crash(loss)
    }

    /// The server gets a new disk.
    func wipe(_ place: Int) {
        crash(place)
        servers[place].files = SimulatedFileSystem(seed: random.next())
        start(place)
    }

    private func members(of own: NodeID) -> BlobMembers {
        let ids = servers.map(\.id)
        var members = BlobMembers()
        (members.others, members.voters, members.isOpen) = (ids.filter { $0 != own }, ids, true)
        return members
    }

    func references(upTo index: Int) -> Set<BlobID> {
        var all: Set<BlobID> = []
        for entry in log.prefix(index) {
            switch entry {
            case .all: break
            case .added(let id): all.insert(id)
            case .removed(let id): all.remove(id)
            }
        }
        return all
    }

    // MARK: Servers' actions

    func add(_ content: [UInt8], at place: Int) -> UInt64 {
        requests += 1
        servers[place].keeper?.add(content, as: BlobID(of: content), for: requests)
        collect(place)
        return requests
    }

    func find(_ id: BlobID, at place: Int) -> UInt64 {
        requests += 1
        servers[place].keeper?.find(id, for: requests)
        collect(place)
        return requests
    }

    private func collect(_ place: Int) {
        guard let keeper = servers[place].keeper else { return }
        for (message, addressee) in keeper.messages {
            guard let to = servers.firstIndex(where: { $0.id == addressee }) else { continue }
            for _ in 0..<(random.chance(percent: doubles) ? 2 : 1) where !random.chance(percent: loses) {
                let sent = leaves(message, from: servers[place].id, to: addressee)
                let time = sent.advanced(byMilliseconds: random.within(delay))
                letters.append(Letter(time: time, from: servers[place].id, to: to, message: message))
            }
        }
        for (request, result) in keeper.outcomes { outcomes[request] = result }
        servers[place].keeper?.messages = []
        servers[place].keeper?.outcomes = []
    }

    /// - Returns: when all of it is on its way.
    private func leaves(_ message: BlobMessage, from sender: NodeID, to addressee: NodeID) -> MonotonicTime {
        guard let bytesPerSecond else { return now }
        var writer = ByteWriter()
        message.encode(into: &writer)
        let (count, line) = (UInt64(writer.take().count), [sender, addressee])
        let time = max(now, busy[line] ?? now).advanced(byMilliseconds: count * 1_000 / bytesPerSecond)
        (busy[line], bytesSent) = (time, bytesSent + count)
        return time
    }

    /// Time passes, and with it what was sent before arrives.
    func pass(milliseconds: UInt64) {
        now = now.advanced(byMilliseconds: milliseconds)
        let due = letters.filter { $0.time <= now }
        letters.removeAll { $0.time <= now }
        for letter in due {
            servers[letter.to].keeper?.receive(letter.message, from: letter.from)
            collect(letter.to)
        }
        for place in servers.indices where servers[place].keeper != nil {
            if !servers[place].isBehind {
                // As in a server, the references change before the keeper hears of it.
                let entries = log.dropFirst(servers[place].applied)
                for entry in entries {
                    if case .added(let id) = entry { servers[place].referred.change(id, isPresent: true) }
                    if case .removed(let id) = entry { servers[place].referred.change(id, isPresent: false) }
                }
                for entry in entries { servers[place].keeper?.refer(entry) }
                servers[place].applied = log.count
            }
            let isCurrent = !servers[place].isBehind
            servers[place].keeper?.advance(to: now, isCurrent: isCurrent)
            collect(place)
        }
    }

    /// - Returns: whether it came about within the time.
    @discardableResult
    func wait(milliseconds: UInt64, by step: UInt64 = 10, until isSo: () -> Bool = { false }) -> Bool {
        for _ in 0..<(milliseconds / step) {
            if isSo() { return true }
            pass(milliseconds: step)
        }
        return isSo()
    }

    // MARK: Inspection

    func content(of id: BlobID, at place: Int) -> [UInt8]? {
        guard let file = try? directory(place).open(id) else { return nil }
        return try? file.readAll()
    }

    func isPresent(_ id: BlobID, at place: Int) -> Bool { (try? directory(place).open(id)) != nil }
    func has(_ id: BlobID, at place: Int) -> Bool { content(of: id, at: place).map { BlobID(of: $0) == id } ?? false }
}

/// Bytes that differ for each seed.
func bytes(_ count: Int, _ seed: UInt8 = 1) -> [UInt8] {
    var random = SplitMix(seed: UInt64(seed))
    let words = (0...count / 8).map { _ in random.next() }
    return words.withUnsafeBytes { Array(UnsafeRawBufferPointer(rebasing: $0[..<count])) }
}
