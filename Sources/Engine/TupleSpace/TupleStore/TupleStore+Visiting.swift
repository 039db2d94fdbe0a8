import ByteCoding

// All tuples of a space, for readers who cannot do with pages of some thousand.

extension StateMachine {
    /// Calls `visit` with the tuples of a space that a caller may read, in the order of their ids.
    /// - Parameter fields: the numbers of fields that these tuples may have.
    public func forEachTuple(
        in space: String, fields: ClosedRange<Int>, as credential: Credential, _ visit: (TupleID, EncodedFields) -> Void
    ) throws(Failure) {
        try forEachTuple(in: space, fields: fields, as: credential, onlyResident: false, visit)
    }

    /// - Parameter onlyResident: whether to leave out the tuples that `DiskRule` includes, even if they have a lease. The tuple file is then not read.
    package func forEachTuple(
        in space: String, fields: ClosedRange<Int>, as credential: Credential, onlyResident: Bool,
        _ visit: (TupleID, EncodedFields) -> Void
    ) throws(Failure) {
        let result = Array(space.utf8).withUnsafeBytes { space in
            credential.withBytes { credential in
                identify(credential) { forEachTuple(in: space, fields, onlyResident: onlyResident, for: $0, visit) }
            }
        }
        guard let result else { throw .unknownToken }
        try result.get()
    }

    private func forEachTuple(
        in space: UnsafeRawBufferPointer, _ fields: ClosedRange<Int>, onlyResident: Bool, for caller: Caller,
        _ visit: (TupleID, EncodedFields) -> Void
    ) -> Result<Void, Failure> {
        let permission = permission(.read, in: space, for: caller)
        if let failure = permission.failure { return .failure(failure) }
        guard let number = tuples.spaces.number(of: space) else { return .success(()) }
        let isInFile = tuples.disk.counts.keys.contains { $0.space == number && fields.contains(Int($0.fields)) }
        if isInFile, !onlyResident {
            let allows = check(of: permission, for: caller)
            tuples.forEachRecord { record in
                guard record.label == number, !record.isHeld else { return true }
                let encoded = EncodedFields(record.bytes)
                if fields.contains(encoded.count), allows(record.bytes) { visit(TupleID(record.id), encoded) }
                return true
            }
        } else {
            var verdicts = Verdicts(permission, for: caller)
            let rule = tuples.spaces.rules[Int(number)]
            tuples.records.forEachVisible(labelled: number) { id, tuple in
                guard !onlyResident || !rule.includes(tuple) else { return }
                let encoded = EncodedFields(tuple)
                if fields.contains(encoded.count), verdicts.allows(tuple, in: self) { visit(TupleID(id), encoded) }
            }
        }
        return .success(())
    }

    /// Checks tuples with one copy of this machine. If the closure for `forEachRecord` captured the machine, Swift would copy it for each tuple.
    @inline(never)
    private func check(of permission: Permission, for caller: Caller) -> (UnsafeRawBufferPointer) -> Bool {
        var verdicts = Verdicts(permission, for: caller)
        return { verdicts.allows($0, in: self) }
    }
}

extension SharedTupleStore {
    /// The default: pages of tuples, which are decoded and encoded again.
    public func forEachTuple(
        in space: String, fields: ClosedRange<Int>, as credential: Credential,
        _ visit: (TupleID, EncodedFields) -> Void
    ) async throws(Failure) {
        let store = acting(as: credential)
        for count in fields {
            let template = Template(Array(repeating: .any, count: count))
            var pages = PageReader(template, from: space, of: store, consistency: .local)
            while let tuples = try await pages.next() {
                for stored in tuples {
                    var writer = ByteWriter()
                    stored.tuple.encode(into: &writer)
                    writer.bytes.withUnsafeBytes { visit(stored.id, EncodedFields($0)) }
                }
            }
        }
    }
}
