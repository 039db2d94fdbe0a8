/// Waits until libzmq's I/O thread has finished its current work. The context must have only one such thread.
///
/// The fence has two sockets that are connected through the I/O thread. When a message has passed from one to the
/// other, the thread has begun something new.
final class IOThreadFence {
    private let near: Socket
    private let far: Socket
    private var number: UInt64 = 0

    init(in context: Context) throws(ZeroMQError) {
        near = try Socket(.pair, in: context)
        far = try Socket(.pair, in: context)
        try near.set(.linger(milliseconds: 0))
        // No message takes this long. But if one did, a fence that never opens would be worse.
        try far.set(.linger(milliseconds: 0), .receiveTimeout(milliseconds: 1_000))
        // `@` makes a name without a file.
        let endpoint = "ipc://@starling-fence-\(UInt64.random(in: 0 ... .max))"
        try far.bind(to: endpoint)
        try near.connect(to: endpoint)
    }

    func pass() throws(ZeroMQError) {
        number += 1
        let message = withUnsafeBytes(of: number) { [UInt8]($0) }
        _ = try near.send(message)
        // A message that was too late for an earlier pass may come first.
        while let arrived = try far.receiveFrames(wait: true), arrived != [message] {}
    }

    func close() {
        near.close()
        far.close()
    }
}
