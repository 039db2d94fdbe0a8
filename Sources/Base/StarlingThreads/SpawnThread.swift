// Work that blocks must stay off Swift's cooperative threads, of which there is only one for each core. `spawnThread`
// starts a thread that owns a socket or a file for its whole life. `blocking` lets a task await one blocking call.

import Glibc

/// The system refused to start a thread.
package struct ThreadError: Error, CustomStringConvertible {
    let name: String
    /// A value of `errno`.
    package let code: Int32

    package var description: String { "cannot start thread \(name): \(String(cString: strerror(code)))" }
}

/// The body of a new thread, in an object that a C function can pass on.
private final class ThreadBody {
    private let name: String
    private let body: () -> Void

    init(name: String, _ body: @escaping () -> Void) {
        self.name = String(name.prefix(15))
        self.body = body
    }

    func run() {
        _ = setThreadName?(pthread_self(), name)
        body()
    }
}

/// Starts a detached thread. Everything that the body captures belongs to that thread from then on. `sending` makes this
/// possible for a socket, which is not `Sendable`.
/// - Parameter name: the name of the thread in the kernel and in debuggers, at most 15 bytes.
package func spawnThread(named name: String, _ body: sending @escaping () -> Void) throws(ThreadError) {
    let box = Unmanaged.passRetained(ThreadBody(name: name, body))
    // The thread may end at once, so its creator must not touch it. Even `pthread_detach` can then read a stack that is
    // no longer mapped (bug 19951 of glibc).
    let attributes = UnsafeMutablePointer<pthread_attr_t>.allocate(capacity: 1)
    defer { attributes.deallocate() }
    pthread_attr_init(attributes)
    defer { pthread_attr_destroy(attributes) }
    pthread_attr_setdetachstate(attributes, Int32(PTHREAD_CREATE_DETACHED))
    var thread = pthread_t()
    let code = pthread_create(
        &thread, attributes,
        { argument in
            // This is the pointer from below. The body is released when the thread ends.
            if let argument { Unmanaged<ThreadBody>.fromOpaque(argument).takeRetainedValue().run() }
            return nil
        }, box.toOpaque())
    guard code == 0 else {
        box.release()
        throw ThreadError(name: name, code: code)
    }
}

/// Looked up by name, because the C library declares it only with `_GNU_SOURCE`.
private let setThreadName = dlsym(nil, "pthread_setname_np").map {
    unsafeBitCast($0, to: (@convention(c) @Sendable (pthread_t, UnsafePointer<CChar>) -> Int32).self)
}
