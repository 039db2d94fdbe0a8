import Glibc
import StarlingThreads
import WebBasics

/// Asks the system for the addresses of names. An answer may take long, and a question cannot be cancelled, so each question has its own thread.
package final class NameLookup: Sendable {
    /// Runs a function on a new thread. It returns false if the process cannot have another thread.
    typealias StartThread = @Sendable (@escaping @Sendable () -> Void) -> Bool

    /// The maximum number of open questions. Others wait for their turn. A quarter is reserved for names that were found quickly last time.
    static let limit = 64

    /// The lookup for hosts that the operator names.
    package static func ofSystem() -> NameLookup { NameLookup { askSystem($0, inAllFamilies: true) } }

    private let turns = HostTurns(inAll: limit)
    private let ask: @Sendable (String) -> [IPAddress]
    private let start: StartThread

    /// - Parameter ask: may take any time.
    init(ask: @escaping @Sendable (String) -> [IPAddress], start: @escaping StartThread = NameLookup.startSystemThread)
    {
        self.ask = ask
        self.start = start
    }

    private static func startSystemThread(_ body: @escaping @Sendable () -> Void) -> Bool {
        (try? spawnThread(named: "name-lookup", body)) != nil
    }

    /// Finds the addresses of a name. If the task is cancelled, it returns at once, without addresses.
    package func addresses(of name: String) async -> [IPAddress] {
        let (answers, answer) = AsyncStream.makeStream(of: [IPAddress].self)
        // An open question keeps its place until it is answered, even if nobody waits for it any more.
        let question = Task { [turns, ask, start] in
            await turns.run(name) {
                let found = await withCheckedContinuation { continuation in
                    if !start({ continuation.resume(returning: ask(name)) }) { continuation.resume(returning: []) }
                }
                answer.yield(found)
                return ((), !found.isEmpty)
            }
            answer.finish()
        }
        answer.onTermination = { _ in question.cancel() }
        for await addresses in answers { return addresses }
        return []
    }

    static func askSystem(_ name: String, inAllFamilies: Bool = false) -> [IPAddress] {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        // Leave out IPv6 addresses on machines that cannot reach them.
        if !inAllFamilies { hints.ai_flags = AI_ADDRCONFIG }
        var list: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(name, nil, &hints, &list) == 0 else { return [] }
        defer { freeaddrinfo(list) }
        var addresses: [IPAddress] = []
        var next = list
        while let entry = next {
            if let address = entry.pointee.ai_addr, let found = IPAddress(socketAddress: address) {
                addresses.append(found)
            }
            next = entry.pointee.ai_next
        }
        return addresses
    }
}
