/// A key that all servers share, as one sealed copy for each of them: see `PushTokenKey`.
package enum SealedKey {
    package enum Column: Int, CaseIterable { case purpose, map }
    package static let layout = RecordLayout<Column>(
        "sealed key", in: BlogSpaces.settings, limits: .servers(.small, .onePer("purpose")),
        onAccountDeletion: .unaffected, afterRestore: .fromBackup)
}
