/// The response to a certificate authority's challenge, which all servers can give.
enum ChallengeResponse {
    enum Column: CaseIterable { case token, response }
    static let layout = RecordLayout<Column>(
        nil, in: "acme-challenges", limits: .servers(.small, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}
