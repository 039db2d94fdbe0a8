import { memory, tabMemory } from "./texts.js";

// Keeps drafts in this browser until they are posted. Drafts for followers, mentioned people or a group stay only as
// long as the tab is open.
const account = document.querySelector(".you ul a");
export const drafts = `draft ${account ? account.pathname : ""} `;
// A draft belongs to the destination with which its form began: a parent post, a quoted post, recipients or a topic.
// The address may also choose the readers. A draft never fills the form of another destination.
const named = (field) => field?.defaultValue ? `${field.name}-${encodeURIComponent(field.defaultValue)}` : "";
const [askedReaders = ""] = location.search.match(/visibility=[\w-]+/) || [];
export const place = ({ elements: { answers, quote, to, topic, whole } }) =>
  drafts + askedReaders + (whole ? location.pathname : answers?.value || named(quote) + named(to) + named(topic) || (to ? "to" : ""));
const isClosed = ({ elements: { visibility, topic } }) => /private|direct|group/.test(visibility?.value) || topic?.type === "hidden";
// A text that another app has shared neither replaces the existing draft nor is replaced by it.
const isShared = /[?&](text|title|url)=[^&]/.test(location.search);
// An edit has no draft. Only its form has the field `whole`.
export const hasNoDraft = (form) => isShared || form.elements.whole;

// The filled fields of a form. They include the form's key, so a post that was sent before the browser crashed is not
// posted twice.
const filled = (data) => [...data].filter(([name, value]) => (value.size ?? value) && !/token|back|answers|media|readers/.test(name));
export const written = (form) => filled(new FormData(form));
// A summary by which a reloaded page checks that it has the whole draft that was being sent.
export const gist = (form) => place(form) + written(form).length;
export const isPicture = ([name]) => /picture|description/.test(name);

const keepTexts = (form, texts) => {
  if (hasNoDraft(form)) return;
  memory.set(place(form), isClosed(form) ? null : texts);
  tabMemory.set(place(form), isClosed(form) ? texts : null);
};
// The names with which a reply begins are no draft yet.
export const isBegun = (form) => !/^(@\S+ )*\s*$/.test(form.elements.message.value) || written(form).some(([name, value]) => value.size || name.startsWith("part"));
export const keep = (form) => keepTexts(form, isBegun(form) && JSON.stringify(written(form).filter((field) => !isPicture(field))));

// Pictures are too large for web storage, so they go into the Cache API, which only pages with TLS have.
const album = async (name, act) => {
  try {
    return await act(await caches.open("drafts"), `/${name}`);
  } catch {
    return [];
  }
};
// Stores the draft's pictures, or deletes them if `isGone` says that they are posted.
export const keepPictures = (form, isGone) => hasNoDraft(form) || album(place(form), (cache, url) => {
  if (isGone || isClosed(form) || !written(form).some(([, value]) => value.size)) return cache.delete(url);
  const data = new FormData(form);
  // Do not store the form's token, which must not outlive the page.
  data.delete("token");
  return cache.put(url, new Response(data));
});

// Deletes the draft. Wait for the result before leaving the page, or the pictures would come back in the next form.
export const forget = (form) => {
  keepTexts(form, null);
  return keepPictures(form, true);
};

export const keptTexts = (name) => JSON.parse(tabMemory.get(name) || memory.get(name) || "[]");
export const keptPictures = (name) => album(name, async (cache, url) => filled(await (await cache.match(url)).formData()).filter(isPicture));

// Signing out deletes the user's drafts, because others may use the same browser.
document.addEventListener("submit", ({ target }) => {
  if (target.getAttribute("action") !== "/logout") return;
  for (const storage of [memory, tabMemory]) {
    for (const name of storage.names()) if (name.startsWith(drafts)) storage.set(name, null);
  }
  album("", () => caches.delete("drafts"));
  // The server ends the push subscription. Notifications that are already shown go, too.
  navigator.serviceWorker?.controller?.postMessage("signed out");
});
