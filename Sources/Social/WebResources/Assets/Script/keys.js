import { all, make, memory, say } from "./texts.js";
import { write } from "./compose.js";
import { goTo } from "./renew.js";
import { edge, extend } from "./paging.js";

// The focused post, unless the reader has scrolled away from it, or else the post that the page is about.
const current = () => {
  const post = document.activeElement.closest("article.post");
  const box = post?.getBoundingClientRect();
  return box?.bottom > 0 && box.top < innerHeight ? post : document.querySelector("article.post.main");
};
const step = (way) => {
  // Skip muted posts, and those in a folded part of a thread.
  const posts = all("article.post").filter((post) => !post.hidden && !post.parentElement.closest("details:not([open])"));
  const place = posts.indexOf(current());
  const more = place >= 0 && !posts[place + way] && document.querySelector(`.timeline:has(> [data-page]) > .pager [rel=${way > 0 ? "next" : "prev"}]`);
  if (more) return extend(more).then(() => current() === posts[place] && step(way), () => more.focus());
  const inView = Math.max(0, posts.findIndex((post) => post.getBoundingClientRect().bottom > edge));
  goTo(posts[place < 0 ? inView : Math.min(posts.length - 1, Math.max(0, place + way))]);
};
const press = (selector) => {
  const button = current() && current().querySelector(selector);
  if (button) button.click();
};
const reveal = () => {
  const covers = current() ? all(".warned", current()) : [];
  const isCovered = covers.some((cover) => !cover.open);
  for (const cover of covers) cover.open = isCovered;
};
const startSearch = () => {
  const field = document.querySelector('[action="/search"] #q');
  if (field?.offsetWidth) field.focus();
  else location.assign("/search#q");
};

const keys = {
  j: [say("Next post"), () => step(1)],
  k: [say("Previous post"), () => step(-1)],
  o: [say("Open the conversation"), () => press(".when")],
  Enter: [say("Open the conversation"), () => press(".when")],
  x: [say("Show or hide the content behind a warning"), reveal],
  ".": [say("Newest posts"), () => document.querySelector(".fresh a:not([hidden])")?.click()],
  "/": [say("Search"), startSearch],
  n: [say("New post"), () => write(true) || location.assign(document.querySelector(".bar [href*=compose]") || "/compose")],
  "Ctrl+Enter": [say("Post")],
  r: [say("Reply"), () => press('a[href$="#compose"]')],
  l: [say("Like"), () => press('[formaction$="/favourite"]')],
  b: [say("Boost"), () => press('[formaction$="/boost"]')],
  "g h": [say("Home"), () => location.assign("/home")],
  "g n": [say("Notifications"), () => location.assign("/notifications")],
  "g m": [say("Messages"), () => location.assign("/messages")],
  "?": [say("Keyboard shortcuts"), () => explain()],
};

const explain = () => {
  const list = make("dl", {}, ...Object.entries(keys).map(([name, [what]]) =>
    make("div", {}, make("dt", {}, make("kbd", {}, name)), make("dd", {}, what))));
  const areOn = make("input", { type: "checkbox", checked: !memory.get("no keys") });
  areOn.addEventListener("change", () => memory.set("no keys", areOn.checked ? null : "yes"));
  const close = make("button", { className: "button small", autofocus: true }, say("Close"));
  const form = make("form", { method: "dialog" }, make("label", {}, areOn, " ", say("Use these keys")), close);
  const heading = say("Keyboard shortcuts");
  const dialog = make("dialog", { className: "shortcuts", ariaLabel: heading }, make("h2", {}, heading), list, form);
  dialog.addEventListener("close", () => dialog.remove());
  document.body.append(dialog);
  dialog.showModal();
};

let before = "";
document.addEventListener("keydown", (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || memory.get("no keys")) return;
  if (event.target.closest("input, textarea, select, dialog, [contenteditable]")) return;
  // Links and buttons need this key themselves.
  if (event.key === "Enter" && !event.target.matches("article.post")) return;
  const [, act] = keys[before + event.key] || [];
  before = event.key === "g" ? "g " : "";
  if (!act) return;
  event.preventDefault();
  act();
});

// Offer the list of shortcuts only on devices that probably have a keyboard.
if (matchMedia("(hover: hover)").matches) {
  const button = make("button", { type: "button", className: "link" }, say("Keyboard shortcuts"));
  button.addEventListener("click", explain);
  document.querySelector("footer.site p").append(" · ", button);
}
