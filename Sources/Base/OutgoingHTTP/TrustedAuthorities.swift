internal import CCurl
import Glibc
import InputFiles
import Synchronization

/// The certificates of the authorities that this machine trusts.
///
/// Reading them takes about 30 ms and 900 KB, so all connections share them.
final class TrustedAuthorities: Sendable {
    /// The authorities at one time.
    /// It is `Sendable` because the pointer never changes, and OpenSSL locks the store behind it.
    final class Store: @unchecked Sendable {
        let pointer: OpaquePointer
        let hasList: Bool

        fileprivate init?(list: String?, folder: String, extra: String) {
            guard let pointer = starling_trust_make(list ?? "", folder, extra) else { return nil }
            self.pointer = pointer
            hasList = list != nil
        }

        deinit { starling_trust_release(pointer) }
    }

    static let ofSystem = TrustedAuthorities()

    private let lists: [String]
    private let folder: String
    private let extra: String
    private let known = Mutex<(stamp: FileStamp, store: Store)?>(nil)

    /// - Parameters:
    ///   - lists: the first readable file counts. The defaults are those of Debian, older and newer Fedora, and openSUSE.
    ///   - folder: a folder in which OpenSSL finds single certificates when it needs them.
    ///   - extra: an authority in PEM that is trusted, too.
    init(
        lists: [String] = [
            "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
            "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/ca-bundle.pem",
        ],
        folder: String = "/etc/ssl/certs", and extra: [UInt8] = []
    ) {
        self.lists = lists
        self.folder = folder
        self.extra = String(decoding: extra, as: UTF8.self)
    }

    /// The machine's list is read again after a change, so that a new authority counts without a restart. Nil if memory or file descriptors are short.
    var current: Store? {
        let list = lists.first { access($0, R_OK) == 0 }
        let stamp = FileStamp(of: list ?? "")
        return known.withLock { known in
            if let (last, store) = known, last == stamp { return store }
            guard let store = Store(list: list, folder: folder, extra: extra) else { return nil }
            known = (stamp, store)
            return store
        }
    }
}
