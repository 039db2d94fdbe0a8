import TupleSpace

extension FailureTuple {
    /// Makes a failure tuple with typed fields: `FailureTuple(to: client.space("deaths"), "worker", name)`.
    /// - Parameter lease: how long the tuple exists after the end of the session.
    public init<each Field: FieldValue>(
        to space: Space, _ fields: repeat each Field, lease: Timeout = .forever
    ) {
        self.init(Tuple(repeat each fields), to: space.name, lease: lease)
    }
}
