import ByteCoding

extension StateMachine {
    /// Builds the index while a large state is restored. This is half of the work. A second processor can do it with the tuples from
    /// `Restorer.takeUnindexed`, while the restorer reads on.
    public struct IndexBuild: Sendable {
        var index = TupleIndex()
        /// The number of tuples that are indexed completely.
        var count = 0
        private var postings = TupleIndex.Gathered()
        private var gathered = 0

        public init() {}

        /// Adds tuples. Call `finish` after the last ones.
        public mutating func add(_ tuples: UnindexedTuples) {
            index.insert(tuples, gathering: &postings)
            gathered += tuples.count
        }

        public mutating func finish() {
            index.add(&postings)
            count = gathered
        }
    }

    /// Rebuilds a state machine from the stream of `StateImage.encode`, in pieces of any size. Indexes are rebuilt in bulk.
    public struct Restorer {
        /// The bytes of an incomplete block.
        private var pending: [UInt8] = []
        private var hasPreamble = false
        private var build: StateBuild

        /// - Parameter indexesApart: whether the caller indexes the tuples and passes the index to `finish`.
        public init(indexesApart: Bool = false, mutations: TupleMutations = []) {
            self.init(indexesApart: indexesApart, spills: false, mutations: mutations, rule: .standard)
        }

        /// - Parameter spills: whether the tuples of a full snapshot go to a new tuple file where they can: see `takeSpilled`.
        package init(indexesApart: Bool, spills: Bool, mutations: TupleMutations, rule: DiskRule) {
            build = StateBuild(indexesApart: indexesApart, machine: StateMachine(mutations: mutations, rule: rule))
            build.file.spills = spills
        }

        /// The tuples since the last call that the caller must write to the `neededFile`, in order.
        package mutating func takeSpilled() -> [FileTuple] {
            defer { build.file.spilled = [] }
            return build.file.spilled
        }

        /// The tuple file that `finish` needs, as far as the pieces show; nil for none.
        package var neededFile: TupleFileReference? { build.neededFile }
        package var isThin: Bool { build.file.isThin }
        /// The log index of the state, once the first piece is consumed.
        package var appliedIndex: UInt64 { build.machine.appliedIndex }

        /// The tuples since the last call, in order, which the caller must index.
        public mutating func takeUnindexed() -> UnindexedTuples? { build.takeUnindexed() }

        public mutating func consume(_ piece: UnsafeRawBufferPointer) throws(MalformedBytes) {
            var rest = piece[...]
            // Copy only a block that is spread over two pieces. Read all others in place.
            while !pending.isEmpty, !rest.isEmpty {
                let part = rest.prefix(missing)
                pending.append(contentsOf: part)
                rest = rest.dropFirst(part.count)
                try consumePending()
            }
            let used = try consumeBlocks(UnsafeRawBufferPointer(rebasing: rest))
            pending.append(contentsOf: rest.dropFirst(used))
        }

        /// How many more bytes are needed to continue with `pending`: at least one.
        private var missing: Int {
            guard hasPreamble else { return max(1, ImageFormat.magic.count + 4 - pending.count) }
            guard pending.count >= 5 else { return 5 - pending.count }
            let length = pending.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: 1, as: UInt32.self).littleEndian }
            return max(1, 5 + Int(length) - pending.count)
        }

        private mutating func consumePending() throws(MalformedBytes) {
            // Move the bytes out of `self`, so that they can be read while `self` changes.
            var bytes = pending
            pending = []
            let result: Result<Int, MalformedBytes> = bytes.withUnsafeBytes { raw in
                do throws(MalformedBytes) { return .success(try consumeBlocks(raw)) } catch { return .failure(error) }
            }
            bytes.removeFirst(try result.get())
            pending = bytes
        }

        /// - Returns: the number of bytes in complete blocks.
        private mutating func consumeBlocks(_ bytes: UnsafeRawBufferPointer) throws(MalformedBytes) -> Int {
            var reader = ByteReader(bytes)
            if !hasPreamble {
                guard reader.remaining >= ImageFormat.magic.count + 4 else { return 0 }
                let magic = try reader.readRaw(ImageFormat.magic.count)
                build.file.isThin = magic.elementsEqual(ImageFormat.thinMagic)
                guard build.file.isThin || magic.elementsEqual(ImageFormat.magic) else {
                    throw MalformedBytes("not a snapshot of tuples", at: 0)
                }
                let version = try reader.readUInt32()
                guard version == ImageFormat.version else {
                    throw MalformedBytes(
                        "the snapshot has format \(version), and this program reads \(ImageFormat.version)",
                        at: reader.offset)
                }
                hasPreamble = true
            }
            while reader.remaining >= 5 {
                let start = reader.offset
                let kind = try reader.readByte()
                let length = Int(try reader.readUInt32())
                guard let block = ImageBlock(rawValue: kind), length <= ImageFormat.longestBlock else {
                    throw MalformedBytes("unknown block in a snapshot", at: start)
                }
                guard length <= reader.remaining else { return start }
                try build.add(block, try reader.readRaw(length))
            }
            return reader.offset
        }

        /// - Parameter index: a finished index of all tuples from `takeUnindexed`, if the caller builds it.
        /// - Throws: if the pieces end too early or contradict themselves, or the index lacks something.
        public consuming func finish(_ index: consuming IndexBuild? = nil) throws(MalformedBytes) -> StateMachine {
            try finish(index, file: nil)
        }

        /// - Parameter file: the `neededFile`.
        package consuming func finish(_ index: consuming IndexBuild?, file: (any TupleSource)?) throws(MalformedBytes)
            -> StateMachine
        {
            guard pending.isEmpty else { throw MalformedBytes("the snapshot is cut short", at: 0) }
            try build.attach(file)
            return try build.finish(index)
        }
    }
}
