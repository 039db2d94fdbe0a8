import TupleSpace

/// Returns the reason why an application refuses a client's encoded operation, or nil if the operation may go on.
///
/// Only the server that was asked calls the screen, before the command is proposed. So the result may depend on the version of Unicode, and a change
/// of the screen needs no feature level. The screen runs on the replica's thread, and must limit its own time.
package typealias CommandScreen =
    @Sendable (RequestToken, _ operation: UnsafeRawBufferPointer, CommandHeader, StateMachine) -> Failure?
