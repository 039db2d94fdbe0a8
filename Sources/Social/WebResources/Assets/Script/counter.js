import { make, say } from "./texts.js";

// Counts characters as the server does: a URL counts as 23 at most, and `@name@host` as `@name`.
const mentions = /(^|[^\p{L}\p{N}/&])(@\w(?:[\p{L}\p{N}_.:@-]|[/&](?=@))*)/gu;
const foreign = /(\w)@[\p{L}\p{N}-]+(\.[\p{L}\p{N}-]+)+(:\d+)?/gu;
const link = /(^|[^a-z0-9/])((?:(?:https?|gemini|gopher|ip[fn]s):\/\/|magnet:\?|xmpp:)[^\s<>"`\u201c-\u201f\u2026\u3001-\u3011\uff01-\uff0f\uff1a-\uff1f]+)/giu;
const sentenceBehind = /^([!-~]*[a-z0-9])[\p{sc=Han}\p{sc=Hira}\p{sc=Kana}\p{sc=Hang}\p{sc=Thai}\p{sc=Laoo}\p{sc=Khmr}\p{sc=Mymr}].*$/iu;
const counted = (text) => text.replace(mentions, (_, before, found) => before + found.replace(foreign, "$1")).replace(link, (_, before, found) => {
  let shown = found.replace(sentenceBehind, "$1");
  while (/[.,;:!?'*]$/.test(shown) || shown.endsWith(")") && shown.split(")").length > shown.split("(").length) shown = shown.slice(0, -1);
  return before + shown.slice(0, 23) + found.slice(shown.length);
});
const segmenter = window.Intl && Intl.Segmenter && new Intl.Segmenter(undefined, { granularity: "grapheme" });

// Shows how many characters are left in one of the form's texts.
export const showLimit = (box) => {
  if (!segmenter) return;
  const { form } = box;
  const left = Number(form.elements.message.dataset.limit) - Array.from(segmenter.segment(counted(box.value))).length;
  const words = left < 0 ? say("{1} characters too many", -left) : say("{1} characters left", left);
  const line = form.querySelector(".limit");
  line.classList.toggle("over", left < 0);
  line.replaceChildren(make("span", { ariaHidden: "true", title: words, dir: "ltr" }, left), make("span", { className: "unseen" }, words));
  box.setCustomValidity(left < 0 ? words : "");
  // Screen readers announce only the excess, and not each character before it.
  form.querySelector("[data-excess]").textContent = left < 0 ? words : "";
};
