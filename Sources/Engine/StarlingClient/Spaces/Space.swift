import ByteCoding
import TupleSpace

/// A named space of tuples. The function `space(_:)` of a client, a session or any other store returns it, and sends no request.
///
///     let jobs = client.space("jobs")
///     try await jobs.write("resize", "cat.png", 640)
///     if let (_, file, width) = try await jobs.take("resize", .any(String.self), .any(Int.self)) { … }
///
/// Write a tuple as its fields. Find it by a template with the same number of fields: see ``FieldPattern``. The result is a Swift tuple
/// with the types of the template. The oldest match comes first.
///
/// All functions throw only `Failure`, and the errors of closures that you pass.
public struct Space: Sendable {
    public let store: any TupleStore
    public let name: String

    /// The space with this name. A name has 1 to `Limits.spaceNameBytes` bytes of UTF-8 without control
    /// characters. An invalid one fails when it is used.
    public init(_ name: String, of store: any TupleStore) {
        self.name = name
        self.store = store
    }
}

extension TupleStore {
    /// The space with this name. It exists as soon as it contains a tuple.
    public func space(_ name: String) -> Space { Space(name, of: self) }
}

extension Space {
    /// Writes a tuple.
    /// - Parameters:
    ///   - fields: 1 to `Limits.fieldsPerTuple` values whose types are ``FieldValue``.
    ///   - lease: the time after which the tuple is deleted, unless the lease is renewed.
    ///   - key: an idempotency key. For an hour, the same write with the same key changes nothing and returns the same result, from any process. Use
    ///     it to repeat a write whose outcome is unknown.
    @discardableResult
    public func write<each Field: FieldValue>(
        _ fields: repeat each Field, lease: Timeout = .forever, key: String? = nil
    ) async throws(Failure) -> WriteResult {
        let tuple = Tuple(repeat each fields)
        switch lease {
        case .forever:
            let key = key.map { IdempotencyKey($0, for: .write(space: name, tuple: tuple)) }
            return try await store.write(tuple, to: name, key: key)
        case .milliseconds(let lease):
            let operation = TupleSpace.Operation.writeLeased(space: name, tuple: tuple, leaseMilliseconds: lease)
            let key = key.map { IdempotencyKey($0, for: operation) }
            return try await store.write(tuple, to: name, lease: lease, key: key)
        }
    }

    /// Gives a tuple a new lease that begins now. `.forever` removes the lease.
    /// - Returns: false if the tuple does not exist, or is held.
    @discardableResult
    public func renew(_ id: TupleID, lease: Timeout) async throws(Failure) -> Bool {
        try await store.renew(id, in: name, lease: lease).isPresent
    }

    /// Replaces the fields of a tuple. Its id and lease stay.
    /// - Returns: false if the tuple does not exist, or is held.
    @discardableResult
    public func replace<each Field: FieldValue>(
        _ id: TupleID, with fields: repeat each Field
    ) async throws(Failure) -> Bool {
        try await store.replace(id, in: name, with: Tuple(repeat each fields)) != nil
    }

    /// Deletes a tuple by its id.
    /// - Returns: false if the tuple does not exist, or is held.
    @discardableResult
    public func remove(_ id: TupleID) async throws(Failure) -> Bool {
        try await store.take(id, from: name).tuple != nil
    }
}

extension Timeout {
    /// A number of seconds, rounded to milliseconds. Negative numbers count as 0.
    public static func seconds(_ seconds: Double) -> Timeout {
        // The upper bound is far beyond every limit, so that a timeout that is too long is still refused. `maximum` turns NaN into 0.
        .milliseconds(UInt64(min(Double.maximum(0, seconds * 1_000), 1e18).rounded()))
    }
}

extension IdempotencyKey {
    /// Adds a checksum of the operation. The cluster can then refuse another operation with the same key: `idempotency-mismatch`.
    init(_ key: String, for operation: TupleSpace.Operation) {
        var writer = ByteWriter()
        operation.encode(into: &writer)
        let checksum = crc32c(writer.take())
        self.init(key: key, digest: withUnsafeBytes(of: checksum.littleEndian) { [UInt8]($0) })
    }
}
