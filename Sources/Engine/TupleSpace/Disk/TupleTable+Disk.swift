import ByteCoding

/// The tuples that the table has in its file. `DiskTuples` says which rows count.
extension TupleTable {
    /// Bytes, by `MemoryCost`, of the tuples that may move to the file and are in memory.
    var movableBytes: Int { diskUse.total - disk.bytes }

    /// Whether a tuple counts against the disk, wherever it is.
    /// - Parameter isPinned: whether it is held or has a lease, and so stays in memory.
    @inline(__always)
    func isForDisk(_ tuple: UnsafeRawBufferPointer, in space: UInt16, isPinned: Bool) -> Bool {
        !isPinned && spaces.rules[Int(space)].includes(tuple)
    }

    // MARK: - Reading

    /// A tuple that only the file has, with the number of its space.
    /// - Precondition: memory has no tuple with this id.
    func inFile(_ id: UInt64) -> (tuple: FileTuple, space: UInt16)? {
        guard let tuple = disk.tuple(id), let space = spaces.number(ofFileSpace: tuple.space) else { return nil }
        // A write that the disk has lost can bring back a deleted row. Removing that tuple again must not make a count negative.
        let shape = tuple.bytes.withUnsafeBytes { ReservationTable.Shape(space: space, tuple: $0) }
        return disk.counts[shape] == nil ? nil : (tuple, space)
    }

    /// Calls `visit` with the tuples of memory and of the file, in the order of their ids, until it returns false.
    func forEachRecord(_ visit: (SlabStore.Record) throws -> Bool) rethrows {
        guard disk.file != nil else { return try records.forEach(visit) }
        let numbers = spaces.rule.spaces.indices.map(spaces.number(ofFileSpace:))
        var rows = disk.rows(after: 0)[...]
        var goesOn = true
        func takeRow(upTo id: UInt64) -> FileTuple? {
            guard goesOn, let row = rows.first, row.id <= id else { return nil }
            rows = rows.count > 1 ? rows.dropFirst() : disk.rows(after: row.id)[...]
            return row
        }
        func counts(_ row: FileTuple) -> UInt16? {
            disk.isCurrent(row.id) && numbers.indices.contains(row.space) ? numbers[row.space] : nil
        }
        try records.forEach { record in
            while let row = takeRow(upTo: record.id) {
                if row.id < record.id, let space = counts(row) { goesOn = try row.asRecord(in: space, visit) }
            }
            if goesOn { goesOn = try visit(record) }
            return goesOn
        }
        while let row = takeRow(upTo: .max) {
            if let space = counts(row) { goesOn = try row.asRecord(in: space, visit) }
        }
    }

    /// `search` among tuples of which some may be in the file.
    ///
    /// A tuple counts toward the limit only if it has all literals of the template. Which other tuples are examined depends on where they are.
    func searchWithFile(
        _ template: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, _ number: UInt16, _ bounds: Bounds,
        examining limit: Int, where isAllowed: (UnsafeRawBufferPointer) -> Bool,
        _ visit: (UInt64, UnsafeRawBufferPointer) -> Bool
    ) -> UInt64? {
        var (misses, goesOn) = (0, true)
        var gaveUp: UInt64?
        func examine(_ id: UInt64, _ tuple: UnsafeRawBufferPointer) -> Bool {
            if EncodedTemplate.matches(template, tuple) {
                if isAllowed(tuple) { return visit(id, tuple) }
            } else if !EncodedTemplate.literalsMatch(template, tuple) {
                return disk.meter?.spend(1) ?? true
            }
            misses += 1
            if misses > limit { gaveUp = id }
            return gaveUp == nil
        }
        let shape = ReservationTable.Shape(space: number, fields: UInt8(EncodedTuple.arity(template)))
        var inFile =
            disk.counts[shape] == nil
            ? nil : FileCandidates(keys: FileKeys.of(template: template, in: space), within: bounds, upTo: disk.lastID)
        func examineFile(upTo end: UInt64?) {
            while goesOn, let id = inFile?.take(upTo: end, from: disk) {
                guard records.place(of: id) == nil, let row = self.inFile(id), row.space == number else { continue }
                goesOn = row.tuple.bytes.withUnsafeBytes { examine(id, $0) }
            }
        }
        index.candidates(template, space: space, number).forEach(
            above: bounds.above, below: bounds.below, descending: bounds.descending
        ) { id in
            examineFile(upTo: id)
            guard goesOn, let place = records.place(of: id), records.label(place) == number else { return goesOn }
            goesOn = records.withBytes(place) { examine(id, $0) }
            return goesOn
        }
        examineFile(upTo: nil)
        return gaveUp
    }

    // MARK: - Between memory and the file

    /// Finds a tuple that is about to change. If it is in the file, it returns to memory, and its row no longer counts.
    @inline(__always)
    mutating func placeToChange(_ id: UInt64) -> SlabStore.Place? {
        id > disk.watchedID ? records.place(of: id) : placeToChange(watched: id)
    }

    private mutating func placeToChange(watched id: UInt64) -> SlabStore.Place? {
        guard let place = records.place(of: id) ?? bringBack(id) else { return nil }
        let space = Int(records.label(place))
        if records.withBytes(place, { spaces.rules[space].includes($0) }), !mutations.contains(.changedRowsCount) {
            disk.noteChange(of: id)
        }
        return place
    }

    private mutating func bringBack(_ id: UInt64) -> SlabStore.Place? {
        guard let (row, space) = inFile(id) else { return nil }
        row.bytes.withUnsafeBytes { tuple in
            records.insert(id, label: space, tuple, owner: row.owner)
            disk.add(-1, of: .init(space: space, tuple: tuple), bytes: -MemoryCost.of(tuple: tuple))
            spaces.names[Int(space)].withUnsafeBytes { name in
                FieldKeys.with(tuple: tuple, space: name) { index.insert(id, space: space, keys: $0) }
            }
        }
        return records.place(of: id)
    }

    /// Drops some of the tuples from memory whose rows are up to date.
    mutating func evict(atMost limit: Int) {
        guard let start = disk.evictedID else { return }
        var (found, examined) = ([UInt64](), 0)
        var end: UInt64?
        records.forEach(after: start) { record in
            guard record.id <= disk.lastID else { return false }
            if record.isMovable(spaces), !disk.hasChanged(record.id) || mutations.contains(.changedTuplesAreEvicted) {
                found.append(record.id)
            }
            examined += 1
            if found.count >= limit || examined >= 16 * limit { end = record.id }
            return end == nil
        }
        disk.evictedID = end
        for id in found {
            guard let place = records.place(of: id) else { continue }
            let space = records.label(place)
            records.withBytes(place) { tuple in
                index.remove(id, space: space, named: spaces.names[Int(space)], tuple: tuple)
                disk.add(1, of: .init(space: space, tuple: tuple), bytes: MemoryCost.of(tuple: tuple))
            }
            records.remove(place)
        }
    }
}

extension SlabStore.Record {
    /// Whether the tuple can be in the file as it is now.
    func isMovable(_ spaces: SpaceTable) -> Bool {
        !isHeld && trailer == nil && spaces.rules[Int(label)].includes(bytes)
    }
}

extension FileTuple {
    fileprivate func asRecord(in space: UInt16, _ visit: (SlabStore.Record) throws -> Bool) rethrows -> Bool {
        try bytes.withUnsafeBytes {
            try visit(.init(id: id, label: space, isHeld: false, bytes: $0, trailer: nil, owner: owner))
        }
    }
}

extension ReservationTable.Shape {
    init(space: UInt16, tuple: UnsafeRawBufferPointer) {
        self.init(space: space, fields: UInt8(truncatingIfNeeded: EncodedTuple.arity(tuple)))
    }
}
