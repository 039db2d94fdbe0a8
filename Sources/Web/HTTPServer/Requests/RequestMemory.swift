import Glibc
import Synchronization

/// The memory that requests hold while they arrive, wait and are answered. A caller may hold as much as is left for everybody else.
package final class RequestMemory: Sendable {
    /// The memory of one request. It is free again once this object is released.
    package final class Reservation: Sendable {
        private let memory: RequestMemory
        private let caller: String
        private let bytes = Mutex((needed: 0, counted: 0))

        fileprivate init(_ memory: RequestMemory, for caller: String) {
            self.memory = memory
            self.caller = caller
        }

        deinit { memory.release(bytes.withLock { $0.counted }, of: caller) }

        /// - Throws: `busy` beyond the caller's share.
        package func add(_ more: Int) throws(APIError) {
            let fits = bytes.withLock { bytes in
                bytes.needed += more
                // Any single request must fit on an idle server.
                let missing = min(bytes.needed - GatewayLimits.uncountedBytes, memory.limit / 4) - bytes.counted
                guard missing > 0 else { return true }
                guard memory.take(missing, for: caller) else { return false }
                bytes.counted += missing
                return true
            }
            guard fits else {
                throw .busy(
                    "your open requests have used up your share of the \(memory.limit) bytes that this server has for requests: send fewer large ones at once"
                )
            }
        }

        /// Counts a part of a body, with its copies and the values that are parsed from it.
        func add(body part: [UInt8]) throws(APIError) {
            try add(4 * part.count + part.withUnsafeBufferPointer(RequestMemory.bytesOfValues))
        }
    }

    private let limit: Int
    private let held = Mutex<(inAll: Int, byCaller: [String: Int])>((0, [:]))

    package init(limit: Int = GatewayMemory().requestBytes) { self.limit = limit }

    var bytes: Int { held.withLock { $0.inAll } }

    func reservation(for caller: String) -> Reservation { Reservation(self, for: caller) }

    /// Estimates the memory of the values in JSON or a form. Each takes far more than the two bytes in which it may be written.
    static func bytesOfValues(in text: UnsafeBufferPointer<UInt8>) -> Int {
        guard let start = text.baseAddress else { return 0 }
        var values = 0
        for mark in ",[&".utf8 {
            var rest = 0
            while let found = memchr(start + rest, Int32(mark), text.count - rest) {
                rest = UnsafeRawPointer(start).distance(to: UnsafeRawPointer(found)) + 1
                values += 1
            }
        }
        return 64 * values
    }

    private func take(_ bytes: Int, for caller: String) -> Bool {
        held.withLock { held in
            let own = held.byCaller[caller, default: 0] + bytes
            guard own <= limit - held.inAll - bytes else { return false }
            held.inAll += bytes
            held.byCaller[caller] = own
            return true
        }
    }

    private func release(_ bytes: Int, of caller: String) {
        guard bytes > 0 else { return }
        held.withLock { held in
            held.inAll -= bytes
            held.byCaller[caller] = held.byCaller[caller].flatMap { $0 > bytes ? $0 - bytes : nil }
        }
    }
}
