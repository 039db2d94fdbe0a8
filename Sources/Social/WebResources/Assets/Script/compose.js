import { all, memory, say, tabMemory } from "./texts.js";
import { gist, keep, keepPictures, keptPictures, keptTexts, place } from "./drafts.js";
import { preparePictures } from "./pictures.js";

// Counts characters as the server does: a URL counts as 23 at most, and `@name@host` as `@name`.
const foreign = /(^|[^\p{L}\p{N}/&])(@[\w.-]*\w)@[\p{L}\p{N}-]+(\.[\p{L}\p{N}-]+)+(:\d+)?/gu;
const link = /(^|[^a-z0-9/])(https?:\/\/[^\s<>"`\u201c-\u201f\u2026\u3001-\u3011\uff01-\uff0f\uff1a-\uff1f]+)/giu;
const sentenceBehind = /^([!-~]*[a-z0-9])[\p{sc=Han}\p{sc=Hira}\p{sc=Kana}\p{sc=Hang}\p{sc=Thai}\p{sc=Laoo}\p{sc=Khmr}\p{sc=Mymr}].*$/iu;
const counted = (text) => text.replace(foreign, "$1$2").replace(link, (_, before, found) => {
  let shown = found.replace(sentenceBehind, "$1");
  while (/[.,;:!?'*]$/.test(shown) || shown.endsWith(")") && shown.split(")").length > shown.split("(").length) shown = shown.slice(0, -1);
  return before + shown.slice(0, 23) + found.slice(shown.length);
});
const segmenter = window.Intl && Intl.Segmenter && new Intl.Segmenter(undefined, { granularity: "grapheme" });

const showLimit = (box) => {
  if (!segmenter) return;
  const line = document.getElementById("message-limit");
  const most = Number(box.dataset.limit);
  const left = most - Array.from(segmenter.segment(counted(box.value))).length;
  line.textContent = left < 0 ? say("{1} characters too many", -left) : say("{1} characters left", left);
  line.classList.toggle("over", left < 0);
  box.setCustomValidity(left < 0 ? line.textContent : "");
};

const grow = (box) => {
  if (CSS.supports("field-sizing", "content")) return;
  box.style.height = "auto";
  box.style.height = `${box.scrollHeight + 2}px`;
};

// Puts a picture into the page's form.
let takePicture = null;
export const fill = async (form, fields) => {
  for (const [name, value] of fields) {
    const field = form.elements[name];
    if (!field) continue;
    if (value.size) await takePicture(field, value);
    else if (field.type === "checkbox") field.checked = true;
    else field.value = value;
  }
  for (const part of all("details", form)) part.open ||= all("[maxlength], [type=file]", part).some((field) => field.value);
  form.elements.message.dispatchEvent(new Event("input", { bubbles: true }));
};

export const prepare = async (form) => {
  const box = form.elements.message;
  takePicture = preparePictures(form);
  box.addEventListener("input", () => {
    showLimit(box);
    grow(box);
    // The form stays open. Otherwise a button could move just as the user presses it.
    if (box.value) form.classList.add("open");
  });
  form.addEventListener("input", () => keep(form));
  form.addEventListener("change", () => keepPictures(form));
  form.addEventListener("focusin", () => form.classList.add("open"));
  form.addEventListener("keydown", (event) => {
    // Click the button instead of submitting the form, because it is disabled while pictures are made smaller.
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) form.querySelector("button[type=submit]").click();
  });
  // The form of a reply may begin with the names of its recipients, and still counts as new.
  const isNew = /^(@\w+ )*$/.test(box.value) && !form.elements.media;
  fill(form, isNew ? keptTexts(place(form)) : []);
  if (!isNew) return;
  await fill(form, await keptPictures(place(form)));
  // The page was reloaded before it could send the post. Send it now if the draft is complete.
  if (tabMemory.get("sending") === gist(form)) form.requestSubmit();
};
for (const form of all(".post-form")) prepare(form);

// On a site without accounts, fill in the name that was last used in this browser.
const user = document.getElementById("user");
if (user) {
  user.value ||= memory.get("user") || "";
  user.form.addEventListener("submit", () => memory.set("user", user.value));
}

// Focuses the text of the post form, and returns whether it did. With `isNew`, a form for a reply is left alone.
export const write = (isNew = false) => {
  const form = document.querySelector(".post-form");
  if (!form || isNew && form.elements.answers) return false;
  form.elements.message.focus();
  return true;
};
// Wait until the page has loaded, because the browser first scrolls to the form's beginning by itself.
if (location.hash === "#compose") addEventListener("load", () => write());
document.addEventListener("click", (event) => {
  const reply = event.target.closest('a[href$="#compose"]');
  if (reply && reply.pathname === location.pathname && write()) event.preventDefault();
});
