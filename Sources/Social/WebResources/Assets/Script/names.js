import { all, make, say } from "./texts.js";
import { pause } from "./retries.js";

// Suggests names of people and topics below the text while the user types one.
const begun = /(?:^|[^\p{L}\p{N}_/&@#])([@#][\p{L}\p{N}_]+)$/u;
const names = make("ul", { className: "names", id: "names", role: "listbox", ariaLabel: say("Suggestions") });
// The recipients of a message may be typed without `@`.
const begunName = /(@?[\p{L}\p{N}_]+)$/u;
let writing = null;
let begin = "";

const hide = () => {
  names.remove();
  if (writing) writing.removeAttribute("aria-activedescendant");
};
const mark = (place) => {
  const options = all("li", names);
  const chosen = options[(place + options.length) % options.length];
  for (const option of options) option.ariaSelected = String(option === chosen);
  writing.setAttribute("aria-activedescendant", chosen.id);
};
const take = (option) => {
  const end = writing.selectionStart;
  writing.setRangeText(`${option.dataset.name} `, end - begin.length, end, "end");
  writing.dispatchEvent(new Event("input", { bubbles: true }));
};

document.addEventListener("input", async ({ target }) => {
  const isName = target.name === "to";
  if (!isName && target.name !== "message") return;
  const found = target.value.slice(0, target.selectionStart).match(isName ? begunName : begun);
  const text = found ? found[1] : "";
  writing = target;
  begin = text;
  if (!text) return hide();
  await pause(150);
  // The user has typed more in the meantime.
  if (begin !== text) return;
  const name = isName ? text.replace(/^@?/, "@") : text;
  const reply = await fetch(`/names?begin=${encodeURIComponent(name)}`).catch(() => null);
  const people = reply && reply.ok ? await reply.json() : [];
  if (begin !== text || document.activeElement !== target) return;
  hide();
  // A user who has typed a complete name needs no suggestions.
  if (people.length === 0 || people.some((one) => one.name.toLowerCase() === name.toLowerCase())) return;
  names.replaceChildren(...people.map(({ name, text: shown, face }, place) => {
    const option = make("li", { id: `name-${place}`, role: "option" });
    if (face) option.append(make("img", { className: "avatar", src: face, alt: "", width: 28, height: 28 }));
    option.append(make("bdi", {}, shown || name), shown ? make("bdi", { className: "quiet" }, name) : "");
    option.dataset.name = name;
    return option;
  }));
  target.setAttribute("aria-controls", names.id);
  target.parentNode.after(names);
  mark(0);
});

// The text keeps the focus.
names.addEventListener("pointerdown", (event) => event.preventDefault());
names.addEventListener("click", ({ target }) => take(target.closest("li")));
document.addEventListener("focusout", hide);
document.addEventListener("keydown", (event) => {
  if (!names.isConnected || event.isComposing || event.ctrlKey || event.metaKey || event.shiftKey) return;
  const options = all("li", names);
  const place = options.findIndex((option) => option.ariaSelected === "true");
  if (event.key === "ArrowDown") mark(place + 1);
  else if (event.key === "ArrowUp") mark(place - 1);
  else if (event.key === "Enter" || event.key === "Tab") take(options[place]);
  else if (event.key === "Escape") hide();
  else return;
  event.preventDefault();
}, true);
