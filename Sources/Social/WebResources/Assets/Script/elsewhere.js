import { all, make, memory, tabMemory } from "./texts.js";
import { pause } from "./retries.js";
import { isDirect, ownServers, readerPath } from "./arrival.js";
import { underWay } from "./actions.js";
import { position } from "./position.js";
import { drafts, hasNoDraft, isBegun, keptPictures, keptTexts, place, written } from "./drafts.js";

// Links to the cluster's other servers open a page beside this one: see layout.mustache. To the browser, that is
// another site, so it asks this one for the draft. In an address, the text would end up in histories and logs. Any site
// can open our pages and send messages to them. Drafts go only to the servers that the page itself lists, and come only
// from them.
// A request is the draft's full name, which begins with its author. So nobody gets the draft of somebody else who uses
// this browser. form.js sends the request and takes the draft.
addEventListener("message", async ({ data, origin, source }) => {
  if (!ownServers.includes(origin) || typeof data !== "string") return;
  const form = all(".post-form").find((one) => place(one) === data);
  // Stop sending the post here, because the other server's page sends it. Servers remember its key only for an hour.
  tabMemory.set("sending", null);
  if (form) form.ariaBusy = null;
  source.postMessage(form && isBegun(form) ? written(form) : [...keptTexts(data), ...await keptPictures(data)], origin);
});

const pack = (value) => encodeURIComponent(JSON.stringify(value));
// Lets a link to another server carry the reader's place and unanswered actions. arrival.js takes them.
const equip = (link, more) => {
  const now = position();
  if (link.pathname === location.pathname) link.search = location.search;
  link.hash = `moved=${pack({ readerPath, scrollY, position: now?.page && now, actions: [...underWay], ...more })}`;
  link.referrerPolicy = "origin";
  underWay.clear();
  return link;
};

document.addEventListener("click", ({ target }) => {
  const link = target.closest("a");
  if (link?.matches(".onward a")) equip(link);
  // A page that still has its opener could lead it to another address. Only our own pages may do that.
  if (link && !link.target && link.origin !== location.origin) window.opener = null;
});

let lastInput = 0;
// Whether a form has text that no draft keeps.
let isEditing = false;
document.addEventListener("input", ({ target: { form, type } }) => {
  lastInput = Date.now();
  isEditing ||= type === "textarea" && (!form?.matches(".post-form") || hasNoDraft(form));
});

// Only the worker may ask other origins.
const firstAlive = async (links) => {
  const { port1, port2 } = new MessageChannel();
  (await navigator.serviceWorker?.getRegistration())?.active?.postMessage(links.map(({ origin }) => origin), [port2]);
  return links[await Promise.race([pause(3000), new Promise((done) => { port1.onmessage = ({ data }) => done(data); })])];
};

const storedDrafts = (prefix) => [memory, tabMemory].flatMap((storage, isOfTab) =>
  storage.names().filter((name) => name.startsWith(prefix)).map((name) => [name, storage.get(name), isOfTab]));

// Servers on one machine share cookies, so the reader is signed in at all of them, and a cookie can carry the drafts.
// The page moves there by itself, unless something would stay behind.
let isMoving = false;
document.addEventListener("gone", async () => {
  const links = all(".servers a").filter(({ hostname }) => hostname === location.hostname);
  // The page that stands in for all others does not know whose drafts these are.
  const isStandIn = document.getElementById("offline") && !storedDrafts("draft ")[0];
  if (!isDirect || !links[0] || !isStandIn && !document.querySelector(".timeline")) return;
  const hasFiles = (await Promise.all(storedDrafts(drafts).map(([name]) => keptPictures(name)))).flat()[0];
  const link = await firstAlive(links);
  const texts = pack(storedDrafts(drafts));
  const isAttaching = all(".post-form :is([type=file], [name^=media])").some(({ value }) => value);
  if (!link || isMoving || isEditing || hasFiles || isAttaching || texts.length > 3900 || Date.now() < lastInput + 2000) return;
  isMoving = true;
  const cookie = `starling-drafts-${Math.random()}`;
  document.cookie = `${cookie}=${texts};path=/;max-age=60;samesite=strict${link.protocol === "https:" ? ";secure" : ""}`;
  const state = { cookie, sending: tabMemory.get("sending"), sendingTo: tabMemory.get("sending to") };
  tabMemory.set("sending", null);
  document.dispatchEvent(new Event("moving"));
  equip(make("a", { href: isStandIn ? link.origin + location.pathname : link.href }), state).click();
});
