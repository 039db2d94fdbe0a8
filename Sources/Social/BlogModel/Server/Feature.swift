/// A part of the microblog that servers of the previous release would drop, ignore or misread. It is usable once the cluster has reached
/// its feature level.
///
/// The microblog runs only beside servers of the previous release. So everything older is one case, which `UpgradeGate` checks for all
/// code, and no other code has a fallback for it. Each release raises the level of that case, and deletes the cases that it then covers.
package enum Feature: Sendable, CaseIterable {
    /// Everything that the previous release has.
    case previousRelease
    case eventsOfGroups, newsForListeners, keptGroups
    /// Accounts without a password, links that sign in, and the provider.
    case signInWithoutPassword
    /// Mails with several posts. Servers then no longer claim single mails.
    case mailBundles
    /// Days off of weekly events, reasons for cancellations, and reminders that an owner sends.
    case termPlanning
    /// More than four pictures or options, and polls that show names.
    case clubLimits
    /// Accounts of people who have left.
    case formerMembers

    package var level: UInt32 {
        switch self {
        case .previousRelease: 12
        case .eventsOfGroups, .newsForListeners, .keptGroups, .signInWithoutPassword, .mailBundles: 13
        case .termPlanning, .clubLimits, .formerMembers: 13
        }
    }
}
