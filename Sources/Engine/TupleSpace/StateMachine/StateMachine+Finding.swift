import ByteCoding

/// The result of looking up tuples by id. The tuples stay encoded, so that the caller decodes them, not the thread that owns the state.
public struct FoundTuples: Sendable {
    fileprivate var bytes = ByteWriter()
    /// The offset at which each tuple ends. A tuple that was not found is empty: it begins and ends at the same offset.
    fileprivate var ends: [Int] = []

    package init() {}

    /// Calls `look` until it has covered all ids.
    package static func all(
        _ ids: [TupleID], _ look: (ArraySlice<TupleID>) async throws(Failure) -> FoundTuples
    ) async throws(Failure) -> [StoredTuple?] {
        var tuples: [StoredTuple?] = []
        while tuples.count < ids.count {
            let rest = ids[tuples.count...]
            tuples += try await look(rest).decoded(rest)
        }
        return tuples
    }

    private func decoded(_ ids: ArraySlice<TupleID>) -> [StoredTuple?] {
        bytes.bytes.withUnsafeBytes { bytes in
            var start = 0
            return zip(ids, ends).map { id, end in
                defer { start = end }
                guard start < end else { return nil }
                var reader = ByteReader(UnsafeRawBufferPointer(rebasing: bytes[start..<end]))
                // The tuple was validated when it was written.
                return (try? Tuple(from: &reader)).map { StoredTuple(id: id, tuple: $0) }
            }
        }
    }
}

extension StateMachine {
    /// Looks up tuples by id, and returns those that match and that the caller may read. This is much cheaper than one query for each tuple: it needs
    /// no index, and checks rights once for all tuples that are alike.
    /// - Returns: the results for the first ids, at least one. It stops once the tuples exceed `Limits.pageBytes`.
    public func find(
        _ ids: ArraySlice<TupleID>, matching template: Template, in space: String, as credential: Credential
    ) throws(Failure) -> FoundTuples {
        var writer = ByteWriter()
        template.encode(into: &writer)
        let found = Array(space.utf8).withUnsafeBytes { space in
            writer.bytes.withUnsafeBytes { template in
                credential.withBytes { credential in
                    identify(credential) { find(ids, template, in: space, for: $0) }
                }
            }
        }
        guard let found else { throw .unknownToken }
        return try found.get()
    }

    /// Like `find`, for the thread that owns the state.
    /// - Returns: nil if too many of the tuples are in the tuple file. Look them up in a `picture` then.
    package func findQuickly(
        _ ids: ArraySlice<TupleID>, matching template: Template, in space: String, as credential: Credential
    ) throws(Failure) -> FoundTuples? {
        guard ids.contains(where: { $0.rawValue <= tuples.disk.lastID }) else {
            return try find(ids, matching: template, in: space, as: credential)
        }
        let made = trial(reads: Self.readsPerQuery) { state in
            Result { () throws(Failure) in try state.find(ids, matching: template, in: space, as: credential) }
        }
        return try made?.result.get()
    }

    private func find(
        _ ids: ArraySlice<TupleID>, _ template: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer,
        for caller: Caller
    ) -> Result<FoundTuples, Failure> {
        let permission = permission(.read, in: space, for: caller)
        if let failure = permission.failure { return .failure(failure) }
        var (found, verdicts) = (FoundTuples(), Verdicts(permission, for: caller))
        let number = tuples.spaces.number(of: space)
        for id in ids where found.bytes.count < Limits.pageBytes {
            tuples.withVisible(id.rawValue, inSpace: number) { tuple in
                guard EncodedTemplate.matches(template, tuple),
                    verdicts.allows(tuple, in: self)
                else { return }
                found.bytes.write(raw: tuple)
            }
            found.ends.append(found.bytes.count)
        }
        return .success(found)
    }
}
