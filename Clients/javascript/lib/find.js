import { readFile } from "node:fs/promises";
import { homedir } from "node:os";
import { dirname, resolve } from "node:path";

import { base } from "./addresses.js";
import { StarlingError } from "./errors.js";

// Finds a cluster as the command line does: from the environment, the config file, a saved demo or login, or this machine's server.

/** @typedef {{ text: string, rank: number, from: string }} Setting a lower rank has a higher precedence */
/** @typedef {Record<string, Setting | undefined>} Settings */

const SETTINGS = ["servers", "client-file", "token", "token-file", "web", "request-timeout"];
const PATHS = ["client-file", "token-file"];
const FROM_CALL = 0, FROM_ENVIRONMENT = 1, FROM_FILE = 2, SAVED = 3;
/** The client file of the server that `starling setup` made on this machine. */
const OF_MACHINE = "/etc/starling/client.json";

/**
 * @param {string[]} addresses those that the program gave. If there are any, only a token is looked up
 * @param {string} [clientFile]
 * @returns {Promise<import("./addresses.js").Found>}
 */
export async function findCluster(addresses, clientFile) {
    const settings = await readSettings(process.env);
    if (clientFile) settings["client-file"] = { text: clientFile, rank: FROM_CALL, from: "clientFile" };
    const requestTimeout = readSeconds(settings["request-timeout"]);
    if (addresses.length) {
        // A saved token belongs to the saved cluster, which may have another address.
        const isKnown = settings.web && addresses.includes(base(settings.web.text));
        return { addresses, requestTimeout, token: await readToken(settings, isKnown ? SAVED : FROM_FILE) };
    }
    const place = first(settings, "web", "servers", "client-file");
    if (!place) {
        throw new StarlingError(
            "no-cluster",
            "no cluster is known: start `starling demo`, which saves its client file for you, or name a client file with STARLING_CLIENT_FILE, or a server with STARLING_WEB=http://HOST:7480",
        );
    }
    // A saved login is valid only for these servers, or for the cluster that was saved with it.
    const token = await readToken(settings, place.rank === SAVED || place === settings.servers ? SAVED : FROM_FILE);
    if (place === settings.web) return { addresses: [base(place.text)], requestTimeout, token };
    return { ...(await readClientFile(settings, place)), requestTimeout, token };
}

/**
 * Returns the setting with the highest precedence. Among equals, the first one wins.
 * @param {Settings} settings
 * @param {...string} names
 */
const first = (settings, ...names) => names.map((name) => settings[name]).reduce((best, one) => (one && (!best || one.rank < best.rank) ? one : best), undefined);

/** @param {Record<string, string | undefined>} environment */
async function readSettings(environment) {
    const home = environment.HOME || homedir();
    const folder = `${environment.XDG_CONFIG_HOME?.startsWith("/") ? environment.XDG_CONFIG_HOME : `${home}/.config`}/starling`;
    /** @type {Settings} */
    const settings = {};
    const set = (/** @type {string} */ name, /** @type {string | undefined} */ text, /** @type {number} */ rank, /** @type {string} */ from) => {
        if (text && !settings[name]) settings[name] = { text: PATHS.includes(name) ? text.replace(/^~(?=\/|$)/, home) : text, rank, from };
    };
    for (const name of SETTINGS) {
        const variable = `STARLING_${name.toUpperCase().replaceAll("-", "_")}`;
        set(name, environment[variable], FROM_ENVIRONMENT, variable);
    }
    const config = environment.STARLING_CONFIG || `${folder}/config.yaml`;
    for (const [name, text] of Object.entries(readConfig((await textIfAny(config)) ?? ""))) {
        set(name, PATHS.includes(name) && !text.startsWith("~") ? resolve(dirname(config), text) : text, FROM_FILE, `${name} in ${config}`);
    }
    const saved = await savedJSON(`${folder}/context.json`);
    // A demo that was killed has left its context here.
    const context = isOver(saved?.pid) ? undefined : saved;
    set("servers", context?.servers?.join(), SAVED, `${folder}/context.json`);
    set("client-file", context?.["client-file"], SAVED, `${folder}/context.json`);
    if (!context && (await textIfAny(OF_MACHINE))) set("client-file", OF_MACHINE, SAVED, "this machine's own server");
    const login = await savedJSON(`${folder}/login.json`);
    // A saved token is valid only for the cluster that issued it.
    if (login && !settings.token && !settings["token-file"] && login.servers === settings.servers?.text) {
        set("token", login.token, SAVED, `${folder}/login.json`);
        set("web", login.web, SAVED, `${folder}/login.json`);
    }
    return settings;
}

/** @param {number} [pid] the demo's process; none if the context belongs to no demo */
function isOver(pid) {
    try {
        if (pid) process.kill(pid, 0);
        return false;
    } catch (error) {
        // Other errors mean that the process exists, but belongs to another user.
        return /** @type {{ code?: unknown }} */ (error).code === "ESRCH";
    }
}

/**
 * Parses the subset of YAML that a config file uses: names with plain values, or with lists of them.
 * @param {string} text
 */
function readConfig(text) {
    /** @type {Record<string, string>} */
    const values = {};
    let name = "";
    for (const line of text.split(/\r?\n/)) {
        const [, key, value] = /^([a-z-]+) *:(?: +(.*))?$/.exec(line) ?? [];
        const item = /^ *- +(.*)$/.exec(line)?.[1];
        if (key) values[(name = key)] = plain(value ?? "");
        else if (item && name) values[name] += `${values[name] && ","}${plain(item)}`;
    }
    return values;
}

/** @param {string} value */
function plain(value) {
    const quoted = /^(["'])(.*?)\1/.exec(value);
    if (quoted) return quoted[2];
    return value.replace(/(^| )#.*$/, "").replace(/^\[(.*)\] *$/, "$1").replace(/["' ]/g, "");
}

/**
 * @param {Settings} settings
 * @param {number} lowest the rank of the least trusted source that may supply the token
 */
async function readToken(settings, lowest) {
    const setting = first(settings, "token-file", "token");
    if (!setting || setting.rank > lowest) return undefined;
    const text = (setting === settings.token ? setting.text : await textOf(setting, "token file")).trim();
    if (/^\S{1,4096}$/.test(text)) return text;
    throw new StarlingError("malformed", `${setting.from}: expected only a token, as \`starling admin token create\` prints it`);
}

/** @param {Setting} [setting] */
function readSeconds(setting) {
    if (!setting) return undefined;
    const seconds = Number(setting.text);
    if (seconds > 0 && seconds <= 86_400) return seconds;
    throw new StarlingError("malformed", `${setting.from} must be a number of seconds above 0 and up to 86400, not "${setting.text}"`);
}

/**
 * @param {Settings} settings
 * @param {Setting} place the setting that names the servers: the client file itself, or a list of some of its servers
 */
async function readClientFile(settings, place) {
    const setting = settings["client-file"];
    if (!setting) throw unknownPage(place);
    const text = await textOf(setting, "client file");
    let file;
    try {
        file = JSON.parse(text);
    } catch (cause) {
        throw new StarlingError("malformed", `${setting.text} is not the client file that \`starling cluster plan\` writes: it is not valid JSON`, { cause });
    }
    if (!Array.isArray(file?.servers) || typeof file.cluster !== "string") {
        throw new StarlingError("malformed", `${setting.text} is not the client file that \`starling cluster plan\` writes${file?.format ? `: it says that it is a ${file.format}` : ""}`);
    }
    /** @type {{ client: string, http?: string }[]} */
    const servers = file.servers;
    // The client file of this machine's server follows the members, and the list that was saved with it does not.
    const isOutdated = place.rank === SAVED && setting.text === OF_MACHINE;
    const wanted = place === setting || isOutdated ? servers.map(({ client }) => client) : place.text.split(",").map((name) => name.trim().replace("localhost", "127.0.0.1"));
    const pages = wanted.map((client) => servers.find((server) => server.client.replace("localhost", "127.0.0.1") === client.replace("localhost", "127.0.0.1"))?.http);
    const tlsName = typeof file.tlsName === "string" ? file.tlsName : undefined;
    const addresses = pages.flatMap((page) => (page ? [base(tlsName === undefined ? page : `https://${page}`)] : []));
    if (!addresses.length) throw unknownPage(place);
    return { addresses, cluster: file.cluster, tlsName };
}

/** @param {Setting} place */
const unknownPage = (place) => new StarlingError("no-cluster", `the HTTP addresses of the servers in ${place.from} are not known: name one with STARLING_WEB=http://HOST:7480`);

/**
 * @param {Setting} setting
 * @param {string} what
 */
async function textOf({ text, from }, what) {
    try {
        return await readFile(text, "utf8");
    } catch (cause) {
        const hint = from.endsWith("context.json") ? ": has that demo ended? `starling demo` starts another" : "";
        throw new StarlingError("no-cluster", `the ${what} ${text} (from ${from}) cannot be read${hint}`, { cause });
    }
}

/** @param {string} path */
const textIfAny = (path) => readFile(path, "utf8").catch(() => undefined);

/** @param {string} path */
async function savedJSON(path) {
    const text = await textIfAny(path);
    if (text === undefined) return undefined;
    try {
        return JSON.parse(text);
    } catch (cause) {
        throw new StarlingError("malformed", `${path} cannot be read. Remove it; \`starling demo\` and \`starling login\` write it again`, { cause });
    }
}
