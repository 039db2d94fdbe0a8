/// Reports, and what moderators do about them.
package struct ModerationService: BlogService {
    let database: BlogDatabase
    let pictures: PictureService
    let sessions: SessionService
    let posts: PostService
    let accounts: AccountService
}
