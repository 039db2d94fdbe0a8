import Microblog

extension CountedBackups {
    func offers() async throws -> RestoreOffers { RestoreOffers([], choice: nil) }
    func restore(_ name: String, to goal: RestoreGoal) async throws {}
}
