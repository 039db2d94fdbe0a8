import { make, say } from "./texts.js";
import { pause } from "./retries.js";
import { carried, ownServers, readerPath } from "./arrival.js";

// The buttons whose requests have no response yet, by their addresses. A button with a value sets a state, so it may be sent twice.
export const underWay = new Map();
const retried = new WeakSet();

export const showNotice = (text, kind = "unsaved") => {
  const close = make("label", { className: "dismiss" }, make("input", { type: "checkbox", className: "unseen", ariaLabel: say("Close") }));
  const line = make("div", { className: `notice news ${kind}` }, make("p", {}, text), close);
  document.querySelector(".told").replaceChildren(line);
  return line;
};
const tellUnsaved = () => showNotice(say("Your last action may not have been saved. Check it, and try again."));

const repeat = (address, value) => {
  const button = value && document.getElementById(address);
  if (!button) return tellUnsaved();
  retried.add(button);
  // Another value shows that the first request has arrived.
  if (button.value === value) button.form.requestSubmit(button);
};

// Keeps an action that no server has answered, and sends it once more when one does.
export const postpone = (address, button) => {
  if (retried.delete(button) || !underWay.get(address)) {
    // If the page moves to another server now, that one repeats only the warning.
    underWay.set(address, null);
    document.addEventListener("answered", () => underWay.get(address) || underWay.delete(address), { once: true });
    return tellUnsaved();
  }
  // The action moves to another server with the reader.
  const line = showNotice(ownServers[0] ? say("Not saved yet.") : say("Not saved yet. Keep this page open until a server answers."));
  document.addEventListener("answered", () => {
    line.remove();
    const value = underWay.get(address);
    if (underWay.delete(address)) repeat(address, value);
  }, { once: true });
};

if (carried.actions) showNotice(say("Another server has taken over."), "");
carried.actions?.forEach(async ([address, value]) => {
  // The list may still be on its way to the reader's place.
  let looks = 25;
  do await pause(200); while (value && !document.getElementById(address) && looks--);
  repeat(address, carried.readerPath === readerPath && value);
});
