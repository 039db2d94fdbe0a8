// The messages from the process that reads a picture to the server.

extension ProcessedPicture {
    /// Lines that describe the versions, an empty line, and then the bytes of both versions.
    var message: [UInt8] {
        let versions = [("full", full)] + (small.map { [("small", $0)] } ?? [])
        let lines = versions.map { "\($0) \($1.format.rawValue) \($1.width) \($1.height) \($1.bytes.count)" }
        let text = (["picture \(isAnimated ? "animated" : "still") \(blurhash ?? "-")"] + lines).joined(separator: "\n")
        return versions.reduce(into: Array("\(text)\n\n".utf8)) { $0 += $1.1.bytes }
    }

    /// Checks everything, because a malicious picture may have taken over the process that read it.
    init(message: [UInt8]) throws(PictureError) {
        let feed = UInt8(ascii: "\n")
        let head = message.prefix(1_024)
        guard let end = zip(head.indices, head.dropFirst()).first(where: { head[$0] == feed && $1 == feed })?.0 else {
            throw .unreadable
        }
        let lines = String(decoding: head[..<end], as: UTF8.self).split(separator: "\n").map {
            $0.split(separator: " ")
        }
        guard let first = lines.first, first.count == 3, first[0] == "picture" else {
            throw PictureError(words: lines.first ?? [])
        }
        guard first[2] == "-" || BlurHash.isOne(first[2]) else { throw .unreadable }
        var (versions, rest): ([Substring: PictureVersion], ArraySlice<UInt8>) = ([:], message[(end + 2)...])
        for line in lines.dropFirst() {
            guard line.count == 5, let format = PictureFormat(rawValue: String(line[1])), format.isShown,
                let width = Int(line[2]), let height = Int(line[3]), let count = Int(line[4]),
                (1...Self.pixelLimit).contains(width), (1...Self.pixelLimit).contains(height),
                (0...rest.count).contains(count)
            else { throw .unreadable }
            versions[line[0]] = PictureVersion(format, width: width, height: height, bytes: Array(rest.prefix(count)))
            rest = rest.dropFirst(count)
        }
        guard rest.isEmpty, let full = versions["full"] else { throw .unreadable }
        self.init(
            full: full, small: versions["small"], blurhash: first[2] == "-" ? nil : String(first[2]),
            isAnimated: first[1] == "animated")
    }
}

extension PictureError {
    /// Words for the server, and a line for people who run the command by hand.
    var message: [UInt8] {
        let words =
            switch self {
            case .unreadable: "unreadable"
            case .damaged: "damaged"
            case .tooMuchWork: "work"
            case .unsupported(let format): "format \(format.rawValue)"
            case .unknownLayout(let format): "layout \(format.rawValue)"
            case .videoOrSound: "video"
            case .tooManyBytes(let limit): "bytes \(limit)"
            case .tooManyPixels(let limit, let width, let height): "pixels \(limit) \(width) \(height)"
            case .refused(let reason), .busy(let reason): "because \(reason)"
            }
        return Array("refused \(words)\n\(description)\n\n".utf8)
    }

    fileprivate init(words: [Substring]) {
        let numbers = words.dropFirst(2).compactMap { Int($0) }
        switch (words.first == "refused" ? words.dropFirst().first : nil, numbers.count) {
        case ("damaged", _): self = .damaged
        case ("work", _): self = .tooMuchWork
        case ("format", _):
            self = PictureFormat(rawValue: String(words.last ?? "")).map { .unsupported($0) } ?? .unreadable
        case ("layout", _):
            self = PictureFormat(rawValue: String(words.last ?? "")).map { .unknownLayout($0) } ?? .unreadable
        case ("video", _): self = .videoOrSound
        case ("bytes", 1): self = .tooManyBytes(limit: numbers[0])
        case ("pixels", 3): self = .tooManyPixels(limit: numbers[0], width: numbers[1], height: numbers[2])
        case ("because", _): self = .refused(words.dropFirst(2).joined(separator: " "))
        default: self = .unreadable
        }
    }
}
