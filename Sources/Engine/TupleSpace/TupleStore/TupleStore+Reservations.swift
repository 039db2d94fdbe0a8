/// A taken tuple that is reserved for a limited time. Its user completes, extends or releases the reservation by its number.
public struct ReservedTuple: Equatable, Sendable {
    public var reservation: ReservationID
    public var stored: StoredTuple

    public init(reservation: ReservationID, stored: StoredTuple) {
        self.reservation = reservation
        self.stored = stored
    }
}

extension TupleStore {
    /// Reserves the oldest matching tuple for a limited time. Returns nil if none matches before the time-out.
    ///
    /// The tuple returns to its place when the time is up, unless the reservation was completed or extended before. This can be done through any
    /// store, and does not depend on the process that took the tuple.
    /// - Parameter milliseconds: at most `Limits.reservationMilliseconds`.
    public func reserve(
        _ template: Template, from space: String, timeout: Timeout = .none, for milliseconds: UInt64,
        key: IdempotencyKey? = nil
    ) async throws(Failure) -> (reserved: ReservedTuple?, position: Position) {
        let (reply, position) = try await perform(
            .reserve(space: space, template: template, timeout: timeout, reservationMilliseconds: milliseconds),
            key: key)
        switch reply {
        case .reserved(let id, let stored, let position):
            return (ReservedTuple(reservation: id, stored: stored), position)
        case .noMatch: return (nil, position)
        default: throw .unexpected(reply)
        }
    }

    /// Makes the take final.
    /// - Returns: false if the reservation has ended. Somebody else may have the tuple by now.
    public func complete(
        _ reservation: ReservationID, key: IdempotencyKey? = nil
    ) async throws(Failure) -> (isPresent: Bool, position: Position) {
        try await act(.complete, on: reservation, key)
    }

    /// Makes the reservation last this long from now on.
    /// - Returns: false if the reservation has ended.
    public func extend(
        _ reservation: ReservationID, milliseconds: UInt64, key: IdempotencyKey? = nil
    ) async throws(Failure) -> (isPresent: Bool, position: Position) {
        try await act(.extend(milliseconds: milliseconds), on: reservation, key)
    }

    /// Puts the tuple back at once.
    /// - Returns: false if the reservation has ended.
    public func release(
        _ reservation: ReservationID, key: IdempotencyKey? = nil
    ) async throws(Failure) -> (isPresent: Bool, position: Position) {
        try await act(.release, on: reservation, key)
    }

    private func act(
        _ action: Operation.ReservationAction, on reservation: ReservationID, _ key: IdempotencyKey?
    ) async throws(Failure) -> (isPresent: Bool, position: Position) {
        let (reply, position) = try await perform(.reservation(reservation, action), key: key)
        switch reply {
        case .done: return (true, position)
        case .noMatch: return (false, position)
        default: throw .unexpected(reply)
        }
    }
}
