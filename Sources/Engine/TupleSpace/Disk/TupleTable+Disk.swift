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
    /// From `FeatureLevels.disk` on, a tuple counts as a miss only if it has all literals of the template.
    func searchWithFile(
        _ template: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, _ number: UInt16, _ bounds: Bounds,
        _ allowance: inout WorkAllowance, _ rightsPrice: Int, where isAllowed: (UnsafeRawBufferPointer) -> Bool,
        _ visit: (UInt64, UnsafeRawBufferPointer) -> Bool
    ) -> UInt64? {
        let (resident, keys) = lists(for: template, in: space, number)
        guard allowance.spend(keys == nil ? WorkPrices.search : WorkPrices.searchOnDisk) else { return bounds.start }
        var movable = keys.map { MovableCandidates(keys: $0, within: bounds, index: index) }
        var ahead = ReadAhead(under: keys?.first ?? 0, isDescending: bounds.descending)
        // See `inFile`: no row counts for a shape of which the state has none in the file.
        let isInFile = disk.counts[.init(space: number, tuple: template)] != nil
        let fileSpace = isInFile ? spaces.rules[Int(number)].fileSpace : nil
        var (price, last, goesOn) = (SearchPrice(template), bounds.start, true)
        func examine(_ id: UInt64, _ tuple: UnsafeRawBufferPointer, isInSpace: Bool, isMovable: Bool) -> Bool {
            last = id
            let base = isMovable ? WorkPrices.tupleOnDisk(bytes: tuple.count) : WorkPrices.comparison
            guard let isMatch = price.matches(tuple, base: base, &allowance) else { return false }
            guard isInSpace else { return true }
            if isMatch {
                return allowance.spend(rightsPrice) && (isAllowed(tuple) ? visit(id, tuple) : allowance.miss())
            }
            guard mayHaveFile else { return allowance.miss() }
            // This comparison can pass over fields that the first did not reach.
            guard isMovable || allowance.spend(tuple.count) else { return false }
            return EncodedTemplate.literalsMatch(template, tuple) ? allowance.miss() : disk.meter?.spend(1) ?? true
        }
        func examine(_ id: UInt64, isMovable: Bool) {
            if let place = records.place(of: id) {
                let isMovable = isMovable && !mutations.contains(.pricesDependOnPlace)
                goesOn = records.withBytes(place) {
                    examine(id, $0, isInSpace: records.label(place) == number, isMovable: isMovable)
                }
            } else if let row = ahead.row(id, in: disk) {
                goesOn = row.bytes.withUnsafeBytes {
                    examine(id, $0, isInSpace: row.space == fileSpace, isMovable: true)
                }
            }
        }
        func examineMovable(upTo end: UInt64?) {
            while goesOn, let id = movable?.take(upTo: end, from: disk, &allowance) { examine(id, isMovable: true) }
            if goesOn, allowance.shortage != nil { (last, goesOn) = (movable?.place ?? last, false) }
        }
        resident.forEach(above: bounds.above, below: bounds.below, descending: bounds.descending) { id in
            examineMovable(upTo: id)
            if goesOn { examine(id, isMovable: false) }
            return goesOn
        }
        examineMovable(upTo: nil)
        return allowance.shortage == nil ? nil : last
    }

    /// The resident tuples that may match, and the keys of the movable ones; nil if no movable tuple can match.
    private func lists(
        for template: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, _ number: UInt16
    ) -> (resident: PostingIndex.Posting, keys: [UInt64]?) {
        guard mayHaveFile else {
            let (resident, key) = index.shortestLists(template, space: space, number)
            return (resident, [key])
        }
        let areMovable = spaces.rules[Int(number)].includesMatches(of: template)
        return (
            areMovable == true ? .none : index.candidates(template, space: space, number),
            areMovable == false ? nil : FileKeys.of(template: template, in: space)
        )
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
            index.insert(id, movable: tuple, in: space, named: spaces.names[Int(space)])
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
                index.remove(id, tuple, in: space, of: spaces)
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
