import { all } from "./texts.js";

// Back goes to the previous page if that belongs to this site.
document.querySelector(".back")?.addEventListener("click", (event) => {
  if (history.length < 2 || !document.referrer.startsWith(`${location.origin}/`)) return;
  event.preventDefault();
  history.back();
});

// A short message goes by itself, unless it has something to press or to copy. Screen readers still find it.
const fadeMessages = () => {
  for (const message of all(".told > .news:not(.unsaved, :has(form, .search, a))")) setTimeout(() => { message.className = "unseen"; }, 5000 + 60 * message.textContent.length);
};
for (const messages of all(".told")) new MutationObserver(fadeMessages).observe(messages, { childList: true });
fadeMessages();

// Only people who move by keyboard need a ring around the post that has the focus.
document.addEventListener("pointerdown", () => document.body.classList.add("pointing"));
document.addEventListener("keydown", ({ key, target }) => {
  if (key === "Tab" || !target.matches("input, textarea")) document.body.classList.remove("pointing");
});

// Leaving a page of settings with unsaved changes asks first.
const unsaved = new Set();
document.addEventListener("input", ({ target }) => {
  if (target.form?.matches('.account .compose[method=post]:not([action="/language"])') && target.type !== "password") unsaved.add(target.form);
});
document.addEventListener("submit", () => unsaved.clear());
addEventListener("beforeunload", (event) => unsaved.size && event.preventDefault());
