import Microblog
import InputFiles

/// An uploaded archive on the disk.
package struct PackedAccount: Sendable {
    let file: TemporaryFile
    let request: UploadSpace.Request
    /// The beginning of links to this cluster.
    let address: String
    /// The same at the cluster's former addresses.
    let formerly: [String]
    /// Whether local users can follow remote ones.
    let isFederated: Bool
}

/// Uploaded data for an import.
package struct ImportedData: Sendable {
    package var export = AccountExport()
    package var leftOut = SkippedItems()
    /// The archive that is still to be read, or nil if there is none.
    var packed: PackedAccount?
    /// The widest audience that the imported posts may have.
    var widest = Audience.public()

    /// The choices for `limit(to:)`.
    package static let audiences: [String] = Visibility.allCases.map(\.rawValue) + ["members"]

    /// - Returns: false if the name is none of `audiences`.
    @discardableResult
    package mutating func limit(to audience: String) -> Bool {
        widest = audience == "members" ? .members() : Audience(Visibility(rawValue: audience) ?? .public)
        return Self.audiences.contains(audience)
    }
}

/// Receives uploaded data. An archive is stored on the disk, and any other file is read while it arrives.
package struct IncomingData {
    private var reader: AccountFileReader
    /// The first bytes, or nil when the kind of file is known.
    private var beginning: [UInt8]? = []
    private var packed: PackedAccount?
    private let (space, name, address): (UploadSpace, AccountName, String)
    private let formerly: [String]
    private let isFederated: Bool

    package var isPacked: Bool { packed != nil }

    /// - Parameter name: the sender's user name.
    /// - Parameter address: the beginning of links to this cluster.
    /// - Parameter formerly: the same at the cluster's former addresses.
    package init(to imports: ImportService, by name: AccountName, address: String, formerly: [String] = []) {
        space = imports.uploads
        self.name = name
        self.address = address
        self.formerly = formerly
        reader = AccountFileReader(address: address, formerly: formerly)
        isFederated = imports.federation.setting?.state == .on
        reader.isFederated = isFederated
    }

    /// Whether the file is an archive. Its first 512 bytes show that.
    package static func isPacked(_ beginning: [UInt8]) -> Bool { Archive.isOne(beginning) }

    package mutating func add(_ bytes: [UInt8]) throws(BlogError) {
        guard let known = beginning else { return try take(bytes) }
        beginning = known + bytes
        if known.count + bytes.count >= 512 { try begin() }
    }

    private mutating func begin() throws(BlogError) {
        let bytes = beginning ?? []
        beginning = nil
        if Self.isPacked(bytes) {
            let request = try space.request(by: name)
            packed = PackedAccount(
                file: try request.file(), request: request, address: address, formerly: formerly,
                isFederated: isFederated)
        }
        try take(bytes)
    }

    private mutating func take(_ bytes: [UInt8]) throws(BlogError) {
        guard let packed else { return try reader.add(bytes) }
        try packed.request.append(bytes, to: packed.file)
    }

    package mutating func end(fileName: String) throws(BlogError) -> ImportedData {
        if beginning != nil { try begin() }
        if let packed { return ImportedData(packed: packed) }
        try reader.end(fileName: fileName)
        return ImportedData(export: reader.export, leftOut: reader.leftOut)
    }
}
