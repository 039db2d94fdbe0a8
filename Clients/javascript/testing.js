/** A client for tests, which needs no server. See docs/programming/javascript.md, "Tests". */
import { Client } from "./lib/client.js";
import { checkOptions } from "./lib/options.js";
import { Store } from "./lib/store.js";
import { MemoryServers } from "./lib/testing/servers.js";

/**
 * Returns a client of a new, empty tuplespace in memory.
 * @param {{ logger?: import("./lib/client.js").Logger }} options
 */
export async function connect(options = {}) {
    checkOptions("connect", options, ["logger"]);
    const servers = new MemoryServers();
    const client = new Client(new Store(/** @type {any} */ (servers), 30), options.logger);
    return Object.assign(client, { advance: (/** @type {number} */ seconds) => servers.advance(seconds) });
}
