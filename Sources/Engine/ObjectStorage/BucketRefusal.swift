import OutgoingHTTP
import WebBasics

/// Why an object store refused a request, and what an operator can do about it.
struct BucketRefusal {
    /// The error code, such as `NoSuchBucket`; empty if the response does not come from an object store.
    let code: String
    private let message: String
    /// The region of the bucket, if the store names it.
    private let region: String?
    /// The host that has the bucket, if it is not the one that was asked.
    private let endpoint: String?
    private let reply: OutgoingReply
    private let bucket: Bucket
    private let now: Int

    /// Services refuse signatures that are older than this.
    private static let clockSeconds = 15 * 60

    /// - Parameter now: the time of the request, in seconds since 1970.
    init(_ reply: OutgoingReply, of bucket: Bucket, now: Int) {
        self.reply = reply
        self.bucket = bucket
        self.now = now
        let text = String(decoding: reply.body.prefix(4_096), as: UTF8.self)
        code = XMLText.first("Code", in: text[...]) ?? ""
        // A proxy or another service may answer with a line of plain text, or with a page, which would say nothing here.
        let line = text.contains("<") ? "" : text.prefix(200).split(whereSeparator: \.isNewline).first.map(String.init)
        var message = XMLText.first("Message", in: text[...]) ?? line ?? ""
        while message.last == "." || message.last?.isWhitespace == true { message.removeLast() }
        self.message = message
        endpoint = XMLText.first("Endpoint", in: text[...])
        // Amazon sends a header, or an element as Garage does. MinIO may name the region only in the message.
        let named = reply.header("x-amz-bucket-region") ?? XMLText.first("Region", in: text[...])
        region = named.flatMap { $0.isEmpty ? nil : $0 } ?? Self.expected(in: message)
    }

    /// The word in quotation marks after `expecting`.
    private static func expected(in message: String) -> String? {
        guard let start = message.firstRange(of: "expecting '") else { return nil }
        return String(message[start.upperBound...].prefix { $0 != "'" })
    }

    /// Whether the same request may succeed later. An upload that stalls or is damaged on its way gets the status 400.
    var isTemporary: Bool {
        reply.status >= 500 || [408, 429].contains(reply.status)
            || ["RequestTimeout", "IncompleteBody", "BadDigest", "OperationAborted"].contains(code)
    }

    /// The answer itself.
    var quotation: String {
        let words = [bucket.url.host, "answers \(reply.status)", code].filter { !$0.isEmpty }.joined(separator: " ")
        return message.isEmpty ? words : "\(words): \(message)"
    }

    var advice: String {
        if code == "NoSuchBucket" {
            return "there is no bucket at \(bucket.url): make it, or correct \(bucket.setting)"
        }
        let other = region.flatMap { $0 == bucket.region ? nil : "set object-store-region to \($0)" }
        if let endpoint {
            let more = other.map { ", and \($0)" } ?? ""
            return "the bucket is at \(endpoint): correct the address in \(bucket.setting)\(more)"
        }
        if let other { return "the bucket is in another region: \(other)" }
        if isClockWrong {
            return "its clock and this machine's differ by more than 15 minutes: set the one that is wrong"
        }
        // Garage has the same code for everything that a key may not do.
        if code == "InvalidAccessKeyId" || message.contains("No such key:") {
            return "it does not know the key's ID: correct object-store-key"
        }
        if code == "SignatureDoesNotMatch" || message.contains("Invalid signature") {
            return "the key's secret is wrong: correct object-store-key"
        }
        if code == "AccessDenied" {
            return
                "the key may not do that: let it read, write, list and delete there, or correct the bucket's name in \(bucket.setting)"
        }
        return quotation
    }

    private var isClockWrong: Bool {
        if code == "RequestTimeTooSkewed" { return true }
        guard [400, 401, 403].contains(reply.status), let time = reply.header("Date").flatMap(Timestamp.seconds(http:))
        else { return false }
        return abs(Int(time) - now) > Self.clockSeconds
    }
}
