/// What the site's stored data says of its health.
package struct SiteFacts: Sendable, Equatable {
    package enum MissingBackup: Sendable, Equatable {
        case neverMade
        case gone
        case old(days: Int)
    }

    /// A certificate for browsers that has expired, or soon will.
    package struct Certificate: Sendable, Equatable {
        package var server: String
        /// Seconds since 1970.
        package var expires: UInt64
        /// The file that somebody has to replace; nil if the servers renew the certificate themselves.
        package var file: String?
        /// Why the servers could not renew it; empty if they have not tried.
        package var renewalError: String

        package init(server: String, expires: UInt64, file: String?, renewalError: String) {
            (self.server, self.expires, self.file, self.renewalError) = (server, expires, file, renewalError)
        }
    }

    package var missingBackup: MissingBackup?
    /// Why the last backup has failed.
    package var backupError: String?
    /// Why the copy of the log is behind.
    package var logCopyError: String?
    package var certificates: [Certificate] = []

    package init() {}
}
