import { all, tabMemory } from "./texts.js";
import { keptPictures, keptTexts, place, written } from "./drafts.js";
import { fill, write } from "./compose.js";

// Links to the cluster's other servers open a page beside this one: see layout.mustache. To the browser, that is
// another site, so it asks this one for the draft. In an address, the text would end up in histories and logs. Any site
// can open our pages and send messages to them. Drafts go only to the servers that the page itself lists, and come only
// from them.
const ownServers = all(".servers a").map(({ origin }) => origin);
const { opener } = window;
const empty = document.querySelector(".post-form");
if (opener && empty) {
  // Ask only once. Otherwise, the draft would come back after it was posted here.
  window.opener = null;
  for (const server of ownServers) opener.postMessage(place(empty), server);
}
addEventListener("message", async ({ data, origin, source }) => {
  if (!ownServers.includes(origin)) return;
  const form = document.querySelector(".post-form");
  if (source === opener) {
    if (!data[0]) return;
    const { message } = form.elements;
    const own = message.value;
    await fill(form, data);
    // A draft that was written at this server before stays below the new text.
    if (!message.value.startsWith(own)) fill(form, [["message", `${message.value}\n\n${own}`]]);
    write();
  } else {
    // Stop sending the post here, because the other server's page sends it. Servers remember its key only for an hour.
    tabMemory.set("sending", null);
    if (form) form.ariaBusy = null;
    // `data` is the draft's full name, which begins with its author. So nobody gets the draft of somebody else who uses this browser.
    source.postMessage(form && place(form) === data ? written(form) : [...keptTexts(data), ...await keptPictures(data)], origin);
  }
});

// A page that still has its opener could lead it to another address. Only our own pages may do that.
document.addEventListener("click", ({ target }) => {
  const link = target.closest("a");
  if (link && !link.target && link.origin !== location.origin) window.opener = null;
});
