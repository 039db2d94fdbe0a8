import CSodium

/// Random bytes that nobody can guess.
public enum RandomBytes {
    public static func make(_ count: Int) -> [UInt8] {
        Library.prepare()
        var bytes = [UInt8](repeating: 0, count: count)
        randombytes_buf(&bytes, count)
        return bytes
    }
}
