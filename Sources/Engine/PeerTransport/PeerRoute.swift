/// The route to one member, whose address may change. The former link is used until the newest address is connected.
///
/// A change of addresses is in force as soon as it is in a log, and has to reach a majority by the former addresses. A server may also move some time
/// before or after the members' list says so.
final class PeerRoute {
    private var link: any PeerLink
    private var former: (any PeerLink)?

    init(_ link: any PeerLink) {
        self.link = link
    }

    /// Turns to another address or other keys.
    /// - Parameter make: makes a link to a target, or returns nil if the target is of no use.
    /// - Returns: false if there is no link any more.
    func turn(to target: PeerTarget, _ make: (PeerTarget) -> (any PeerLink)?) -> Bool {
        if link.target == target { return true }
        // A key that is no longer the member's must not be used, not even on an existing connection.
        if let known = former, !known.target.keys.allSatisfy(target.keys.contains) { closeFormer() }
        let isTrusted = link.target.keys.allSatisfy(target.keys.contains)
        if let known = former, known.target == target {
            // The change was taken back.
            former = isTrusted ? link : nil
            if !isTrusted { link.close() }
            link = known
            return true
        }
        guard let next = make(target) else { return false }
        if isTrusted, link.isConnected || former == nil {
            closeFormer()
            former = link
        } else {
            link.close()
        }
        link = next
        return true
    }

    func send(_ envelope: PeerEnvelope, _ payload: UnsafeRawBufferPointer, over lane: PeerLane) -> SendOutcome {
        let outcome = link.send(envelope, payload, over: lane)
        guard case .refused(.notConnected) = outcome, let former else { return outcome }
        return former.send(envelope, payload, over: lane)
    }

    /// Processes the news of the connections. Gives up the former address when the newest one answers.
    /// - Returns: whether there is a connection.
    func refresh() throws(TransportFailed) -> Bool {
        if try link.refresh() {
            if link.isConnected { closeFormer() }
            return true
        }
        return try former?.refresh() ?? false
    }

    /// - Returns: whether a connection broke since the last call, and no other has replaced it.
    func takeLoss() throws(TransportFailed) -> Bool {
        let hasLost = try link.takeLoss()
        let hasLostFormer = try former?.takeLoss() ?? false
        return (hasLost || hasLostFormer) && !link.isConnected && !(former?.isConnected ?? false)
    }

    private func closeFormer() {
        former?.close()
        former = nil
    }

    func close() {
        link.close()
        closeFormer()
    }
}
