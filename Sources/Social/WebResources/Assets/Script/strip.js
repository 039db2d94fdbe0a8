// The strip stays in view. It tells of newer posts, announcements and a lost server.
