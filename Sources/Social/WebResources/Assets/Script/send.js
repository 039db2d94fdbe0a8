import { all, make, parse, problem, say, tabMemory } from "./texts.js";
import { forget, gist, keep, keepPictures } from "./drafts.js";
import { tell, undescribed, whenAdded, withUploads } from "./attachments.js";
import { textBoxes } from "./names.js";
import { showReaders } from "./readers.js";
import { prepare } from "./form.js";
import { follow } from "./live.js";
import { look } from "./lost.js";
import { ask, delay, pause } from "./retries.js";
import { goTo, load } from "./renew.js";
import { resumeReading, showNewest } from "./position.js";

const typed = (form) => textBoxes(form).map(({ value }) => value);

// Sending continues even if the page is reloaded, or moves to another server.
const noteSending = (form) => {
  tabMemory.set("sending", gist(form));
  tabMemory.set("sending to", form.elements.readers?.value);
};
document.addEventListener("gone", () => all(".post-form[aria-busy]").forEach(noteSending));

// Waits until a server responds again, or the user continues at another one: see elsewhere.js. The user may keep
// writing meanwhile. `reason` is the heading of the server's refusal, if there is one.
const wait = async (form, time, reason) => {
  const line = form.querySelector(".sending");
  const text = reason
    ? say("{1} – keep this page open: your text is still here, and will be sent again.", reason)
    : document.getElementById("lost")
      ? say("Not posted yet. Your post will be sent as soon as a server answers.")
      : say("Not posted yet. Keep this page open: your post will be sent as soon as a server answers.");
  // Screen readers would read the same text again.
  if (!line.textContent.startsWith(text)) line.textContent = text;
  for (let isThere = false, rest = time; !isThere && form.ariaBusy; rest = delay(2)) {
    noteSending(form);
    await pause(rest);
    isThere = await look();
    const onward = document.querySelector("#lost .onward");
    // Add the button only once, so that it is not replaced just as the user presses it.
    if (onward && !line.children[0]) line.append(" ", onward.cloneNode(true));
  }
};

const deliver = async (form) => {
  for (let failures = 0; form.ariaBusy; failures += 1) {
    const data = await withUploads(form);
    if (!data) return { lostFile: true };
    if (!form.ariaBusy) break;
    const written = typed(form);
    const hasPictures = [...data.values()].some((value) => value.size);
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

const put = (form, source) => {
  const next = document.importNode(source, true);
  form.replaceWith(next);
  prepare(next);
  return next;
};

// Reminds the author of a missing description, once for each form. Returns whether it did.
const remind = (form) => {
  const box = undescribed(form);
  if (!box || form.dataset.reminded) return false;
  form.dataset.reminded = "yes";
  const button = make("button", { type: "button", className: "button small plain" }, say("Continue without"));
  button.addEventListener("click", () => form.requestSubmit());
  tell(form, say("Add a description for people who cannot see or hear it?"), " ", button);
  box.addEventListener("input", () => button.isConnected && tell(form), { once: true });
  box.focus();
  return true;
};

const showPosted = async (form, address, written) => {
  await forget(form);
  // Text that the user typed in the meantime comes back in the next form, and becomes a post of its own.
  const later = typed(form).filter((text, number) => text && text !== written[number]);
  if (later[0] && form.elements.whole) return form.requestSubmit();
  if (later[0]) {
    textBoxes(form).forEach((box, number) => { box.value = later[number] || ""; });
    form.elements.key.value = "";
    keep(form);
  }
  const { pathname, search, hash } = new URL(address, location);
  if (pathname + search !== location.pathname + location.search) return location.assign(address);
  const now = await load(location).catch(() => null);
  if (!now?.getElementById(form.id)) {
    // The server may be newer than this page, or gone again. The post exists, so the form must not look unsent.
    location.hash = hash;
    return location.reload();
  }
  const empty = put(form, now.getElementById(form.id));
  if (empty.closest(".chat")) {
    empty.elements.message.focus();
    return empty.dispatchEvent(new Event("posted", { bubbles: true }));
  }
  showNewest(now);
  follow();
  if (!later[0] && resumeReading()) {
    return document.querySelector(".told").replaceChildren(make("div", { className: "notice news" }, make("p", {}, say("Posted"))));
  }
  const post = document.getElementById(hash.slice(1));
  // The list may not show this kind of post.
  if (!post) tell(empty, say("Posted"));
  if (later[0]) empty.elements.message.focus();
  else if (document.activeElement === document.body) goTo(post);
};

// The form stays, with its files and its texts. It takes the problems, and the fields that the server has changed.
const showRefusal = async (form, page, written) => {
  const problems = page.querySelector("form .problems");
  if (!problems) return tell(form, problem(page) || page.body.textContent);
  const next = problems.closest("form");
  await forget(form);
  if ("rest" in next.dataset) {
    // The rest of a thread becomes the draft of a reply to its last published post.
    next.id = form.id;
    typed(form).forEach((text, number) => {
      const sent = written[number];
      if (!text || text === sent) return;
      // The user went on typing while the thread was sent.
      const box = sent && textBoxes(next).find(({ value }) => value.endsWith(sent));
      if (box) box.value = box.value.slice(0, -sent.length) + text;
      else (textBoxes(next).find(({ value }) => !value) || next.elements.message).value += text;
    });
    return put(form, next).querySelector(".problems").focus();
  }
  for (const name of ["key", "token", "answers", "quote"]) {
    const [own, sent] = [form.elements[name], next.elements[name]];
    if (own && sent) own.value = sent.value;
    else (name === "quote" ? own?.closest("div") : own)?.remove();
  }
  for (const field of all("[name]", form)) field.ariaInvalid = next.elements[field.name]?.ariaInvalid ?? null;
  if (form.elements.topic?.ariaInvalid) form.querySelector("[data-opens=options]").checked = true;
  showReaders(form, next);
  // This also stores the draft again.
  form.dispatchEvent(new Event("input"));
  keepPictures(form);
  form.querySelector(".problems")?.remove();
  form.prepend(problems);
  problems.focus();
};

document.addEventListener("submit", async (event) => {
  const form = event.target;
  if (!form.matches(".post-form")) return;
  event.preventDefault();
  if (form.ariaBusy) return;
  const line = form.querySelector(".sending");
  tell(form);
  await prepare(form);
  await whenAdded();
  // The line may now say that a file was refused. A post that is sent again after a reload needs no reminder.
  if (form.ariaBusy || line.textContent || event.submitter && remind(form)) return;
  form.ariaBusy = "true";
  const bar = make("progress", { ariaLabel: say("Sending") });
  const slow = setTimeout(() => line.textContent || tell(form, bar), 500);
  const { reply, page, written, lostFile } = await deliver(form);
  clearTimeout(slow);
  form.ariaBusy = null;
  for (const name of ["sending", "sending to"]) tabMemory.set(name, null);
  if (lostFile) return bar.remove();
  tell(form);
  if (!reply) return tell(form, say("You continued on another server. If your post is not there, press Post."));
  // Servers of earlier versions redirect.
  const address = reply.headers.get("Location") || reply.redirected && reply.url;
  return address ? showPosted(form, address, written) : showRefusal(form, page, written);
});

// A post that waits for its video is sent only while the page is open.
addEventListener("beforeunload", (event) => {
  if (document.querySelector(".post-form[aria-busy] .upload progress")) event.preventDefault();
});
