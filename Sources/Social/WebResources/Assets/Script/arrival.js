import { all, memory, tabMemory } from "./texts.js";

// Takes what the reader brings from a server that has died: see elsewhere.js.
const ownAddress = new URL(document.querySelector(".servers")?.dataset.address || location);
// False behind a proxy, which has a failover of its own.
export const isDirect = ownAddress.port === location.port;
// Cookies belong to a name, so servers on this machine get the name by which the reader calls it.
for (const link of all(".servers a, .onward a")) if (isDirect && link.hostname === ownAddress.hostname) link.hostname = location.hostname;
export const ownServers = all(".servers a").map(({ origin }) => origin);
export const readerPath = document.querySelector(".you ul a")?.pathname;

const unpack = (text) => JSON.parse(decodeURIComponent(text));
export const carried = {};
if (location.hash.startsWith("#moved=")) {
  // Anybody can write such an address. But our pages name themselves to another origin only when they move.
  const state = ownServers.includes(document.referrer.slice(0, -1)) && unpack(location.hash.slice("#moved=".length));
  history.replaceState(null, "", location.pathname + location.search);
  Object.assign(carried, state);
}

const takeDraft = ([name, text, isOfTab]) => {
  const [own, brought] = [tabMemory.get(name) || memory.get(name) || "[]", text].map((one) => new Map(JSON.parse(one)));
  // A draft that was written at this server before stays below the new text. Neither may get more readers by that.
  const isOther = own.has("message") && own.get("key") !== brought.get("key");
  if (isOther) {
    brought.set("message", `${brought.get("message") || ""}\n\n${own.get("message")}`);
    if (own.get("visibility") !== brought.get("visibility")) brought.set("visibility", "direct");
    carried.sending = null;
  }
  (isOfTab || tabMemory.get(name) ? tabMemory : memory).set(name, JSON.stringify([...brought]));
};
if (carried.cookie) {
  unpack(document.cookie.split(`${carried.cookie}=`)[1]?.split(";")[0] || "[]").forEach(takeDraft);
  document.cookie = `${carried.cookie}=;path=/;max-age=0`;
  tabMemory.set("sending", carried.sending);
  tabMemory.set("sending to", carried.sendingTo);
}
if (carried.scrollY && !carried.position) scrollTo(0, carried.scrollY);
