import { all, make, parse, problem, say, tabMemory } from "./texts.js";
import { ask, delay, pause } from "./retries.js";
import { ownServers } from "./arrival.js";
import { look } from "./lost.js";
import { postsOf } from "./renew.js";
import { listOf } from "./paging.js";
import { drafts, place, written } from "./drafts.js";
import { catchUp, chat, following, newestOf, showEnd, showResponse } from "./chat.js";

// Shows a written message at once, and sends one after another until a server takes or refuses it. Each has a key of
// its own, which makes it one message however often it arrives. Messages with files or a poll go through send.js.
// The outbox is stored like a draft, so it outlasts a reload, and moves to another server: see elsewhere.js.
const outboxName = `${drafts}outbox ${location.pathname}`;
const outbox = new Map(JSON.parse(tabMemory.get(outboxName) || "[]"));
// Servers remember a key for an hour. After that, a message might arrive twice.
const keyLifetime = 50 * 60000;
const bubbles = make("ol", { className: "outbox" });
listOf().after(bubbles);
// The messages that a server has taken, until the list has them.
let taken = [];
let isSending = false;
// The form's own submission, which waits for the messages before it.
let isHeld = false;

const chatForm = () => chat.querySelector(".post-form");
const newestOwn = () => newestOf(postsOf().filter((post) => post.matches("[data-own]")));
const usualReaders = chatForm()?.querySelector(".readers")?.cloneNode(true);

const showOutbox = () => {
  taken = taken.filter(({ id }) => id > newestOf(postsOf()));
  // A message may be in the list before its response arrives.
  const waiting = [...outbox.values()].filter(({ after }) => !after || newestOwn() <= BigInt(after));
  bubbles.replaceChildren(...[...taken, ...waiting].map(({ fields, id }) =>
    make("li", { dir: "auto" }, fields.message, make("span", { className: "unseen" }, id ? "" : ` (${say("Sending")})`))));
};
chat.addEventListener("merged", showOutbox);

const storeOutbox = () => {
  tabMemory.set(outboxName, outbox.size && JSON.stringify([...outbox]));
  following(showOutbox);
};

const tellState = (text = "") => {
  const line = chatForm().querySelector(".sending");
  // Screen readers would read the same text again.
  if (!text || !line.textContent.startsWith(text)) line.textContent = text;
  const onward = text && document.querySelector("#lost:not([hidden]) .onward");
  if (onward && !line.children[0]) line.append(" ", onward.cloneNode(true));
};

const setText = (text) => {
  const { message } = chatForm().elements;
  message.value = text;
  message.dispatchEvent(new Event("input", { bubbles: true }));
};

// Puts all unsent texts back into the field. A later message may make no sense without the first.
const giveBack = (reason) => {
  const texts = [...outbox.values()].map(({ fields }) => fields.message);
  setText([...texts, chatForm().elements.message.value].filter(Boolean).join("\n"));
  outbox.clear();
  isHeld = false;
  tellState(reason);
};

const takeRefusal = (page) => {
  const next = page.querySelector("form:has(.problems)");
  for (const name of ["token", "answers"]) {
    if (next?.elements[name]) chatForm().elements[name].value = next.elements[name].value;
  }
  // A title that ends with a colon only counts the problems.
  const lines = all("#problems :is(strong, li)", page).map((line) => line.textContent).filter((text) => !/[:：]$/.test(text));
  giveBack(lines.join(" – ") || problem(page) || page.body.textContent);
};

// Returns the response and its page, or nothing if no server has answered to the end.
const attempt = async (key, fields) => {
  const body = new URLSearchParams({ ...fields, key, token: chatForm().elements.token.value, back: location.pathname });
  try {
    const reply = await ask("/posts", { method: "POST", body, headers: { Accept: "text/html", Prefer: "return=minimal" } }, 15000);
    return { reply, page: parse(await reply.text()) };
  } catch {
    return {};
  }
};

const isTemporary = (reply) => !reply || [502, 503, 504].includes(reply.status) || reply.status === 429 && reply.headers.get("Retry-After") <= 30;

// Returns the address of the sent message.
const sendFirst = async () => {
  const [[key, entry]] = outbox;
  entry.after ||= String(taken.reduce((one, { id }) => id > one ? id : one, newestOwn()));
  storeOutbox();
  for (let failures = 0; outbox.has(key); failures += 1) {
    if (Date.now() > entry.at + keyLifetime) return giveBack(say("No server answered in time. Check whether your message has arrived. If not, send it again."));
    const { reply, page } = await showResponse(attempt(key, entry.fields));
    if (!outbox.has(key)) break;
    if (!isTemporary(reply)) {
      const address = reply.headers.get("Location");
      if (!address) return takeRefusal(page);
      outbox.delete(key);
      tellState();
      return { ...entry, address: new URL(address, location) };
    }
    await look();
    tellState(say("Not sent yet. Keep this page open: your message will be sent as soon as a server answers."));
    await pause(delay(Math.min(failures, 2), reply));
  }
  return null;
};

const sendAll = async () => {
  if (isSending || !chatForm()) return;
  isSending = true;
  // A message that names another person begins another conversation.
  let elsewhere = null;
  while (outbox.size) {
    const sent = await sendFirst();
    if (sent?.address.pathname === location.pathname) taken.push({ ...sent, id: BigInt(sent.address.hash.match(/\d+/)[0]) });
    else elsewhere = sent?.address || elsewhere;
    storeOutbox();
  }
  isSending = false;
  if (taken[0]) catchUp();
  if (isHeld) {
    isHeld = false;
    chatForm().requestSubmit();
  } else if (elsewhere) location.assign(elsewhere);
};

const isPlain = (form) => !form.querySelector(".attached:not([hidden])") && written(form).every(([name, value]) => !value.size && !/^(option\d|warning)/.test(name));
const newKey = () => Array.from(crypto.getRandomValues(new Uint32Array(4)), (part) => part.toString(16).padStart(8, "0")).join("");

chat.addEventListener("submit", (event) => {
  const form = event.target;
  if (form !== chatForm() || form.ariaBusy || !isPlain(form) && !outbox.size) return;
  event.preventDefault();
  event.stopPropagation();
  isHeld = !isPlain(form);
  form.elements.message.focus({ preventScroll: true });
  if (isHeld || !form.elements.message.value.trim()) return;
  const fields = [...new FormData(form)].filter(([name, value]) => value.length && !/^(key|token|back)$/.test(name));
  outbox.set(newKey(), { fields: Object.fromEntries(fields), at: Date.now() });
  if (usualReaders) form.querySelector(".readers").replaceChildren(...usualReaders.cloneNode(true).childNodes);
  if (outbox.size === 1) tellState();
  setText("");
  storeOutbox();
  showEnd();
  sendAll();
});

// The form names its readers only if the text may change them.
chat.addEventListener("input", () => chatForm().classList.toggle("naming", /[@＠]/.test(chatForm().elements.message.value)));

// Enter sends, and Shift+Enter begins a line. Phones have no Shift+Enter.
chat.addEventListener("keydown", (event) => {
  const { key, target, shiftKey, ctrlKey, metaKey, isComposing, keyCode, defaultPrevented } = event;
  // Safari ends a composition before its last key, and gives that key the code 229.
  if (key !== "Enter" || target.name !== "message" || shiftKey || ctrlKey || metaKey || isComposing || keyCode === 229) return;
  if (defaultPrevented || !matchMedia("(hover: hover)").matches) return;
  event.preventDefault();
  target.form.querySelector("[type=submit]").click();
});

const handOver = () => {
  outbox.clear();
  storeOutbox();
};
document.addEventListener("moving", handOver);
// Another server's page asks for the draft, and gets the outbox, too.
addEventListener("message", ({ data, origin, source }) => {
  if (!ownServers.includes(origin) || !chatForm()) return;
  if (data === place(chatForm()) && outbox.size) {
    source.postMessage({ outboxName, entries: [...outbox] }, origin);
    handOver();
    tellState(say("You continued on another server."));
  } else if (data.outboxName === outboxName) {
    for (const [key, entry] of data.entries) outbox.set(key, entry);
    sendAll();
  }
});

addEventListener("beforeunload", (event) => outbox.size && event.preventDefault());
document.addEventListener("DOMContentLoaded", sendAll);
