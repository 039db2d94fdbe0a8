import ByteCoding
import Raft
import ZeroMQ

@testable import PeerTransport

/// A network in memory that loses, doubles and reorders frames by a seed, in virtual time. It has what the contract of
/// `PeerCarrier` allows to be bad, and nothing else.
final class LossyWorld: TransportWorld {
    let isSecure = true
    let timeout = 20_000
    /// Those that listen, by their addresses.
    fileprivate var carriers: [String: LossyCarrier] = [:]
    fileprivate var milliseconds: UInt64 = 1
    private var random: SplitMix
    private var nextPort = 1

    init(seed: UInt64) { random = SplitMix(seed: seed) }

    var now: MonotonicTime { MonotonicTime(nanoseconds: milliseconds * 1_000_000) }

    func makeTransport(_ identity: Identity, at address: String?, limits: TransportLimits) throws -> PeerTransport {
        let address = address ?? "memory:\(nextPort)"
        nextPort += 1
        guard carriers[address] == nil else { throw GaveUp() }
        let carrier = LossyCarrier(identity.keys.publicKey, at: address, limits, in: self)
        carriers[address] = carrier
        return PeerTransport(
            node: identity.id, cluster: identity.cluster, carrier: carrier, limits: limits, log: { _ in })
    }

    func stop(_ transport: PeerTransport) { transport.close() }

    func inject(_ frames: [[UInt8]], with keys: CurveKeyPair, to station: Station) throws {
        // A frame in memory is one whole message: several become one that is malformed, as they are for ZeroMQ.
        guard let carrier = carriers[station.address], carrier.allowed.contains(keys.publicKey) else { return }
        let frame = frames.count == 1 ? frames[0] : []
        carrier.arriving.append(.init(due: milliseconds, sender: keys.publicKey, frame: frame))
    }

    func pass() { milliseconds += 1 }

    /// A third is lost, a tenth doubled, and each copy takes its own time.
    fileprivate func put(_ flight: LossyCarrier.Flight, to carrier: LossyCarrier) {
        guard random.next() % 3 != 0 else { return }
        for _ in 0..<(random.next() % 10 == 0 ? 2 : 1) {
            var flight = flight
            flight.due = milliseconds + 1 + random.next() % 20
            carrier.arriving.append(flight)
        }
    }
}

private final class LossyCarrier: PeerCarrier {
    struct Flight {
        var due: UInt64 = 0
        var sender: CurvePublicKey
        var frame: [UInt8]
        var lane: PeerLane?
    }

    let key: CurvePublicKey
    let boundAddress: String
    let limits: TransportLimits
    let world: LossyWorld
    private(set) var allowed: Set<CurvePublicKey> = []
    var arriving: [Flight] = []
    let pollItems: [TransportPollItem] = []
    let certificateExpires: UInt64? = nil

    init(_ key: CurvePublicKey, at address: String, _ limits: TransportLimits, in world: LossyWorld) {
        (self.key, boundAddress, self.limits, self.world) = (key, address, limits, world)
    }

    func admit(_ keys: Set<CurvePublicKey>) { allowed = keys }
    func link(to target: PeerTarget) -> any PeerLink { LossyLink(from: self, to: target) }
    func close() { world.carriers[boundAddress] = nil }

    func receive(limit: Int, into sink: (ArrivedFrame) -> Void) -> Int {
        let arrived = arriving.filter { $0.due <= world.milliseconds }.sorted { $0.due < $1.due }
        arriving = Array(arrived.dropFirst(limit)) + arriving.filter { $0.due > world.milliseconds }
        for flight in arrived.prefix(limit) {
            flight.frame.withUnsafeBytes { sink(.frame($0, .key(Array(flight.sender.z85.utf8)))) }
        }
        return min(arrived.count, limit)
    }
}

private final class LossyLink: PeerLink {
    let target: PeerTarget
    private let own: LossyCarrier
    private var isClosed = false
    private var wasConnected = false

    init(from own: LossyCarrier, to target: PeerTarget) { (self.own, self.target) = (own, target) }

    /// A connection stands while the right server listens there and lets this one in.
    private var other: LossyCarrier? {
        guard !isClosed, let other = own.world.carriers[target.address], target.keys.contains(other.key),
            other.allowed.contains(own.key)
        else { return nil }
        return other
    }

    var isConnected: Bool { other != nil }

    func send(_ envelope: PeerEnvelope, _ payload: UnsafeRawBufferPointer, over lane: PeerLane) -> SendOutcome {
        guard let other else { return .refused(.notConnected) }
        var frame = [UInt8](repeating: 0, count: PeerEnvelope.byteCount + payload.count)
        frame.withUnsafeMutableBytes { envelope.write(to: $0, followedBy: payload) }
        let queued = other.arriving.lazy.filter { $0.sender == self.own.key && $0.lane == lane }
            .reduce(0) { $0 + $1.frame.count }
        let room = lane == .main ? own.limits.queuedBytesPerPeer : own.limits.bulkQueuedBytesPerPeer
        guard queued == 0 || queued + frame.count <= room else { return .refused(.queueFull) }
        own.world.put(.init(sender: own.key, frame: frame, lane: lane), to: other)
        return .sent
    }

    func refresh() -> Bool { isConnected }

    func takeLoss() -> Bool {
        defer { wasConnected = isConnected }
        return wasConnected && !isConnected
    }

    func close() { isClosed = true }
}
