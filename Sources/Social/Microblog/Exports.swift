// Whoever imports `Microblog` gets the model and the services. The index and the store are left out on purpose,
// so that no page or API can bypass a service's checks.

@_exported import BlogActions
@_exported import BlogEvents
@_exported import BlogFederation
@_exported import BlogGroups
@_exported import BlogJobs
@_exported import BlogMedia
@_exported import BlogModel
@_exported import BlogOperations
@_exported import BlogSignIn
@_exported import BlogText
@_exported import BlogTimelines
