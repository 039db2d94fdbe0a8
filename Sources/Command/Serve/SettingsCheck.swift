import Cluster
import StarlingClient

/// Finds everything that is wrong with the values of settings, without the files that they name.
struct SettingsCheck {
    /// A sentence for each problem, with the setting's place and the remedy.
    private(set) var mistakes = Mistakes()

    init(_ settings: Settings, _ checked: [Setting] = Setting.allCases) {
        for setting in checked where settings[setting] != nil { mistakes.attempt { try Self.check(setting, settings) } }
    }

    /// Throws if there are problems with the settings of a server.
    static func requireServer(_ settings: Settings) throws(CLIError) {
        try SettingsCheck(settings, Setting.allCases.filter(\.isOfServer)).mistakes.requireNone()
    }

    private static func check(_ setting: Setting, _ settings: Settings) throws(CLIError) {
        switch setting {
        case .curve, .open, .anyoneCanWrite, .needsAdmin, .forwarded, .leaseReads, .requestLimits:
            _ = try settings.flag(setting)
        case .memoryMebibytes, .diskMebibytes, .snapshotEntries, .trailingEntries, .trailingMebibytes:
            _ = try settings.count(setting)
        case .segmentMebibytes: _ = try settings.count(setting, atMost: 1_024)
        case .requestTimeout: _ = try settings.milliseconds(setting)
        case .servers, .join: _ = try ClusterAddress.endpoints(of: setting, settings)
        case .name: try checkName(settings)
        case .peer, .client, .http: try checkAddress(setting, settings)
        case .httpRedirect: _ = try ServePlan.redirect(settings)
        case .transport: _ = try ServePlan.transport(settings)
        case .webCertificate, .webCertificateKey: _ = try ServePlan.webCertificate(settings)
        case .acmeServer: _ = try ServePlan.authority(settings)
        case .publicAddress: _ = try ServePlan.publicAddress(settings)
        case .trustedProxies: _ = try ServePlan.trustedProxies(settings)
        case .outgoingHost: _ = try ServePlan.outgoingHosts(settings)
        case .outgoingProxy: _ = try ServePlan.outgoingProxy(settings)
        case .heartbeatURL: _ = try ServePlan.heartbeatAddress(settings)
        case .objectStore, .backupStore: _ = try ServePlan.bucketAddress(settings, setting)
        case .backups: try ServePlan.requireOneBackupLocation(settings)
        case .logFormat: _ = try ServerLog.format(settings)
        case .logLevel: _ = try ServerLog.level(settings)
        case .plan: try PlanSource.requireOne(settings)
        case .clusterServers: _ = try ServerNames.placements(settings)
        case .announce: _ = try ServerAddresses.announced(settings)
        case .announceHTTP: _ = try ServerAddresses.announcedHTTP(settings)
        case .clusterSecret, .clusterSecretFile, .formerClusterSecret: break
        case .clientFile, .operatorFile, .token, .tokenFile, .user, .data, .members, .certificate, .certificateKey,
            .authority, .web, .setupSecret, .acmeEmail, .objectStoreRegion, .objectStoreKey, .objectStoreKeyFile:
            break
        }
    }

    private static func checkName(_ settings: Settings) throws(CLIError) {
        let name = try settings.required(.name)
        guard PlannedServer.isValid(name: name) else {
            throw CLIError(
                .wrongUsage, "\(settings.origin(of: .name)): a name is 1 to 63 of a-z, 0-9 and -, not \"\(name)\"")
        }
    }

    private static func checkAddress(_ setting: Setting, _ settings: Settings) throws(CLIError) {
        // A wrong value of `open` or `curve` is a problem of its own.
        let isOpen = (try? settings.isOpen()) ?? true
        let isEncrypted = (try? settings.flag(.curve)) ?? true
        _ = try ListenAddress(
            settings.required(setting), settings.origin(of: setting),
            isOpen: isOpen || setting == .peer && isEncrypted)
    }
}
