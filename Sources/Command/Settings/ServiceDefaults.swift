/// The certificate authority and the ports that `starling setup` gives a server.
enum ServiceDefaults {
    static let letsEncrypt = "https://acme-v02.api.letsencrypt.org/directory"
    static let peerPort: UInt16 = 7440
    static let clientPort: UInt16 = 7460
    static let pagePort: UInt16 = 7480
}
