import Microblog
import TupleSpace

extension Microblog.Settings {
    /// The settings of a server in a cluster that is fully upgraded.
    init() { self.init(featureLevel: { FeatureLevels.highest }) }
}

extension Microblog {
    convenience init(store: any SharedTupleStore) { self.init(store: store, settings: Settings()) }
}
