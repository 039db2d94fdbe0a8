import { all, tabMemory } from "./texts.js";
import { keptPictures, keptTexts, place, written } from "./drafts.js";

// Links to the cluster's other servers open a page beside this one: see layout.mustache. To the browser, that is
// another site, so it asks this one for the draft. In an address, the text would end up in histories and logs. Any site
// can open our pages and send messages to them. Drafts go only to the servers that the page itself lists, and come only
// from them.
export const ownServers = all(".servers a").map(({ origin }) => origin);
// A request is the draft's full name, which begins with its author. So nobody gets the draft of somebody else who uses
// this browser. form.js sends the request and takes the draft.
addEventListener("message", async ({ data, origin, source }) => {
  if (!ownServers.includes(origin) || typeof data !== "string") return;
  const form = all(".post-form").find((one) => place(one) === data);
  // Stop sending the post here, because the other server's page sends it. Servers remember its key only for an hour.
  tabMemory.set("sending", null);
  if (form) form.ariaBusy = null;
  source.postMessage(form ? written(form) : [...keptTexts(data), ...await keptPictures(data)], origin);
});

// A page that still has its opener could lead it to another address. Only our own pages may do that.
document.addEventListener("click", ({ target }) => {
  const link = target.closest("a");
  if (link && !link.target && link.origin !== location.origin) window.opener = null;
});
