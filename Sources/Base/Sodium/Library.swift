import CSodium

enum Library {
    /// Lets libsodium find out once what the processor can do. Without that, its random bytes are for one thread only, and scrypt is slow.
    static func prepare() { precondition(isReady, "libsodium finds no source of random bytes on this machine") }

    private static let isReady = sodium_init() >= 0
}
