import Foundation
import TestZones
import Testing

@testable import ZoneInfo

@Suite("The tables of time zones")
struct ZoneTablesTests {
    /// The offsets that the C library gives. It takes the zone from the environment, so it runs in a process of its own.
    private func offsets(in zone: String, at times: [Int]) throws -> [Int] {
        let (process, output) = (Process(), Pipe())
        process.executableURL = URL(filePath: "/bin/sh")
        process.arguments = ["-c", #"printf '@%s\n' "$@" | TZ=$0 date -f - +%z"#, zone] + times.map(String.init)
        process.standardOutput = output
        try process.run()
        let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        return text.split(separator: "\n").compactMap { Int($0) }.map { $0 / 100 * 3_600 + $0 % 100 * 60 }
    }

    /// Compares each week of 2026 to 2041, and the seconds around each change. Debian's files list the changes up to 2037.
    private func agrees(_ rules: ZoneRules, with zone: String) throws -> Bool {
        let weeks = Array(stride(from: 1_768_000_000, to: 2_270_000_000, by: 604_800))
        var (times, offsets) = (weeks, weeks.map(rules.offset))
        for week in weeks.indices.dropLast() where offsets[week] != offsets[week + 1] {
            var (low, high) = (weeks[week], weeks[week + 1])
            while high - low > 1 {
                let middle = (low + high) / 2
                if rules.offset(at: middle) == offsets[week] { low = middle } else { high = middle }
            }
            times += [low, high]
            offsets += [low, high].map(rules.offset)
        }
        return try self.offsets(in: zone, at: times) == offsets
    }

    @Test("agree with the C library in all offered zones")
    func system() throws {
        let tables = ZoneTables.system
        #expect(tables.names.count > 300 && tables.names.contains("Asia/Kolkata"))
        #expect(try tables.names.filter { try !agrees(tables.zone($0), with: $0) } == [])
    }

    @Test(
        "agree with it on all forms of yearly rules",
        arguments: ["AAA3BBB,J60,J300/1:30", "AAA3BBB1,59/-2,300/50", "<+0545>-5:45", "AAA-1BBB0,M10.5.0,M2.5.0/1"])
    func rules(rule: String) throws {
        let zones = try TestZones(rule, version: "2025b")
        #expect(try agrees(zones.tables.zone(TestZones.name), with: rule))
        withExtendedLifetime(zones) {}
    }

    @Test("follow an update at once, and order editions by their versions")
    func update() throws {
        let zones = try TestZones("MST7", version: "2026f")
        defer { withExtendedLifetime(zones) {} }
        let new = try zones.tables.zone(TestZones.name)
        try zones.update("PST8", version: "2025b")
        let old = try zones.tables.zone(TestZones.name)
        #expect([old, new].map { $0.offset(at: 0) / 3_600 } == [-8, -7])
        #expect(new.edition?.mayCorrect(old.edition) == true && old.edition?.mayCorrect(new.edition) == false)
        #expect(ZoneEdition(text: new.edition?.text ?? "") == new.edition)
    }

    @Test("know old names without their files, in any case, and take no name for a path")
    func names() throws {
        let zones = try TestZones("MST7", version: "2026f")
        for name in [TestZones.name, "Canada/Pacific", "SystemV/MST7"] {
            let zone = try zones.tables.zone(name.uppercased())
            #expect(zone.name == name && zone.offset(at: 0) == -7 * 3_600)
        }
        let paths: [String] = ["/", "./", "America/../", "posix/", "right/"].map { $0 + "America/Vancouver" }
        for name in paths + ["", "America", "America//Vancouver", "America/Vancouver\0", "localtime", "leapseconds"] {
            #expect(throws: ZoneTables.Problem.unknown(name: name)) { try ZoneTables.system.zone(name) }
        }
        withExtendedLifetime(zones) {}
    }

    @Test("name a missing folder and a damaged file, and need neither for UTC")
    func problems() throws {
        let zones = try TestZones("MST7", version: "2026f")
        let missing = ZoneTables(folder: zones.folder + "/none")
        #expect(throws: ZoneTables.Problem.noTables(folder: zones.folder + "/none")) {
            try missing.zone("Europe/Berlin")
        }
        #expect(try missing.zone("UTC").offset(at: 0) == 0)
        try zones.write([1], to: TestZones.name)
        #expect(throws: ZoneTables.Problem.damaged(file: "\(zones.folder)/\(TestZones.name)")) {
            try zones.tables.zone(TestZones.name)
        }
        withExtendedLifetime(zones) {}
    }

    @Test("refuse a file that is cut off, and survive any wrong byte")
    func damage() throws {
        let bytes = try #require(ZoneFolder(path: "/usr/share/zoneinfo").file("Antarctica/Troll")).bytes
        #expect(bytes.indices.allSatisfy { OffsetTable(file: Array(bytes[..<$0])) == nil })
        for place in bytes.indices {
            var changed = bytes
            changed[place] ^= 0x89
            #expect(OffsetTable.offsets.contains(OffsetTable(file: changed)?.offset(at: 2_200_000_000) ?? 0))
        }
    }
}
