import ByteCoding

/// The blocks of a thin snapshot that describe the tuples in the tuple file, and the restore of a full snapshot into a new file.
extension StateBuild {
    /// What has been read about the file.
    struct FileParts {
        var isThin = false
        var reference: TupleFileReference?
        var changed = IDList()
        var lastChanged: UInt64 = 0
        /// Whether tuples go to a new file, if the feature level allows it.
        var spills = false
        var spilled: [FileTuple] = []
    }

    /// The file that the state needs. Known once all tuples have been read.
    var neededFile: TupleFileReference? {
        guard !file.isThin, machine.tuplesInFile > 0 else { return file.reference }
        return TupleFileReference(name: machine.nameOfNewFile, index: machine.appliedIndex, lastID: machine.lastTupleID)
    }

    /// - Returns: false if the tuple must stay in memory.
    mutating func spill(_ record: SlabStore.Record) -> Bool {
        guard file.spills, !file.isThin, machine.featureLevel >= FeatureLevels.disk,
            record.isMovable(machine.tuples.spaces)
        else { return false }
        let cost = MemoryCost.of(tuple: record.bytes)
        machine.tuples.restoreInFile(1, of: .init(space: record.label, tuple: record.bytes), bytes: cost)
        machine.tuples.diskUse.add(cost, to: record.owner)
        let space = machine.tuples.spaces.rules[Int(record.label)].fileSpace
        file.spilled.append(FileTuple(id: record.id, space: space, owner: record.owner, bytes: [UInt8](record.bytes)))
        return true
    }

    mutating func readTupleFile(_ reader: inout ByteReader) throws(MalformedBytes) {
        let reference = TupleFileReference(
            name: try reader.readUInt64("name of the tuple file"), index: try reader.readUInt64("log index"),
            lastID: try reader.readUInt64("tuple id"))
        guard file.isThin, file.reference == nil, reference.lastID <= machine.lastTupleID else {
            throw MalformedBytes("tuple file", at: 0)
        }
        file.reference = reference
        let total = try Self.size(&reader)
        machine.tuples.disk.bytes = total - machine.tuples.diskUse.total
        machine.tuples.diskUse = MemoryUse(total: total)
        while !reader.isAtEnd {
            let start = reader.offset
            let (space, fields) = (try reader.readVarint("space"), try reader.readByte("number of fields"))
            let count = try reader.readVarint("number of tuples")
            guard space < UInt64(machine.tuples.spaces.count),
                count <= UInt64(UInt32.max - machine.tuples.spaces.sizes[Int(space)])
            else { throw MalformedBytes("tuples in the tuple file", at: start) }
            machine.tuples.restoreInFile(Int(count), of: .init(space: UInt16(space), fields: fields), bytes: 0)
        }
    }

    mutating func readDiskShare(_ reader: inout ByteReader) throws(MalformedBytes) {
        guard file.reference != nil else { throw MalformedBytes("share of the disk", at: reader.offset) }
        let owner = try reader.readUInt64("owner")
        machine.tuples.diskUse.restore(share: try Self.size(&reader), of: owner)
    }

    mutating func readChangedTuple(_ reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        guard file.reference != nil else { throw MalformedBytes("changed tuple", at: start) }
        let id = try reader.readUInt64("tuple id")
        try Self.requireAscending(id, after: &file.lastChanged, upTo: machine.lastTupleID, at: start)
        file.changed.insert(id)
    }

    private static func size(_ reader: inout ByteReader) throws(MalformedBytes) -> Int {
        let bytes = try reader.readUInt64("bytes of tuples")
        guard bytes < 1 << 56 else { throw MalformedBytes("bytes of tuples", at: reader.offset) }
        return Int(bytes)
    }

    mutating func attach(_ source: (any TupleSource)?) throws(MalformedBytes) {
        guard file.isThin || neededFile != nil else { return }
        guard let source, let reference = neededFile else {
            throw MalformedBytes(ImageFormat.isThin, at: 0)
        }
        machine.tuples.disk.restore(changed: file.changed)
        machine.tuples.disk.wasSpilled = !file.isThin
        machine.tuples.disk.attach(source, reference, lastTupleID: machine.lastTupleID)
    }
}
