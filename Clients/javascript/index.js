/** A client for Starling, a replicated tuplespace. It runs in browsers and Node without a build step. See docs/programming/javascript.md. */
export { connect } from "./lib/client.js";
export { PermanentError, RetryLater, StarlingError } from "./lib/errors.js";
export { any, between, bind, bound, idOf, prefix, regex } from "./lib/templates.js";
