import { learnTexts, make, parse, say } from "./texts.js";
import { listen } from "./live.js";
import { look } from "./lost.js";
import { delay } from "./retries.js";
import { askPage } from "./renew.js";
import { tellTimes } from "./times.js";

learnTexts(document.currentScript);

// Shows the events of a space in the tuplespace, the newest first.
const events = document.querySelector("[data-events]");
if (events) {
  events.hidden = false;
  const list = events.querySelector("ol");
  const url = new URL(events.dataset.events, location);
  listen(() => url, ["beat", "write", "take", "return", "expire", "replace"], (event) => {
    // A page that becomes visible again resumes after its last event.
    url.searchParams.set("from", event.lastEventId);
    if (!event.data) return;
    const { kind, id, caller, tuple } = JSON.parse(event.data);
    const what = [kind, id, caller && say("by {1}", caller)].filter(Boolean).join(" ");
    list.prepend(make("li", {}, make("span", { className: "quiet" }, what), make("br", {}), make("code", {}, JSON.stringify(tuple))));
    events.querySelector("p").hidden = true;
    if (list.children.length > 50) list.lastChild.remove();
  });
}

// The cluster page refreshes itself in place, except while the reader has focused or selected something in it.
const servers = document.querySelector("[data-refresh]");
let refusals = 0;
const refresh = async () => {
  let reply = null;
  try {
    const isBusy = servers.contains(document.activeElement) || !getSelection().isCollapsed || document.hidden;
    if (!isBusy) {
      reply = await askPage(servers.dataset.refresh, { cache: "no-store" });
      const renewed = parse(await reply.text()).querySelector("[data-refresh]");
      // This throws if the server has sent an error page.
      servers.replaceChildren(...renewed.childNodes);
      refusals = 0;
      tellTimes();
      servers.classList.remove("stale");
    }
  } catch {
    servers.classList.add("stale");
    refusals += 1;
    look();
  }
  setTimeout(refresh, refusals ? delay(Math.min(refusals, 3), reply) : 2000);
};
if (servers) setTimeout(refresh, 2000);
