import { all, parse } from "./texts.js";
import { tellTimes } from "./times.js";
import { askPage, fits, goTo, postsOf, renewDates } from "./renew.js";
import { showList, tellExtended } from "./paging.js";
import { isAnswer, sendButton, stateOf, togglesOf, within } from "./presses.js";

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

const swap = (old, now) => old && now && old.replaceWith(document.adoptNode(now));

// Takes only the parts that this button changes, because another one may still wait for its response. A toggle stays in
// the page, so that it keeps the focus.
const showChanged = (post, renewed, button) => {
  const toggles = togglesOf(button);
  for (const { id } of toggles) {
    const [old, now] = [within(post, id), within(renewed, id)];
    if (old && now) Object.assign(old, stateOf(now)).replaceChildren(...now.childNodes);
  }
  const parts = isAnswer(button) ? [".event > p > [href$='#answers']"]
    : toggles[0] ? [button.id.endsWith("/boost") && ".boosting", ".counts"]
      : [button.closest(".poll") ? ".poll" : ".marks .menu"];
  for (const part of parts.filter(Boolean)) swap(post.querySelector(part), renewed.querySelector(part));
};

// A person who is now followed is no longer among the suggestions. Take the button from their own page, so that the
// follow can be undone.
const ownButton = async (button, address) => {
  const person = button.closest("li")?.querySelector("a");
  const html = person && await askPage(person.href).then((reply) => reply.text()).catch(() => "");
  const own = html && parse(html).getElementById(address);
  if (!own) return null;
  own.remove();
  own.append(...button.querySelectorAll(".unseen"));
  return own;
};

// Returns false if the response does not fit into the page.
const showResult = async ({ reply, page }, post, button, address) => {
  const said = page.querySelector(".told > *");
  const renewed = page.getElementById(post ? post.id : address) || !post && said && await ownButton(button, address);
  if (said && said !== renewed) told.replaceChildren(said);
  // The button shows the new state, so only screen readers need the notice.
  if (said && button.ariaPressed) said.className = "unseen";
  showFollowed(page, button);
  renewDates(page);
  if (isAnswer(button)) swap(document.querySelector("#answers:not(:focus-within)"), page.getElementById("answers"));
  if (!renewed) {
    const isDone = button.ariaPressed || (reply.redirected ? new URL(reply.url).pathname === location.pathname : said);
    if (!post || !isDone) return false;
    // The action succeeded, but the response does not have the post.
    if (address.startsWith("/users/")) leave(post);
    else if (address.endsWith("/delete")) post.remove();
  } else if (renewed.matches(".notice")) {
    // A deleted post leaves a line with an Undo button.
    post.replaceWith(renewed);
    renewed.focus();
  } else if (post) showChanged(post, renewed, button);
  else swap(...[button, renewed].map((one) => one.closest(".person") || one));
  tellTimes();
  // Restore the focus only if it was lost. The user may be typing in a field by now, and each letter would become a
  // shortcut.
  for (const place of [document.getElementById(button.id || address), post, told.firstChild]) {
    if (place && document.activeElement === document.body) place.focus({ preventScroll: true });
  }
  return true;
};

document.addEventListener("submit", async (event) => {
  const { target: form, submitter: button } = event;
  const post = form.closest("article.post, li.event");
  // Deleting the page's own post, or blocking its author, leaves the page. So these forms are sent as usual.
  if (!button || plain.has(form) || !button.matches('[name=set]:not(.main [formaction$="/block"]), :is(.post .poll, li.event) button, .post:not(.main) [formaction$="/delete"]')) return;
  event.preventDefault();
  const address = button.getAttribute("formaction") || form.getAttribute("action");
  const result = await sendButton(button, address, post);
  if (!result || await showResult(result, post, button, address)) return;
  plain.add(form);
  form.requestSubmit(button);
});
