import { all, make, parse, problem } from "./texts.js";
import { tellTimes } from "./times.js";
import { postpone, underWay } from "./actions.js";
import { look } from "./lost.js";
import { askPage, fits, goTo, postsOf, renewDates } from "./renew.js";
import { showList, tellExtended } from "./paging.js";

// Buttons on posts and people, and votes, update the page in place. The forms in this set got a response that does not
// fit into the page, and are sent as if there were no script.
const plain = new WeakSet();
// The element that confirms an action. Screen readers announce its changes.
const told = document.querySelector(".told");

// Hides all posts by somebody who was muted or blocked, and moves the focus to the next post.
const leave = (post) => {
  const by = (one) => one.querySelector(".face").href;
  const posts = all("article.post");
  for (const one of posts) one.hidden ||= by(one) === by(post);
  goTo(posts.slice(posts.indexOf(post)).find((one) => !one.hidden) || told.firstChild);
};

// Shows Home's posts after a newcomer has followed somebody. The suggestions stay in view above them.
const showFollowed = (page, button) => {
  const suggestions = button.closest("#follow");
  if (!suggestions || !fits(page)) return;
  showList(page);
  document.querySelector("[data-stream]").replaceWith(page.querySelector("[data-stream]"));
  if (postsOf()[0]) {
    suggestions.classList.add("short");
    button.scrollIntoView({ block: "nearest" });
    suggestions.scrollIntoView();
  }
  tellExtended();
};

document.addEventListener("submit", async (event) => {
  const { target: form, submitter: button } = event;
  const post = form.closest("article.post");
  // Deleting the page's own post, or blocking its author, leaves the page. An answer changes all of its event's page.
  // So these forms are sent as usual.
  if (!button || plain.has(form) || !button.matches('[name=set]:not(.main [formaction$="/block"]), .post .poll button:not(.event-page *), .post:not(.main) [formaction$="/delete"]')) return;
  event.preventDefault();
  for (const old of all(".sending", post || told)) old.remove();
  const body = new URLSearchParams(new FormData(form));
  if (button.name) body.set(button.name, button.value);
  const address = button.getAttribute("formaction") || form.getAttribute("action");
  // Toggle the button at once, because the response may take a while.
  const isSet = button.ariaPressed;
  if (isSet) button.ariaPressed = String(isSet !== "true");
  let renewed = null;
  underWay.set(address, body.get("set"));
  try {
    const reply = await askPage(address, { method: "POST", body });
    const page = parse(await reply.text());
    if ([502, 504].includes(reply.status)) throw new Error("the proxy has no server");
    underWay.delete(address);
    if (!reply.ok) {
      button.ariaPressed = isSet;
      (post || told).append(make("p", { className: "sending notice", role: "alert" }, problem(page)));
      return;
    }
    renewed = page.getElementById(post ? post.id : address);
    const said = page.querySelector(".told > *");
    if (said && said !== renewed) told.replaceChildren(said);
    // The button shows the new state, so only screen readers need the notice.
    if (said && isSet) said.className = "unseen";
    // The action succeeded, but the post is no longer on this page of the list.
    if (post && !renewed && new URL(reply.url).pathname === location.pathname) {
      if (address.startsWith("/users/")) return leave(post);
      const own = await askPage(post.querySelector(".when").href);
      renewed = parse(await own.text()).getElementById(post.id);
    }
    showFollowed(page, button);
    renewDates(page);
    // A person who is now followed is no longer among the suggestions. Take the button from their own page, so that the
    // follow can be undone.
    const person = !post && !renewed && said && button.closest("li")?.querySelector("a");
    if (person) {
      const own = await askPage(person.href);
      renewed = parse(await own.text()).getElementById(address);
      renewed?.remove();
      renewed?.append(...button.querySelectorAll(".unseen"));
    }
  } catch {
    if (!underWay.has(address)) return;
    button.ariaPressed = isSet;
    postpone(address, button);
    look();
    return;
  }
  if (!renewed) {
    plain.add(form);
    form.requestSubmit(button);
    return;
  }
  // A deleted post leaves a line with an Undo button.
  if (renewed.matches(".notice")) {
    post.replaceWith(renewed);
    return renewed.focus();
  }
  const parts = post
    ? [".marks", ".poll", ".counts", ".boosting"].map((part) => [post, renewed].map((one) => one.querySelector(part)))
    : [[button, renewed].map((one) => one.closest(".person") || one)];
  for (const [old, now] of parts) if (old && now) old.replaceWith(document.adoptNode(now));
  tellTimes();
  // Restore the focus only if it was lost. The user may be typing in a field by now, and each letter would become a
  // shortcut.
  for (const place of [document.getElementById(button.id || address), post, told.firstChild]) {
    if (place && document.activeElement === document.body) place.focus({ preventScroll: true });
  }
});
