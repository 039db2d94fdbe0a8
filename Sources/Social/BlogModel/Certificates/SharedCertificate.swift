import RecordCoding
import Sodium
import TupleSpace

/// The certificate that all servers show to browsers, as one of them passes it on to the others.
///
/// Logs and backups contain this tuple. So the private key is in it only in sealed copies, one for each server. Two members have a key in common,
/// which each makes from its own secret key and the public key of the other. Nobody else can read a copy, or make one.
package struct SharedCertificate: Equatable, Sendable {
    /// The keys by which the cluster knows a server. They have 32 bytes each.
    package struct Keys: Sendable {
        package var publicKey: [UInt8]
        package var secretKey: [UInt8]

        package init(publicKey: [UInt8], secretKey: [UInt8]) {
            self.publicKey = publicKey
            self.secretKey = secretKey
        }

        /// The key that this server has in common with another one, for certificates only.
        fileprivate func common(with other: [UInt8]) -> [UInt8]? {
            SharedKey.make(secretKey: secretKey, publicKey: other).map {
                SHA256.authenticationCode(of: Array("starling page certificate 1".utf8), key: $0)
            }
        }
    }

    private struct Copy: Equatable {
        /// The public key of the server that can open the copy.
        var reader: [UInt8]
        var sealed: [UInt8]
    }

    /// The public key of the server that has sealed the copies.
    private let sealer: [UInt8]
    private let copies: [Copy]
    /// Whether somebody who is not a member any more could read the private key before the copies were made.
    private var wasExposed = false

    /// - Parameters:
    ///   - text: the certificates and the private key.
    ///   - members: the public keys of all servers.
    package init(_ text: String, from keys: Keys, to members: [[UInt8]]) {
        sealer = keys.publicKey
        // A member whose key cannot be used gets an empty copy. Otherwise the servers would write the tuple again and again.
        copies = members.map { member in
            let key = keys.common(with: member)
            return Copy(reader: member, sealed: key.map { SecretBox.seal(Array(text.utf8), key: $0) } ?? [])
        }
    }

    /// Whether the copies are of use. After a restore or a removal, none of the present members has sealed them.
    package func isSealed(byOneOf members: [[UInt8]]) -> Bool { members.contains(sealer) }

    /// Whether a former member, or anybody with a member's former key, can read the private key.
    package func isExposed(beyond members: [[UInt8]]) -> Bool {
        wasExposed || copies.contains { !members.contains($0.reader) }
    }

    /// The same certificate in new copies, for other members.
    /// - Parameter former: the copies so far, if there are any.
    package func replacing(_ former: SharedCertificate?, to members: [[UInt8]]) -> SharedCertificate {
        var new = self
        new.wasExposed = former?.isExposed(beyond: members) ?? false
        return new
    }

    /// Whether each of these members has a copy.
    package func isFor(all members: [[UInt8]]) -> Bool {
        members.allSatisfy { member in copies.contains { $0.reader == member } }
    }

    /// Whether one of these members has a copy.
    package func isFor(anyOf members: [[UInt8]]) -> Bool { copies.contains { members.contains($0.reader) } }

    /// Opens this server's copy.
    /// - Returns: nil if there is none, or if it comes from no member.
    package func open(with keys: Keys, members: [[UInt8]]) -> String? {
        isSealed(byOneOf: members) ? openFromAnySealer(with: keys) : nil
    }

    package func openFromAnySealer(with keys: Keys) -> String? {
        guard let copy = copies.first(where: { $0.reader == keys.publicKey }),
            let key = keys.common(with: sealer), let bytes = SecretBox.open(copy.sealed, key: key)
        else { return nil }
        return String(decoding: bytes, as: UTF8.self)
    }

    // MARK: - The tuple

    enum Column: Int, CaseIterable { case host, map }
    static let layout = RecordLayout<Column>(
        "certificate", in: BlogSpaces.settings, limits: .servers(.large, .onePer("host")),
        onAccountDeletion: .unaffected, afterRestore: .fromBackup)

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields) else { return nil }
        self.init(map: row[.map])
    }

    package init?(map: Value) {
        guard let entries = map.entries,
            let sealer = entries["from"]?.bytes, case .list(let list)? = entries["for"]
        else { return nil }
        self.sealer = sealer
        wasExposed = entries["exposed"] == .bool(true)
        copies = list.compactMap { value in
            guard case .list(let pair) = value, pair.count == 2, let reader = pair[0].bytes,
                let sealed = pair[1].bytes
            else { return nil }
            return Copy(reader: reader, sealed: sealed)
        }
    }

    /// - Parameter name: the host name for which the certificate is.
    package static func template(for name: String) -> Template {
        layout.template([.host: .string(name)], last: .map)
    }

    package func fields(for name: String) -> [Value] {
        Self.layout.fields {
            switch $0 {
            case .host: .string(name)
            case .map: map
            }
        }
    }

    package var map: Value {
        let list = copies.map { Value.list([.bytes($0.reader), .bytes($0.sealed)]) }
        // Earlier releases ignore the last entry.
        let entries: KeyValuePairs<String, Value?> = [
            "for": .list(list), "from": .bytes(sealer), "exposed": wasExposed ? .bool(true) : nil,
        ]
        return .map(entries)
    }
}
