import TupleSpace

extension StateMachine {
    /// The blocks of a full snapshot that are the same on every server: all but the header and the events. Where a server cuts its events into
    /// blocks depends on when it was started.
    package var comparableSnapshot: [UInt8] {
        let (preamble, head, ownKinds) = (20, 5, [1, 8] as [UInt8])
        var (bytes, compared) = ([UInt8](), [UInt8]())
        capture().encode { bytes += $0 }
        var start = preamble
        while start < bytes.count {
            let end = start + head + bytes[start + 1..<start + head].reversed().reduce(0) { $0 << 8 | Int($1) }
            if !ownKinds.contains(bytes[start]) { compared += bytes[start..<end] }
            start = end
        }
        return compared
    }
}
