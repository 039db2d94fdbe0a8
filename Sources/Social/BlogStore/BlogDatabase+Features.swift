import BlogModel
import Localization

extension BlogDatabase {
    /// Whether all servers support a feature. Nothing else in the microblog reads the feature level.
    /// - Throws: `notReady` if the level is unknown.
    package func supports(_ feature: Feature) throws(BlogError) -> Bool {
        guard let level = featureLevel() else {
            throw BlogError(
                .notReady, "It is unknown whether all servers have been updated. Start all of them, and try again.")
        }
        return level >= feature.level
    }

    /// Refuses unless all servers are known to support a feature.
    package func require(_ feature: Feature) throws(BlogError) {
        guard try supports(feature) else { throw feature.refusal }
    }

    /// Whether `require` would pass, for callers that can do without the feature.
    package func offers(_ feature: Feature) -> Bool { (try? supports(feature)) == true }
}
