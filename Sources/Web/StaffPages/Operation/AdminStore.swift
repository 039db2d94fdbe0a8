import Microblog
import TupleSpace
import WebPages

extension PagePart {
    /// The tuplespace with the rights that an admin's key has in a space: those of their name, or else those of the role `admin`.
    func tupleStore(of admin: SignedInUser, for space: String) async -> any TupleStore {
        func mayRead(_ store: any TupleStore) async -> Bool {
            (try? await store.count(Template([.any]), in: space, consistency: .local)) != nil
        }
        let (own, role) = (store.acting(as: .user(admin.name.text)), store.acting(as: .operator))
        guard await !mayRead(own), await mayRead(role) else { return own }
        return role
    }
}
