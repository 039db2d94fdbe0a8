import { memory, tabMemory } from "./texts.js";

// Drafts: what somebody writes stays in this browser until it is posted. There is one for each post that is answered or quoted, one for messages, and
// one for the rest. What not everybody may read stays only as long as the tab is open.
const account = document.querySelector(".you ul a");
const drafts = `draft ${account ? account.pathname : ""} `;
export const place = ({ elements: { answers, quote, to } }) => drafts + (answers?.value || (quote ? `quote-${quote.value}` : to ? "to" : ""));
const isClosed = (form) => /private|direct/.test(form.elements.visibility?.value);
// What another program handed over leaves the draft alone that was there before.
const isShared = /[?&](text|title|url)=[^&]/.test(location.search);

// What is in a form, by the names of its fields. With the key, what was sent before a browser broke down is not posted twice.
const filled = (data) => [...data].filter(([name, value]) => (value.size ?? value) && !/token|back|answers|media/.test(name));
export const written = (form) => filled(new FormData(form));
// A page that was loaded anew knows by this whether it has all that was being sent.
export const gist = (form) => place(form) + written(form).length;
export const isPicture = ([name]) => /picture|description/.test(name);

const keepTexts = (form, texts) => {
  if (isShared) return;
  memory.set(place(form), isClosed(form) ? null : texts);
  tabMemory.set(place(form), isClosed(form) ? texts : null);
};
export const keep = (form) => {
  const fields = written(form);
  const isBegun = form.elements.message.value.trim() || fields.some(isPicture);
  keepTexts(form, isBegun && JSON.stringify(fields.filter((field) => !isPicture(field))));
};

// Pictures are too large for that. Only pages with TLS have a place for them.
const album = async (name, act) => {
  try {
    return await act(await caches.open("drafts"), `/${name}`);
  } catch {
    return [];
  }
};
// isGone: they are posted.
export const keepPictures = (form, isGone) => isShared || album(place(form), (cache, url) => {
  if (isGone || isClosed(form)) return cache.delete(url);
  const data = new FormData(form);
  // The form's secret ends with the page.
  data.delete("token");
  return cache.put(url, new Response(data));
});

// Wait for it before the page is left, or the pictures would come back in the next form.
export const forget = (form) => {
  keepTexts(form, null);
  return keepPictures(form, true);
};

export const keptTexts = (name) => JSON.parse(tabMemory.get(name) || memory.get(name) || "[]");
export const keptPictures = (name) => album(name, async (cache, url) => filled(await (await cache.match(url)).formData()).filter(isPicture));

// On a browser that others use, too, nothing is left of whoever signs out.
document.addEventListener("submit", ({ target }) => {
  if (target.getAttribute("action") !== "/logout") return;
  for (const storage of [memory, tabMemory]) {
    for (const name of storage.names()) if (name.startsWith(drafts)) storage.set(name, null);
  }
  album("", () => caches.delete("drafts"));
});
