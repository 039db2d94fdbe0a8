import Glibc
import HexCoding
import OutgoingHTTP
import Sodium

/// Signs requests for Amazon S3 and similar services, by Signature Version 4.
struct RequestSignature {
    /// The only header of the caller that is signed.
    static let checksum = "Content-MD5"

    let bucket: Bucket
    /// The time of the signature, such as `20261221T040000Z`.
    let time: String

    /// - Parameter now: seconds since 1970.
    init(_ bucket: Bucket, now: Int) {
        self.bucket = bucket
        time = Self.text(now, "%Y%m%dT%H%M%SZ")
    }

    /// A time in UTC, in a format of strftime.
    static func text(_ seconds: Int, _ format: String) -> String {
        var (seconds, parts) = (seconds, tm())
        gmtime_r(&seconds, &parts)
        var text = [CChar](repeating: 0, count: 32)
        let count = strftime(&text, text.count, format, &parts)
        return String(decoding: text.prefix(count).map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    /// - Parameter hash: the SHA-256 of the body.
    func signed(_ request: OutgoingRequest, hash: [UInt8]) -> OutgoingRequest {
        let halves = request.url.target.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
        let body = Hex.encode(hash)
        let added = [(name: "x-amz-content-sha256", value: body), (name: "x-amz-date", value: time)]
        // The names must be in alphabetical order.
        let headers =
            request.headers.filter { $0.name == Self.checksum } + [(name: "host", value: request.url.authority)] + added
        let names = headers.map { $0.name.lowercased() }.joined(separator: ";")
        let canonical = """
            \(request.method)
            \(halves[0])
            \(halves.count > 1 ? halves[1] : "")
            \(headers.map { "\($0.name.lowercased()):\($0.value)" }.joined(separator: "\n"))

            \(names)
            \(body)
            """
        let scope = [String(time.prefix(8)), bucket.region, "s3", "aws4_request"]
        let scopeText = scope.joined(separator: "/")
        let text = "AWS4-HMAC-SHA256\n\(time)\n\(scopeText)\n\(Hex.encode(SHA256.hash(canonical)))"
        var key = Array("AWS4\(bucket.secret)".utf8)
        for part in scope { key = SHA256.authenticationCode(of: Array(part.utf8), key: key) }
        let signature = Hex.encode(SHA256.authenticationCode(of: Array(text.utf8), key: key))

        var signed = request
        signed.headers += added
        let proof = "Credential=\(bucket.keyID)/\(scopeText),SignedHeaders=\(names),Signature=\(signature)"
        signed.headers.append((name: "Authorization", value: "AWS4-HMAC-SHA256 \(proof)"))
        return signed
    }
}
