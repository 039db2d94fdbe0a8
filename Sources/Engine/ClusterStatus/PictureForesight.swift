/// The fate of pictures if servers are removed. Picture files reach new servers some minutes after the log.
package enum PictureForesight: Sendable, Equatable {
    /// There is no reason to wait: most remaining voters have all pictures, or the leaving servers do not answer and cannot provide any.
    case kept
    /// These servers have not reported lately which pictures they lack, as earlier releases never do.
    case untold([String])
    /// Too few servers have all pictures. These servers still lack some.
    case incomplete([MemberStatus])

    package init(_ status: ClusterStatus, removing: [String]) {
        let staying = status.voters.filter { !removing.contains($0.name) }
        let (heard, needed) = (staying.filter(\.isReachable), staying.count / 2 + 1)
        let (complete, silent) = (heard.count { $0.missingPictures == 0 }, heard.filter { $0.missingPictures == nil })
        if complete >= needed || !status.members.contains(where: { removing.contains($0.name) && $0.isReachable }) {
            self = .kept
        } else if complete + silent.count >= needed {
            self = .untold(silent.map(\.name))
        } else {
            self = .incomplete(heard.filter { $0.missingPictures ?? 0 > 0 })
        }
    }
}
