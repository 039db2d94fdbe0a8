import Microblog

extension CountedBackups {
    func histories() async throws -> [HistoryEnd] { [] }
    func restore(_ name: String, to goal: RestoreGoal) async throws {}
}
