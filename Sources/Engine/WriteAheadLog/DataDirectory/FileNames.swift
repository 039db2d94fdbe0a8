import HexCoding
import Raft

/// The names of the files in a data directory. Numbers have 16 hexadecimal digits, so that the names sort like the numbers.
enum FileNames {
    static let lock = "lock"
    /// The plan of a server that joins, with its identity and its secret key. It is stored here before the directory is initialised.
    static let plan = "plan.json"
    /// Whether the file has a certificate or a key, which may be next to such a plan.
    static func isPEM(_ name: String) -> Bool { name.hasSuffix(".pem") || name.hasSuffix(".pem" + temporarySuffix) }
    static let identity = "identity"
    static let genesis = "genesis"
    static let held = "genesis-held"
    static let repair = "repair"
    /// Exists once this server has learned that it was removed from the cluster.
    static let removed = "removed"
    /// Exists from the decision for a recovery until all its staged files are in place.
    static let recovery = "recovery"
    /// Exists if the data came from another cluster: see `DataOrigin`.
    static let origin = "origin"
    /// Folders that the log ignores.
    static let blobs = "blobs"
    static let backups = "backups"
    /// A folder of the file system itself, if the data directory is a disk of its own (ext4).
    static let lostAndFound = "lost+found"
    static let stagedPrefix = "recovery-"
    /// Begins the name of the full copy of a thin snapshot.
    static let fullPrefix = "full-"
    static let temporarySuffix = ".tmp"
    static let damagedSuffix = ".damaged"

    static func segment(_ id: UInt64) -> String { "segment-" + Hex.encode(id) }
    static func prepared(_ number: UInt64) -> String { "prepared-" + Hex.encode(number) }
    static func reserve(_ number: Int) -> String { "reserve-" + Hex.encode(UInt64(number)) }
    static func snapshot(index: UInt64, term: UInt64) -> String {
        "snapshot-" + Hex.encode(index) + "-" + Hex.encode(term)
    }

    static func staged(_ name: String) -> String { stagedPrefix + name }
    /// The new name of a file that a recovery replaces.
    static func before(_ cluster: ClusterID, _ name: String) -> String {
        "before-" + Hex.encode(cluster.rawValue) + "-" + name
    }
    /// Whether a recovery renames this file. The identity and the first configuration are not renamed, but copied before each is replaced in one
    /// step.
    static func isReplacedByRecovery(_ name: String) -> Bool {
        segmentID(name) != nil || snapshotPlace(name) != nil || name == repair || name == held
            || name == removed
    }

    static func receiving(_ position: SnapshotPlace) -> String { "receiving-" + position.fileName + temporarySuffix }
    static func isReceiving(_ name: String) -> Bool { name.hasPrefix("receiving-") }
    static func receivingPlace(_ name: String) -> (index: UInt64, term: UInt64)? {
        guard name.hasPrefix("receiving-"), name.hasSuffix(temporarySuffix) else { return nil }
        return snapshotPlace(String(name.dropFirst("receiving-".count).dropLast(temporarySuffix.count)))
    }

    /// The id in a segment's name. If `damaged` is true, the id in the name of a segment that was set aside.
    static func segmentID(_ name: String, damaged: Bool = false) -> UInt64? {
        guard damaged else { return number(of: name, after: "segment-") }
        guard name.hasSuffix(damagedSuffix) else { return nil }
        return number(of: String(name.dropLast(damagedSuffix.utf8.count)), after: "segment-")
    }

    static func isReserve(_ name: String) -> Bool { number(of: name, after: "reserve-") != nil }
    static func preparedNumber(_ name: String) -> UInt64? { number(of: name, after: "prepared-") }

    static func snapshotPlace(_ name: String) -> (index: UInt64, term: UInt64)? {
        guard name.utf8.count == 9 + 16 + 1 + 16 else { return nil }
        guard let index = number(of: String(name.dropLast(17)), after: "snapshot-"),
            let term = number(of: "-" + String(name.suffix(16)), after: "-"), name.dropLast(16).hasSuffix("-")
        else { return nil }
        return (index, term)
    }

    private static func number(of name: String, after prefix: String) -> UInt64? {
        guard name.hasPrefix(prefix) else { return nil }
        let digits = name.dropFirst(prefix.count)
        guard digits.utf8.count == 16, digits.utf8.allSatisfy(isLowercaseHexadecimal) else { return nil }
        return UInt64(digits, radix: 16)
    }

    private static func isLowercaseHexadecimal(_ byte: UInt8) -> Bool {
        (0x30...0x39).contains(byte) || (0x61...0x66).contains(byte)
    }
}
