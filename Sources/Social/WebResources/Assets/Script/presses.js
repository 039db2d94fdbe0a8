import { all, make, parse, problem, say } from "./texts.js";
import { postpone, showNotice, underWay } from "./actions.js";
import { look } from "./lost.js";
import { askPage } from "./renew.js";

// Sends a button's form. A toggle shows the choice at once, and takes it back if it is not stored.

// The buttons that show this one's choice: an event's three answers, or the button alone.
export const isAnswer = (button) => button.name === "choice";
export const togglesOf = (button) => (isAnswer(button) ? all("button", button.form) : [button]).filter((one) => one.ariaPressed);
export const stateOf = ({ id, ariaPressed, value }) => ({ id, ariaPressed, value });
export const within = (post, id) => post.querySelector(`[id="${id}"]`);

const showChoice = (button) => {
  for (const one of togglesOf(button)) {
    one.ariaPressed = String(isAnswer(one) ? one === button : one.value === "yes");
    if (!isAnswer(one)) one.value = one.value === "yes" ? "no" : "yes";
  }
};

// Returns nothing if no server has answered. For a post's own buttons, the page has only what changed: see `PostButtons`.
// Other buttons, and servers of earlier versions, redirect to the whole page.
const sendPress = async (address, body) => {
  try {
    const reply = await askPage(address, { method: "POST", body, headers: { Accept: "text/html", Prefer: "return=minimal" } });
    const page = parse(await reply.text());
    if ([502, 504].includes(reply.status)) return null;
    const isSignedOut = reply.redirected && new URL(reply.url).pathname === "/login";
    const refusal = isSignedOut
      ? make("span", {}, say("You are signed out."), " ", make("a", { href: reply.url }, say("Sign in")))
      : !reply.ok && (problem(page) || say("That did not work"));
    return { reply, page, refusal };
  } catch {
    return null;
  }
};

// The last press of each button whose request is under way, by its address.
const lastPresses = new Map();

// Sends one request at a time, so that the last press counts. If that fails, the buttons show the stored state again.
const sendPresses = async (address, post, stored) => {
  let press = null;
  let result = null;
  do {
    press = lastPresses.get(address);
    result = await sendPress(address, press.body);
    if (result && !result.refusal) stored = press.states;
  } while (String(press.body) !== String(lastPresses.get(address).body));
  lastPresses.delete(address);
  for (const state of stored) Object.assign(within(post, state.id) || {}, state);
  return result;
};

// Returns the response and its page. Returns nothing if the action has failed, or if an earlier press gets the result.
export const sendButton = async (button, address, post) => {
  const isWaiting = lastPresses.has(address);
  if (isWaiting && !button.ariaPressed) return null;
  const body = new URLSearchParams(new FormData(button.form));
  if (button.name) body.set(button.name, button.value);
  const stored = togglesOf(button).map(stateOf);
  showChoice(button);
  lastPresses.set(address, { body, states: togglesOf(button).map(stateOf) });
  underWay.set(address, body.get("set"));
  if (isWaiting) return null;
  const result = await sendPresses(address, post, stored);
  if (result) underWay.delete(address);
  // An action that has moved to another server with the reader is no longer under way.
  else if (underWay.has(address)) {
    postpone(address, button);
    look();
  }
  if (!result?.refusal) return result;
  showNotice(result.refusal).role = "alert";
  return null;
};
