import { all, learnTexts, make, memory, say, tabMemory } from "./texts.js";
import { forget, gist, hasNoDraft, isPicture, keep, keepPictures, keptPictures, keptTexts, place } from "./drafts.js";
import { write } from "./compose.js";
import { carried, ownServers } from "./arrival.js";
import { showLimit } from "./counter.js";
import { prepareAttachments, provideSlot, restoreFile, storeDraft, whenAdded } from "./attachments.js";
import { openFilled, prepareTools } from "./tools.js";
import { prepareEmoji, textBoxes } from "./names.js";
import { prepareReaders } from "./readers.js";

const grow = (box) => {
  if (CSS.supports("field-sizing", "content")) return;
  box.style.height = "auto";
  box.style.height = `${box.scrollHeight + 2}px`;
};

const fill = async (form, fields) => {
  for (const [name, value] of fields) {
    provideSlot(form, name);
    const field = form.elements[name];
    // Hidden fields belong to the destination, such as the people of a conversation.
    if (!field || value.size || field.type === "hidden" && name !== "key") continue;
    if (field.type === "checkbox") field.checked = true;
    else field.value = value;
    // The form may no longer offer the draft's readers. Its last option is the narrowest.
    if (name === "visibility" && !field.value) field.selectedIndex = field.length - 1;
  }
  if (fields[0]) {
    form.classList.add("open");
    openFilled(form);
  }
  for (const box of textBoxes(form).toReversed()) {
    showLimit(box);
    grow(box);
  }
  form.dispatchEvent(new Event("input"));
  for (const [name, value] of fields) if (value.size && form.elements[name]) restoreFile(form.elements[name], value);
  await whenAdded();
  if (fields.some(([, value]) => value.size)) storeDraft(form);
};

const watchFields = (form) => {
  for (const kind of ["input", "focusin"]) {
    form.addEventListener(kind, ({ target }) => {
      // The form stays open. Otherwise a button could move just as the user presses it.
      if (target !== form) form.classList.add("open");
      showLimit(textBoxes(form).includes(target) ? target : form.elements.message);
      // Browsers do not know that the dock covers a field.
      const isCovered = target.getBoundingClientRect().bottom > form.querySelector(".dock").getBoundingClientRect().top;
      if (isCovered && target.matches(":is(.writing, .rest) :focus-visible")) target.scrollIntoView({ block: "nearest" });
      if (target.type === "textarea") grow(target);
    });
  }
  form.addEventListener("input", () => keep(form));
  form.addEventListener("change", ({ target }) => {
    if (target === form || target.name === "visibility" || isPicture([target.name])) keepPictures(form);
  });
  form.addEventListener("keydown", (event) => {
    const { key, target, ctrlKey, metaKey, isComposing } = event;
    if (key !== "Enter" || isComposing) return;
    if (ctrlKey || metaKey) form.querySelector("[type=submit]").click();
    // Enter alone would send a post that is half written.
    if (!target.matches("input:not([name=user])")) return;
    event.preventDefault();
    if (target.type === "checkbox" && !ctrlKey && !metaKey) target.click();
  });
};

// A form with a draft has a button that deletes it.
const offerDiscarding = (form) => {
  const button = make("button", { type: "button", className: "link", hidden: true }, say("Discard"));
  form.querySelector(".chips").append(button);
  form.addEventListener("input", () => { button.hidden = !form.elements.message.value.trim(); });
  button.addEventListener("click", async () => {
    if (!confirm(say("Discard this draft?"))) return;
    form.reset();
    await forget(form);
    location.reload();
  });
};

const setUp = async (form) => {
  learnTexts(form.querySelector("[data-texts]"));
  const { message, user, whole } = form.elements;
  const media = form.querySelector("[name^=media]");
  prepareAttachments(form);
  prepareTools(form);
  prepareEmoji(form);
  prepareReaders(form);
  watchFields(form);
  if (!whole) offerDiscarding(form);
  if (form.contains(document.activeElement) || message.value !== message.defaultValue) form.classList.add("open");
  if (message.value === message.defaultValue) message.selectionStart = message.value.length;
  // On a site without accounts, fill in the name that was last used in this browser.
  if (user) {
    user.value ||= memory.get("user") || "";
    form.addEventListener("submit", () => memory.set("user", user.value));
  }
  // The form of a reply may begin with the names of its recipients, and still counts as new.
  const isNew = /^(@\S+ )*$/.test(message.value) && !media && !hasNoDraft(form);
  fill(form, isNew ? keptTexts(place(form)) : []);
  if (!isNew) return;
  await fill(form, await keptPictures(place(form)));
  // The page was reloaded before it could send the post. Send it now if the draft is complete.
  if (tabMemory.get("sending") !== gist(form)) return;
  const { readers } = form.elements;
  if (readers) readers.value = tabMemory.get("sending to") || readers.value;
  form.requestSubmit();
};

// Sets a form up, once. The promise is fulfilled when the form has its whole draft.
const prepared = new WeakMap();
export const prepare = (form) => prepared.get(form) || prepared.set(form, setUp(form)).get(form);
const prepareAll = () => all(".post-form").forEach(prepare);
prepareAll();
new MutationObserver(prepareAll).observe(document.body, { childList: true, subtree: true });

// A page that another server of the cluster has opened asks that one for the draft: see elsewhere.js.
const { opener } = window;
if (opener) {
  const form = document.querySelector(".post-form");
  // Ask only once. Otherwise, the draft would come back after it was posted here.
  window.opener = null;
  for (const server of ownServers) opener.postMessage(place(form), server);
  addEventListener("message", async ({ data, origin, source }) => {
    if (source !== opener || !ownServers.includes(origin) || !data[0]) return;
    const { message, whole } = form.elements;
    const own = message.value;
    await fill(form, data);
    // A draft that was written at this server before stays below the new text.
    if (!whole && !message.value.startsWith(own)) fill(form, [["message", `${message.value}\n\n${own}`]]);
    if (!carried.scrollY) write();
  });
}
