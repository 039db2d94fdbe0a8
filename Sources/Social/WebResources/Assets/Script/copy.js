// Buttons that copy a link.
import { all, make, say } from "./texts.js";

const copy = async (box, button) => {
  box.select();
  // Pages without TLS have no Clipboard API, and must use `execCommand`.
  try {
    await navigator.clipboard.writeText(box.value);
  } catch {
    document.execCommand("copy");
  }
  button.textContent = say("Copied");
  button.removeAttribute("aria-label");
};

for (const button of all("[data-copy]")) {
  button.hidden = false;
  button.addEventListener("click", () => copy(document.getElementById(button.dataset.copy), button));
}

// The button that copies a post's link is in the post's menu.
document.addEventListener("click", async (event) => {
  const button = event.target.closest('[formaction$="/link"]');
  if (!button) return;
  event.preventDefault();
  const box = make("input", { value: button.closest("article").querySelector(".when").href, readOnly: true });
  button.after(box);
  await copy(box, button);
  box.remove();
  button.focus();
});
