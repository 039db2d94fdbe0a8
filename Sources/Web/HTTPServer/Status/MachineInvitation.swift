/// The steps that make another machine a server of this cluster.
package struct MachineInvitation: Sendable, Equatable {
    /// The command to paste there. It is a secret, because it gives access to all data.
    package var line: String
    /// The files that must be copied there first.
    package var files: [String]
    /// Whether the new server also needs this one's settings for the object store.
    package var needsObjectStore: Bool

    package init(line: String, files: [String], needsObjectStore: Bool) {
        (self.line, self.files, self.needsObjectStore) = (line, files, needsObjectStore)
    }
}
