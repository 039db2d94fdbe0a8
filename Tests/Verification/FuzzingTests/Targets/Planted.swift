import CStarlingSockets

extension FuzzTarget {
    /// Faults on purpose, for script/fuzz --self-test: a fuzzer that finds none of them finds nothing.
    public static let planted = [
        FuzzTarget("planted-trap", decoders: [], seeds: { [[0]] }) { bytes, _ in
            precondition(!begins(bytes, "trap"), "a planted trap")
            return .accepted
        },
        FuzzTarget("planted-finding", decoders: [], seeds: { [[0]] }) { bytes, _ in
            try require(!begins(bytes, "find"), "a planted finding")
            return .accepted
        },
        FuzzTarget("planted-allocation", decoders: [], seeds: { [[0]] }) { bytes, _ in
            if begins(bytes, "much") { return [UInt8](repeating: 1, count: 1 << 20).last == 1 ? .accepted : .refused }
            return .accepted
        },
        FuzzTarget("planted-overflow", decoders: [], seeds: { [[0]] }) { bytes, _ in
            guard begins(bytes, "over"), let start = bytes.baseAddress else { return .refused }
            // One byte behind the input: unchecked in an optimised build, and AddressSanitizer's to find.
            return start.load(fromByteOffset: bytes.count, as: UInt8.self) == 0 ? .refused : .accepted
        },
        FuzzTarget("planted-overflow-in-cpp", decoders: [], seeds: { [[0]] }) { bytes, _ in
            // The parser gets one byte too many. It reads that byte in a loop of its own, which only instrumented C++ reports.
            guard begins(bytes, "over"), bytes.allSatisfy({ (32...126).contains($0) }) else { return .refused }
            let parser = starling_http_parser_new(
                false, starling_http_limits(field_bytes: 99, head_bytes: 99, fields: 9))
            defer { starling_http_parser_free(parser) }
            _ = starling_http_parse(parser, starling_bytes(start: bytes.baseAddress, count: bytes.count + 1))
            return .accepted
        },
    ]

    /// Compares four bytes at once. Only an instrumented comparison shows them to the fuzzer, and then it finds them in seconds.
    private static func begins(_ bytes: UnsafeRawBufferPointer, _ text: String) -> Bool {
        bytes.count >= 4
            && bytes.loadUnaligned(as: UInt32.self) == text.utf8.reversed().reduce(0) { $0 << 8 | UInt32($1) }
    }
}
