import BlogMedia
import BlogSignIn
import BlogStore

/// Reports, and what moderators do about them.
package final class ModerationService: BlogService {
    package let database: BlogDatabase
    let pictures: PictureService
    package let sessions: SessionService
    let posts: PostService
    let accounts: AccountService

    package init(
        database: BlogDatabase, pictures: PictureService, sessions: SessionService, posts: PostService,
        accounts: AccountService
    ) {
        self.database = database
        self.pictures = pictures
        self.sessions = sessions
        self.posts = posts
        self.accounts = accounts
    }
}
