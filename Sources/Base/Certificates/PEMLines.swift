import InputFiles

extension InputFile {
    /// Reads a file of certificates or keys. DER stays as it is, and PEM becomes plain text.
    public static func certificate(_ path: String) throws(InputError) -> [UInt8] {
        PEMLines.plain(try bytes(path, .certificate))
    }
}

/// The lines of PEM files. Libraries accept only lines of 64 characters (RFC 7468), but text that was pasted or sent by mail may have others.
enum PEMLines {
    private static let length = 64

    static func plain(_ bytes: [UInt8]) -> [UInt8] {
        // DER begins with a sequence of a matching length. It must not be treated as text, where line ends are
        // changed.
        let isDER = bytes.count > 1 && bytes[0] == 0x30 && (bytes[1] >= 0x80 || Int(bytes[1]) == bytes.count - 2)
        return isDER ? bytes : Array(plain(String(decoding: InputText.plain(bytes), as: UTF8.self)).utf8)
    }

    /// Brings the lines of each block into the form that libraries accept. All other text stays as it is.
    static func plain(_ text: String) -> String {
        var plain: [String] = []
        // The lines of the current block; nil outside of blocks.
        var block: [String]?
        // `cat` joins two lines if the first file lacks its last line end.
        let text = text.replacing(#/(-----END [^-\n]+-----)-----BEGIN /#) { "\($0.1)\n-----BEGIN " }
        for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
            let bare = String(line.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
            if bare.hasPrefix("-----BEGIN ") {
                plain += (block ?? []) + [bare]
                block = []
            } else if let lines = block, bare.hasPrefix("-----END ") {
                plain += broken(lines) + [bare]
                block = nil
            } else if block != nil {
                block?.append(String(line))
            } else {
                plain.append(String(line))
            }
        }
        return (plain + (block ?? [])).joined(separator: "\n")
    }

    private static func broken(_ lines: [String]) -> [String] {
        // Encrypted keys of old programs have headers, whose lines matter.
        guard !lines.contains(where: { $0.contains(":") }) else { return lines }
        var rest = lines.joined().filter { !$0.isWhitespace }[...]
        var broken: [String] = []
        while !rest.isEmpty {
            broken.append(String(rest.prefix(length)))
            rest = rest.dropFirst(length)
        }
        return broken
    }
}
