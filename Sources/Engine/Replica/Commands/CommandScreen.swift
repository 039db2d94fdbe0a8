import TupleSpace

/// Returns the reason why an application refuses a client's encoded operation, or nil if the operation may go on.
///
/// Only the server that was asked calls the screen, before the command is proposed. So a change of the screen needs no feature level. It runs on the
/// replica's thread, so it must not parse text: see `CommandInspector`.
package typealias CommandScreen =
    @Sendable (RequestToken, _ operation: UnsafeRawBufferPointer, CommandHeader, StateMachine) -> Failure?

/// Returns the slow checks that an operation needs before the screen, or nil if it needs none. It runs on the replica's thread.
package typealias CommandInspector =
    @Sendable (RequestToken, _ operation: UnsafeRawBufferPointer, CommandHeader, StateMachine) -> CommandInspection?

/// Runs on another thread, with a picture of the state, and returns the reason for a refusal. The result may depend on the version of Unicode.
package typealias CommandInspection = @Sendable (StateMachine) -> Failure?
