enum LogLimits {
    /// All stored indices, terms and numbers of segments are below this bound, so that additions cannot overflow.
    static let counterBound = UInt64(Int64.max)
}
