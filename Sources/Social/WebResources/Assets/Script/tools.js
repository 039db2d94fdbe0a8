import { all, lang, make, say } from "./texts.js";
import { countAttached, firstTray } from "./attachments.js";

// The row of icons. Each checkbox opens a panel of the form: see composer.css.
const panelOf = (box) => box.form.querySelector(`[data-panel=${box.dataset.opens}]`);
const typedFields = (box) => all("[placeholder]:not(.files *), [name=time]", panelOf(box));
const hasContent = (box) => typedFields(box).some((field) => field.value) || countAttached(panelOf(box)) > 0;

// Opens the panels that a draft has filled.
export const openFilled = (form) => {
  for (const box of all("[data-opens]:not([data-opens=options])", form)) box.checked ||= hasContent(box);
  // The author may have typed another topic, and needs the switch of a schedule to undo it.
  const { time, topic } = form.elements;
  if (time?.value || topic?.value !== topic?.defaultValue) form.querySelector("[data-opens=options]").checked = true;
};

// Chooses the offset that the author's time zone has on the chosen day, which may differ from today's.
const setZone = ({ time, zone }, line) => {
  const moment = new Date(time.value || Date.now());
  if (Number.isNaN(moment.getTime())) return;
  const behind = moment.getTimezoneOffset();
  zone.value = `UTC${behind > 0 ? "-" : "+"}${new Date(Math.abs(behind) * 60000).toISOString().slice(11, 16)}`;
  zone.parentNode.hidden = Boolean(zone.value);
  line.textContent = new Intl.DateTimeFormat(lang, { timeZoneName: "long" }).formatToParts(moment).find(({ type }) => type === "timeZoneName").value;
};

export const prepareTools = (form) => {
  const boxes = all("[data-opens]", form);
  const { poll, warning, parts, time } = Object.fromEntries(boxes.map((box) => [box.dataset.opens, box]));
  const [attach, submit] = ["[data-attach]", "[type=submit]"].map((selector) => form.querySelector(selector));
  const [label, zoneName] = [submit.textContent, make("p", { className: "quiet" })];
  form.elements.time?.after(zoneName);
  form.addEventListener("input", () => {
    // The fields of a closed panel are not posted, but they keep their text in case it is opened again.
    for (const box of [poll, warning, time]) if (box) panelOf(box).disabled = !box.checked;
    const attached = countAttached(firstTray(form));
    if (attach) attach.disabled = poll?.checked || attached >= Number(form.querySelector("[data-count]").dataset.count);
    if (poll) poll.disabled = !poll.checked && attached > 0;
    if (!time) return;
    // One click must not drop the texts of a thread.
    parts.checked ||= hasContent(parts);
    parts.disabled = time.checked && !parts.checked;
    time.disabled = parts.checked && !time.checked;
    form.elements.time.required = time.checked;
    if (time.checked) setZone(form.elements, zoneName);
    submit.textContent = time.checked ? say("Schedule") : hasContent(parts) ? say("Post all") : label;
  });
  for (const box of boxes) {
    box.addEventListener("change", () => {
      const field = box === parts ? typedFields(box).find(({ value }) => !value) : panelOf(box).querySelector("input");
      if (box.checked) field?.focus();
    });
  }
};

// A phone's keyboard covers the bottom of the page without making it smaller.
for (const kind of ["resize", "scroll"]) {
  window.visualViewport?.addEventListener(kind, ({ target: { height, offsetTop, scale } }) => {
    const covered = scale > 1.01 ? 0 : Math.max(0, innerHeight - height - offsetTop);
    document.documentElement.style.setProperty("--keyboard", `${covered}px`);
  });
}
