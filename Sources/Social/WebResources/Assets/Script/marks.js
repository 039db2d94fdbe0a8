import { all, make, parse, problem } from "./texts.js";
import { look } from "./lost.js";
import { askPage, goTo } from "./renew.js";

// Buttons on posts and people are done in place, and so are votes. Forms that the server answers otherwise are sent as if there were no script.
const plain = new WeakSet();
// Says what was done. Screen readers hear what changes in it.
const told = document.querySelector(".told");

// Hides all posts by somebody who was muted or blocked. Their reader goes on at the next one.
const leave = (post) => {
  const by = (one) => one.querySelector(".face").href;
  const posts = all("article.post");
  for (const one of posts) one.hidden ||= by(one) === by(post);
  goTo(posts.slice(posts.indexOf(post)).find((one) => !one.hidden) || told.firstChild);
};

document.addEventListener("submit", async (event) => {
  const { target: form, submitter: button } = event;
  const post = form.closest("article.post");
  // Who blocks the author of the page's own post has to leave the page, and so has who deletes it.
  if (!button || plain.has(form) || !button.matches('[name=set]:not(.main [formaction$="/block"]), .post .poll button, .post:not(.main) [formaction$="/delete"]')) return;
  event.preventDefault();
  for (const old of all(".sending", post || told)) old.remove();
  const body = new URLSearchParams(new FormData(form));
  if (button.name) body.set(button.name, button.value);
  const address = button.getAttribute("formaction") || form.getAttribute("action");
  // It is seen at once, as the answer may take its time.
  const isSet = button.ariaPressed;
  if (isSet) button.ariaPressed = String(isSet !== "true");
  let renewed = null;
  try {
    const reply = await askPage(address, { method: "POST", body });
    const page = parse(await reply.text());
    if (!reply.ok) {
      button.ariaPressed = isSet;
      (post || told).append(make("p", { className: "sending notice", role: "alert" }, problem(page)));
      return;
    }
    renewed = page.getElementById(post ? post.id : address);
    const said = page.querySelector(".told > *");
    if (said && said !== renewed) told.replaceChildren(said);
    // The button shows it, too.
    if (said && isSet) said.className = "unseen";
    // It is done, but the list has gone on without the post.
    if (post && !renewed && new URL(reply.url).pathname === location.pathname) {
      if (address.startsWith("/users/")) return leave(post);
      const own = await askPage(post.querySelector(".when").href);
      renewed = parse(await own.text()).getElementById(post.id);
    }
    // Somebody who is followed now is no longer among the people to follow. The button stays, so that it can be undone: their own page has it, too.
    const person = !post && !renewed && said && button.closest("li")?.querySelector("a");
    if (person) {
      const own = await askPage(person.href);
      renewed = parse(await own.text()).getElementById(address);
      renewed?.remove();
      renewed?.append(...button.querySelectorAll(".unseen"));
    }
  } catch {
    button.ariaPressed = isSet;
    look();
    return;
  }
  if (!renewed) {
    plain.add(form);
    form.requestSubmit(button);
    return;
  }
  // What was deleted leaves a line, which can bring it back.
  if (renewed.matches(".notice")) {
    post.replaceWith(renewed);
    return renewed.focus();
  }
  const parts = post
    ? [".marks", ".poll", ".counts"].map((part) => [post, renewed].map((one) => one.querySelector(part)))
    : [[button, renewed].map((one) => one.closest(".person") || one)];
  for (const [old, now] of parts) if (old && now) old.replaceWith(document.adoptNode(now));
  // Meanwhile somebody may have gone on, and write elsewhere: there each letter would be a key of ours.
  for (const place of [document.getElementById(address), post, told.firstChild]) {
    if (place && document.activeElement === document.body) place.focus({ preventScroll: true });
  }
});
