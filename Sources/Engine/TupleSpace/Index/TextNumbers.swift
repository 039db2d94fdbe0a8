/// Numbers for texts, found by their bytes. A dictionary with strings would need a string for each lookup.
package struct TextNumbers: Sendable {
    /// By the hash of the text, its place in `texts` plus one. If the hash is taken, the text is under the next free one.
    private var places = KeyTable()
    private var texts: ContiguousArray<(range: Range<Int>, number: Int32)> = []
    /// All texts side by side, so that they stay in the processor's caches.
    private var bytes: ContiguousArray<UInt8> = []
    /// The beginning of each hash. It differs in each process, so that nobody can choose texts with the same hash.
    private var seed = FieldHash()

    package init() { seed.mix(.random(in: .min ... .max)) }

    package subscript(text: UnsafeRawBufferPointer) -> Int32? { find(text).number }

    /// Gives a number to a text that has none.
    package mutating func add(_ text: UnsafeRawBufferPointer, _ number: Int32) {
        let key = find(text).key
        texts.append((bytes.count..<bytes.count + text.count, number))
        bytes.append(contentsOf: text)
        places.set(key, UInt64(texts.count))
    }

    /// The key under which a text is, or belongs, and its number if it has one.
    @inline(__always)
    private func find(_ text: UnsafeRawBufferPointer) -> (key: UInt64, number: Int32?) {
        var hash = seed
        hash.mix(text)
        var key = hash.value
        while true {
            let value = places[key]
            guard value != 0 else { return (key, nil) }
            let (range, number) = texts[Int(value) - 1]
            if bytes.withUnsafeBytes({ UnsafeRawBufferPointer(rebasing: $0[range]).isSame(as: text) }) {
                return (key, number)
            }
            key &+= 1
        }
    }
}
