import StarlingThreads

/// Like `spawnThread`, for callers that also open sockets, and report both kinds of failure as a `ZeroMQError`.
public func startThread(named name: String, _ body: sending @escaping () -> Void) throws(ZeroMQError) {
    do {
        try spawnThread(named: name, body)
    } catch {
        throw ZeroMQError("start thread \(name)", code: error.code)
    }
}
