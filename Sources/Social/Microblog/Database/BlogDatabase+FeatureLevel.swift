import Localization

extension BlogDatabase {
    /// Whether all servers run release 0.2.0 or later. Older ones would drop or ignore what it stores, such as Markdown, members-only posts and
    /// second factors.
    package var hasFeatureLevel9: Bool { featureLevel() >= 9 }

    func requireFeatureLevel9() throws(BlogError) {
        guard hasFeatureLevel9 else {
            throw BlogError(.notReady, "This works once all servers of this site have been updated.")
        }
    }
}
