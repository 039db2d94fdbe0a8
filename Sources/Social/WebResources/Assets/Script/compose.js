import { make } from "./texts.js";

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
  if (reply && reply.pathname === location.pathname && ["", location.search].includes(reply.search) && write()) event.preventDefault();
});

// A form that a script adds to the page does not load its own script. So load it when somebody begins to write.
document.addEventListener("focusin", ({ target }) => {
  const tag = target.closest(".post-form")?.querySelector("script");
  if (tag && document.readyState === "complete" && !window.starling.hasComposer) document.head.append(make("script", { src: tag.src }));
});
