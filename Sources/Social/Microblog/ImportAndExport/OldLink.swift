/// Leads from a post's id at an earlier site to the imported post. `trustLayout` marks an account whose archives an
/// operator trusts.
enum OldLink {
    enum Column: CaseIterable { case key, oldID, post }
    static let layout = RecordLayout<Column>(
        "old link", in: BlogSpaces.settings, limits: .servers(.small, .onePer("imported post")),
        onAccountDeletion: .removeByKey(in: .key), afterRestore: .fromBackup)
    enum TrustColumn: CaseIterable { case key, choice }
    static let trustLayout = RecordLayout<TrustColumn>(
        "old links", in: BlogSpaces.settings, limits: .servers(.tiny, .onePer("account")),
        onAccountDeletion: .removeByKey(in: .key), afterRestore: .fromBackup)
}
