// See position.js.
