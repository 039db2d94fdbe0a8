import { all } from "./texts.js";

// A form that takes its time is sent once, however often somebody presses its button.
document.addEventListener("submit", (event) => {
  const { dataset } = event.target;
  if (event.defaultPrevented) return;
  if (dataset.sent) event.preventDefault();
  dataset.sent = "yes";
  // What it asks for may come as a file, and the page stays.
  setTimeout(() => delete dataset.sent, 15000);
});
addEventListener("pageshow", () => all("form[data-sent]").forEach(({ dataset }) => delete dataset.sent));
