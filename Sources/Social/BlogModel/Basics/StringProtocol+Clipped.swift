extension StringProtocol {
    /// The first characters. Unlike `prefix`, this also limits the bytes: one character may have any number of accents.
    @inlinable package func clipped(to characters: Int) -> String {
        if utf8.count <= characters { return String(self) }
        var bytesLeft = characters * BlogLimits.bytesPerCharacter
        guard utf8.count > bytesLeft else { return String(prefix(characters)) }
        var text = ""
        for scalar in unicodeScalars {
            bytesLeft -= UTF8.width(scalar)
            if bytesLeft < 0 { break }
            text.unicodeScalars.append(scalar)
        }
        return String(text.prefix(characters))
    }
}
