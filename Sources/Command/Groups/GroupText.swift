import Microblog
import TupleJSON

/// A group in the output of commands.
struct GroupText {
    let json: JSON
    let id: GroupID

    init(_ json: JSON) throws(BlogError) {
        guard let id = json.member("id").flatMap({ GroupID($0) }) else { throw .noGroup }
        self.json = json
        self.id = id
    }

    var settings: GroupSettings {
        GroupSettings(
            title: json.member("title") ?? "", description: json.member("description") ?? "", isOpen: flag("open"),
            onlyOwnersPost: flag("only_owners_post"))
    }

    var name: String { json.member("name") ?? "" }
    var title: String { settings.title.harmless() }
    var access: String { settings.isOpen ? "open" : "private" }
    var posters: String { settings.onlyOwnersPost ? "owners" : "members" }
    var memberCount: String { json["members_count"]?.text ?? "" }
    /// The signed-in user's place in the group; nil for an operator.
    var role: String? {
        guard json["member"] != nil else { return nil }
        return flag("member") ? flag("owner") ? "owner" : "member" : flag("may_join") ? "may join" : ""
    }

    private func flag(_ name: String) -> Bool { json[name]?.isTrue == true }
}
