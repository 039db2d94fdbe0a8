internal import CStarlingOpenSSL

/// The rules for calling OpenSSL.
enum OpenSSL {
    /// By default OpenSSL frees its tables in `exit`, while other threads may still use them.
    private static let isStarted = OPENSSL_init_crypto(UInt64(OPENSSL_INIT_NO_ATEXIT), nil) == 1

    /// Runs one operation. Every public function that calls OpenSSL does so in here.
    ///
    /// OpenSSL collects errors in a queue of the thread, even in some calls that succeed. An error that stayed there would make `SSL_get_error`
    /// report a healthy connection of this thread as broken.
    static func run<Value, Failure>(_ operation: () throws(Failure) -> Value) throws(Failure) -> Value {
        _ = isStarted
        ERR_clear_error()
        defer { ERR_clear_error() }
        return try operation()
    }

    /// Throws unless the status is 1. Some functions fail with 0, and others with a negative number.
    static func require(_ status: Int32) throws(CryptoError) {
        guard status == 1 else { throw failure }
    }

    static func require<Pointer>(_ pointer: Pointer?) throws(CryptoError) -> Pointer {
        guard let pointer else { throw failure }
        return pointer
    }

    /// The first error in the queue caused the others.
    static var failure: CryptoError {
        let reason = ERR_reason_error_string(ERR_peek_error()).map { String(cString: $0) }
        return CryptoError("OpenSSL failed: \(reason ?? "it gave no reason")")
    }

    /// Calls one of the `i2d` functions.
    static func encode(
        _ write: (UnsafeMutablePointer<UnsafeMutablePointer<UInt8>?>) -> Int32
    ) throws(CryptoError) -> [UInt8] {
        var bytes: UnsafeMutablePointer<UInt8>?
        let count = Int(write(&bytes))
        guard count >= 0, let bytes else { throw failure }
        defer {
            OPENSSL_cleanse(bytes, count)
            starling_free_bytes(bytes)
        }
        return Array(UnsafeBufferPointer(start: bytes, count: count))
    }

    /// Calls one of the `d2i` functions. They would ignore bytes after the object, so this refuses those first.
    /// - Returns: the object, which the caller must free; nil if the bytes are malformed.
    static func decode(
        _ der: [UInt8], _ read: (UnsafeMutablePointer<UnsafePointer<UInt8>?>, Int) -> OpaquePointer?
    ) -> OpaquePointer? {
        guard DERValue(der) != nil else { return nil }
        return der.withUnsafeBufferPointer { bytes in
            var next = bytes.baseAddress
            return read(&next, bytes.count)
        }
    }
}
