import Glibc

/// The ids by which a ROUTER knows its connections. libzmq lets clients choose them. If it then gives a connection an id that a
/// client has chosen before, it ends the whole process (`zmq_assert` in `add_out_pipe`). So clients must not be able to choose
/// the ids, or at least not to predict them.
enum RoutingID {
    /// Seeds rand(3), from which a ROUTER takes the first of its own ids. libzmq no longer seeds it, so the ids were the same in every process. Only
    /// servers have ROUTERs, so programs that just use the client library keep their rand(3).
    static let beginAnywhere: Void = srand(.random(in: 0 ... .max))

    /// 16 bytes that no other connection has. They also differ from the ids that a ROUTER makes itself, which begin with 0.
    static func random() -> [UInt8] { [1] + (1..<16).map { _ in .random(in: 0 ... .max) } }
}
