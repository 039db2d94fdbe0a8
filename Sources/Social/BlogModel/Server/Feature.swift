/// A part of the microblog that servers of the previous release would drop, ignore or misread. It is usable once the cluster has reached
/// its feature level.
///
/// The microblog runs only beside servers of the previous release. So everything older is one case, which `UpgradeGate` checks for all
/// code, and no other code has a fallback for it. Each release raises the level of that case, and deletes the cases that it then covers.
package enum Feature: Sendable, CaseIterable {
    /// Everything that the previous release has.
    case previousRelease
    /// A `TokenRevocation` removes no token by itself while an older server is a member.
    case revocations
    /// Older servers cannot read an account that is suspended and has left.
    case leavingWhileSuspended
    /// Older servers serve a private picture only by a signature that names no reader.
    case picturesForReaders
    /// Older servers obey everybody until the first account exists.
    case refusingStrangers

    package var level: UInt32 {
        switch self {
        case .previousRelease: 13
        case .revocations, .leavingWhileSuspended, .picturesForReaders, .refusingStrangers: 14
        }
    }
}
