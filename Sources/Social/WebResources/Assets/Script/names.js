import { all, make, say } from "./texts.js";
import { pause } from "./retries.js";

// Suggests people, topics and emoji below the text while the user types one. The colon of a time, an address or a
// smiley begins no emoji.
const begun = /(?:^|[^\p{L}\p{N}_/&@#])(?:@\w[\w.@-]*[/&](?=@))*(@[\w.-]+@[\w.-]*|[@#][\p{L}\p{N}_]+)$|(?:^|\s)(:[\w+]{2,})$/u;
export const textBoxes = (form) => all("[name=message], [name^=part]", form);
const names = make("ul", { id: "names", role: "listbox", tabIndex: 0 });
// The recipients of a message may be typed without `@`.
const begunName = /(@?[\p{L}\p{N}_]+)$/u;
let writing = null;
let begin = "";

const hide = () => {
  names.remove();
  for (const name of ["aria-activedescendant", "aria-controls"]) writing?.removeAttribute(name);
};
const mark = (place) => {
  const options = all("li", names);
  const chosen = options[(place + options.length) % options.length];
  for (const option of options) option.ariaSelected = String(option === chosen);
  writing.setAttribute("aria-activedescendant", chosen.id);
  chosen.scrollIntoView({ block: "nearest" });
};
const take = (option) => {
  const end = writing.selectionStart;
  const start = end - begin.length;
  // A custom emoji counts only apart from other words.
  const gap = !begin && /\S$/.test(writing.value.slice(0, start)) ? " " : "";
  writing.setRangeText(`${gap}${option.dataset.text} `, start, end, "end");
  writing.dispatchEvent(new Event("input", { bubbles: true }));
};

const optionFor = ({ name, text, face, picture, emoji }, number) => {
  const option = make("li", { id: `name-${number}`, role: "option", title: name });
  if (face || picture) option.append(make("img", { loading: "lazy", className: face ? "avatar" : "", src: face || picture, alt: "", width: 28, height: 28 }));
  option.append(emoji ? make("span", {}, emoji) : "", make("bdi", {}, text || name), text ? make("bdi", { className: "quiet" }, name) : "");
  option.dataset.text = emoji || name;
  return option;
};

// A colon alone asks for the grid of emoji.
const suggest = async (name) => {
  const [box, text] = [writing, begin];
  const found = await fetch(`/names?begin=${encodeURIComponent(name)}`).then((reply) => reply.ok ? reply.json() : []).catch(() => []);
  if (begin !== text || document.activeElement !== box) return;
  hide();
  // A user who has typed a complete name needs no suggestions.
  if (found.length === 0 || found.some((one) => one.name.toLowerCase() === name.toLowerCase())) return;
  Object.assign(names, { className: name === ":" ? "names picker" : "names", ariaLabel: say("Suggestions") });
  names.replaceChildren(...found.map(optionFor));
  box.setAttribute("aria-controls", names.id);
  box.parentNode.after(names);
  names.scrollIntoView({ block: "nearest" });
  mark(0);
};

document.addEventListener("input", async ({ target }) => {
  const isName = target.name === "to";
  if (!target.form || !isName && !textBoxes(target.form).includes(target)) return;
  const found = target.value.slice(0, target.selectionStart).match(isName ? begunName : begun);
  const text = found ? found[1] || found[2] : "";
  writing = target;
  begin = text;
  if (!text) return hide();
  await pause(150);
  // The user may have typed more in the meantime.
  if (begin === text) suggest(isName ? text.replace(/^@?/, "@") : text);
});

export const prepareEmoji = (form) => {
  const button = form.querySelector("[data-emoji]");
  if (!button) return;
  let last = form.elements.message;
  for (const box of textBoxes(form)) box.addEventListener("focus", () => { last = box; });
  button.hidden = false;
  button.addEventListener("click", () => {
    if (names.isConnected && !begin) return hide();
    writing = last.offsetParent ? last : form.elements.message;
    begin = "";
    writing.focus();
    suggest(":");
  });
};

// The text keeps the focus. Otherwise, the list would close and move a button just as the user presses it.
document.addEventListener("mousedown", (event) => {
  if (names.isConnected && event.target.closest(".names, .tools")) event.preventDefault();
  else hide();
});
names.addEventListener("click", ({ target }) => target === names || take(target.closest("li")));
document.addEventListener("focusout", hide);
document.addEventListener("keydown", (event) => {
  if (!names.isConnected || event.isComposing || event.ctrlKey || event.metaKey || event.shiftKey) return;
  const options = all("li", names);
  const place = options.findIndex((option) => option.ariaSelected === "true");
  const columns = options.filter(({ offsetTop }) => offsetTop === options[0].offsetTop).length;
  const forward = document.dir === "rtl" ? -1 : 1;
  const step = { ArrowDown: columns, ArrowUp: -columns, ArrowRight: forward, ArrowLeft: -forward }[event.key];
  // Beside a list, these keys move the cursor away from the word.
  if (begin && /Left|Right|Home|End/.test(event.key)) return hide();
  if (step) mark(place + step);
  else if (event.key === "Enter" || event.key === "Tab") take(options[place]);
  else if (event.key === "Escape") hide();
  else return;
  event.preventDefault();
}, true);
