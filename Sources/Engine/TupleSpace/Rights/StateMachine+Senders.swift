extension StateMachine {
    /// The name of the user who sends a command, whichever of their tokens it has. It is empty for anonymous callers, operators and unknown tokens.
    /// A server's command for a user counts as that user's.
    /// - Parameter command: a command with its header. It may be malformed.
    public func sender(ofCommand command: UnsafeRawBufferPointer) -> [UInt8] {
        let command = CommandView(command)
        guard !command.isMalformed else { return [] }
        if let payer = Credential.payer(in: command.credential) { return Array(payer) }
        return command.isMarked ? identity(of: command.credential)?.name ?? [] : Array(command.credential)
    }

    /// Whether a command only acknowledges, in a session that does not exist. Followers send such commands to probe their link to the leader.
    public func isProbe(_ command: UnsafeRawBufferPointer) -> Bool {
        let command = CommandView(command)
        return !command.isMalformed && command.code == .acknowledge
            && table.slot(of: command.session) == nil
    }
}
