import { all } from "./texts.js";

// A slow form is sent once, however often the user presses its button.
document.addEventListener("submit", (event) => {
  const { dataset } = event.target;
  if (event.defaultPrevented) return;
  if (dataset.sent) event.preventDefault();
  dataset.sent = "yes";
  // The response may be a download, which leaves the page in place.
  setTimeout(() => delete dataset.sent, 15000);
});
addEventListener("pageshow", () => all("form[data-sent]").forEach(({ dataset }) => delete dataset.sent));
