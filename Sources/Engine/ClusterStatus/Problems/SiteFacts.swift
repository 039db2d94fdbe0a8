import Localization

/// The facts about the site's health that are in its stored data.
package struct SiteFacts: Sendable, Equatable {
    package enum MissingBackup: Sendable, Equatable {
        case neverMade
        case gone
        case old(days: Int)
    }

    /// A certificate for browsers that has expired, soon will, or cannot be renewed.
    package struct Certificate: Sendable, Equatable {
        package var server: String
        /// Seconds since 1970; 0 if the server still waits for its first certificate.
        package var expires: UInt64
        /// The file that somebody has to replace; nil if the servers renew the certificate themselves.
        package var file: String?
        /// Why the servers could not renew it; empty if they have not tried.
        package var renewalError: String
        /// When the servers may order one again, in seconds since 1970. Nil if no limit holds.
        package var nextTry: UInt64?

        package init(server: String, expires: UInt64, file: String?, renewalError: String, nextTry: UInt64? = nil) {
            self.nextTry = nextTry
            (self.server, self.expires, self.file, self.renewalError) = (server, expires, file, renewalError)
        }
    }

    package struct Backups: Sendable, Equatable {
        package var missing: MissingBackup?
        /// Why the last backup has failed, why the copy of the log is behind, and why the last trial restore has failed.
        package var backupError: String?
        package var logCopyError: String?
        package var trialError: String?
        /// Why old backups stay longer than planned; nil if none does.
        package var keptLonger: String?
        /// The bucket for backups that strangers can read, and how a server has found that out.
        package var openBucket: String?
        /// Whether a single server has its backups on its own disk, and no admin has accepted that.
        package var isOnSameDisk = false
        /// Whether the servers were put back to an earlier state, and no admin has confirmed that.
        package var isRolledBack = false

        package init() {}
    }

    package struct MailPause: Sendable, Equatable {
        package var remedy: Phrase
        /// The mail server's words, without addresses.
        package var reply: String

        package init(remedy: Phrase, reply: String) { (self.remedy, self.reply) = (remedy, reply) }
    }

    /// Nil while the mail server works, or mail is off.
    package var mailPause: MailPause?
    /// Whether the site has accounts, and neither a mail nor a push would reach any admin.
    package var lacksAdminContact = false
    /// The servers whose `heartbeat-url` has answered, including former members.
    package var heartbeats: [String] = []
    package var backups = Backups()
    package var certificates: [Certificate] = []

    package init() {}
}
