import Microblog
import TestKeys
import TupleSpace

extension Microblog.Settings {
    /// The settings of a server in a cluster that is fully upgraded, with cheap passwords and keys.
    init() {
        self.init(featureLevel: { FeatureLevels.highest })
        passwordRounds = 4
        makeSigningKey = ReusedKeys.maker()
    }
}

extension Microblog {
    convenience init(store: any SharedTupleStore) { self.init(store: store, settings: Settings()) }
}
