import { all } from "./texts.js";

// A menu closes when another one opens, on Escape, and when the user clicks or focuses something outside it.
const closeMenus = (but) => {
  for (const menu of all("details.menu[open]")) if (menu !== but) menu.open = false;
};
for (const kind of ["click", "focusin"]) {
  document.addEventListener(kind, (event) => closeMenus(event.target.closest("details.menu")));
}
document.addEventListener("keydown", (event) => {
  if (event.key !== "Escape") return;
  const menu = document.activeElement.closest("details.menu[open]");
  closeMenus();
  if (menu) menu.querySelector("summary").focus();
});

// A menu opens upwards if it only fits there. If it fits on neither side, the page scrolls.
document.addEventListener("toggle", ({ target: menu }) => {
  if (!menu.matches(".menu[open]")) return;
  const list = menu.querySelector("ul");
  const { top, bottom } = menu.getBoundingClientRect();
  menu.classList.toggle("upwards", bottom + list.offsetHeight > innerHeight && top > list.offsetHeight);
  list.scrollIntoView({ block: "nearest" });
}, true);

// A language applies as soon as it is chosen. Keyboard users get a button, so that they can step through the list.
for (const select of all('form[action="/language"] select')) {
  const button = select.form.querySelector("button");
  button.hidden = true;
  select.addEventListener("keydown", (event) => {
    if (event.key !== "Tab") button.hidden = false;
  });
  select.addEventListener("change", () => {
    if (button.hidden) select.form.requestSubmit();
  });
}

// Focus the error or the confirmation, so that it is read first, unless the address points at an element.
const outcome = document.querySelector("#problems, .told > *");
if (outcome && !document.querySelector(":target")) outcome.focus();
