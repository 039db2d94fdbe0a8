import { all } from "./texts.js";

// A menu closes when another opens, by Escape, and when somebody goes on elsewhere.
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

// A language is taken as soon as it is chosen. Whoever goes through them by keys presses the button.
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

// What went wrong is read first, or what was done, unless the address leads to what it was done to.
const outcome = document.querySelector("#problems, .told > *");
if (outcome && !document.querySelector(":target")) outcome.focus();
