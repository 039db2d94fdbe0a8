import { all, make, parse, problem, say, tabMemory } from "./texts.js";
import { forget, gist, isPicture, keep } from "./drafts.js";
import { fill, prepare, write } from "./compose.js";
import { follow } from "./live.js";
import { look } from "./lost.js";
import { ask, delay, pause } from "./retries.js";
import { goTo, load, renew } from "./renew.js";

// Shows the status of sending in the form.
const tell = (form, ...words) => form.querySelector(".sending").replaceChildren(...words);

// Waits until a server responds again, or the user continues at another one: see elsewhere.js. The user may keep
// writing meanwhile. `reason` is the heading of the server's refusal, if there is one.
const wait = async (form, time, reason) => {
  const line = form.querySelector(".sending");
  const text = reason
    ? say("{1} – keep this page open: your text is still here, and will be sent again.", reason)
    : say("Not posted yet. Keep this page open: your post will be sent as soon as a server answers.");
  // Screen readers would read the same text again.
  if (!line.textContent.startsWith(text)) line.textContent = text;
  for (let isThere = false, rest = time; !isThere && form.ariaBusy; rest = delay(2)) {
    // Sending continues even if the page is reloaded.
    tabMemory.set("sending", gist(form));
    await pause(rest);
    isThere = await look();
    const links = all("#lost a").map((link) => link.cloneNode(true));
    // Add the links only once, so that none is replaced just as the user presses it.
    if (links[0] && !line.children[0]) line.append(" ", say("Or continue on another server:"), " ", ...links);
  }
};

const deliver = async (form) => {
  for (let failures = 0; form.ariaBusy; failures += 1) {
    const data = new FormData(form);
    const written = form.elements.message.value;
    const hasPictures = all("input[type=file]", form).some((input) => input.files.length > 0);
    // A retry gets a longer timeout, because the line may only be slow. Pictures may take very long, so they get none.
    const timeout = hasPictures ? 0 : failures ? 60000 : 15000;
    let reply = null;
    let reason = "";
    try {
      // The form's key makes it one post, however often it arrives.
      reply = await ask(form.getAttribute("action"), {
        method: "POST",
        body: form.enctype === "multipart/form-data" ? data : new URLSearchParams(data),
        // A redirect would not tell the script at which part of the page the post is.
        headers: { Accept: "text/html", Prefer: "return=minimal" },
      }, timeout);
      const page = parse(await reply.text());
      if (![502, 503, 504].includes(reply.status)) return { reply, page, written };
      reason = page.querySelector(".problems strong, .error h1")?.textContent;
    } catch { /* nobody answered, or not to the end */ }
    await wait(form, delay(failures, reply), reason);
  }
  return {};
};

const put = (form, page) => {
  const next = document.importNode(page.getElementById("compose"), true);
  form.replaceWith(next);
  prepare(next);
  return next;
};

document.addEventListener("submit", async (event) => {
  const form = event.target;
  if (!form.matches(".post-form")) return;
  event.preventDefault();
  if (form.ariaBusy) return;
  form.ariaBusy = "true";
  tell(form);
  // Pictures take a while.
  const slow = setTimeout(() => {
    if (!form.querySelector(".sending").textContent) tell(form, make("progress", { ariaLabel: say("Sending") }));
  }, 500);
  const { reply, page, written } = await deliver(form);
  clearTimeout(slow);
  form.ariaBusy = null;
  tabMemory.set("sending", null);
  tell(form);
  if (!reply) return tell(form, say("You continued on another server. If your post is not there, press Post."));
  const { value } = form.elements.message;
  // Servers of earlier versions redirect.
  const address = reply.headers.get("Location") || reply.redirected && reply.url;
  if (address) {
    await forget(form);
    if (value !== written) {
      // Text that the user typed in the meantime comes back in the next form, and becomes a post of its own.
      form.elements.key.value = "";
      keep(form);
    }
    const { pathname, search, hash } = new URL(address, location);
    if (pathname + search !== location.pathname + location.search) return location.assign(address);
    let now = null;
    try {
      now = await load(location);
    } catch {
      // The server may be newer than this page, or gone again. The post exists, so the form must not look unsent.
      location.hash = hash;
      return location.reload();
    }
    const empty = put(form, now);
    renew(now);
    follow();
    const post = document.getElementById(hash.slice(1));
    // The list may not show this kind of post.
    if (!post) tell(empty, say("Posted"));
    if (value !== written || empty.elements.to) write();
    else if (document.activeElement === document.body) goTo(post);
    return;
  }
  const next = page.getElementById("compose");
  if (!next) return tell(form, problem(page) || page.body.textContent);
  next.elements.message.value = value;
  // Servers keep no pictures for somebody who is signed out.
  const isLost = reply.status === 403 && !next.elements.media;
  const pictures = [...new FormData(form)].filter((field) => isLost && isPicture(field) && field[1].size !== 0);
  const again = put(form, page);
  await fill(again, pictures);
  again.querySelector(".problems").focus();
});
