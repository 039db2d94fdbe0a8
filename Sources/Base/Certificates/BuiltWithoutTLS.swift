import InputFiles

extension InputError {
    /// The error of a program that was built without the package's trait TLS.
    public static let builtWithoutTLS = InputError(
        "TLS", "this program was built without it; `swift build -c release --product starling` builds one with it")
}
