enum ExitCode: Int32 {
    case done = 0
    case failed = 1
    case wrongUsage = 2
    /// No tuple matched, or none did in time.
    case notFound = 3
    case notPermitted = 4
    case unavailable = 5
    /// The end of `serve` if the server is no longer a member of its cluster.
    case removed = 6
    /// SIGINT ended `tuple shell` without a terminal. Other programs use this code, too.
    case interrupted = 130
}
