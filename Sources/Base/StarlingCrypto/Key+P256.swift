internal import CStarlingOpenSSL

/// Keys from numbers. OpenSSL's decoders of DER would take several times as long, and requests wait for these keys.
extension Key {
    /// - Throws: unless the point is on the curve. The scalar is not checked.
    static func p256(point: [UInt8], scalar: OpaquePointer? = nil) throws(CryptoError) -> Key {
        let builder = try OpenSSL.require(OSSL_PARAM_BLD_new())
        defer { OSSL_PARAM_BLD_free(builder) }
        // The builder keeps the pointers that it gets until it has made the parameters.
        func text(_ literal: StaticString) -> UnsafePointer<CChar> {
            UnsafeRawPointer(literal.utf8Start).assumingMemoryBound(to: CChar.self)
        }
        try OpenSSL.require(OSSL_PARAM_BLD_push_utf8_string(builder, text("group"), text("P-256"), 0))
        if let scalar { try OpenSSL.require(OSSL_PARAM_BLD_push_BN(builder, text("priv"), scalar)) }
        let parameters = try OpenSSL.require(
            point.withUnsafeBytes {
                let status = OSSL_PARAM_BLD_push_octet_string(builder, text("pub"), $0.baseAddress, $0.count)
                return status == 1 ? OSSL_PARAM_BLD_to_param(builder) : nil
            })
        defer { OSSL_PARAM_free(parameters) }
        let context = try OpenSSL.require(EVP_PKEY_CTX_new_from_name(nil, "EC", nil))
        defer { EVP_PKEY_CTX_free(context) }
        try OpenSSL.require(EVP_PKEY_fromdata_init(context))
        var key: OpaquePointer?
        guard EVP_PKEY_fromdata(context, &key, starling_key_parts(scalar == nil ? 0 : 1), parameters) == 1 else {
            throw CryptoError("the point is not on the curve P-256")
        }
        return try Key(owning: key)
    }

    static func p256(scalar bytes: [UInt8]) throws(CryptoError) -> Key {
        // OpenSSL wipes the copies of a secure number when it frees them.
        let scalar = try OpenSSL.require(BN_secure_new())
        defer { BN_clear_free(scalar) }
        BN_set_flags(scalar, BN_FLG_CONSTTIME)
        _ = try OpenSSL.require(BN_bin2bn(bytes, Int32(clamping: bytes.count), scalar))
        // `EVP_PKEY_fromdata` does not compute the public point.
        let curve = try OpenSSL.require(EC_GROUP_new_by_curve_name(NID_X9_62_prime256v1))
        defer { EC_GROUP_free(curve) }
        let product = try OpenSSL.require(EC_POINT_new(curve))
        defer { EC_POINT_free(product) }
        try OpenSSL.require(EC_POINT_mul(curve, product, scalar, nil, nil, nil))
        let count = P256PublicKey.pointBytes
        var point = [UInt8](repeating: 0, count: count)
        guard EC_POINT_point2oct(curve, product, POINT_CONVERSION_UNCOMPRESSED, &point, count, nil) == count else {
            throw OpenSSL.failure
        }
        return try p256(point: point, scalar: scalar)
    }
}
