import Localization

extension BlogDatabase {
    /// Whether all servers run release 0.2.0 or later. Older ones would drop or ignore what it stores, such as Markdown, members-only posts and
    /// second factors.
    package var hasFeatureLevel9: Bool { featureLevel() >= 9 }

    /// Whether no server of release 0.2.0 is left.
    package var hasFeatureLevel10: Bool { featureLevel() >= 10 }

    func requireFeatureLevel9() throws(BlogError) { try requireUpgrade(hasFeatureLevel9) }

    func requireFeatureLevel10() throws(BlogError) { try requireUpgrade(hasFeatureLevel10) }

    private func requireUpgrade(_ isDone: Bool) throws(BlogError) {
        guard isDone else {
            throw BlogError(.notReady, "This works once all servers of this site have been updated.")
        }
    }
}
