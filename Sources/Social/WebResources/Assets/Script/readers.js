import { all, parse } from "./texts.js";
import { textBoxes } from "./names.js";

// Keeps the line that names a post's readers up to date. Only the server decides who they are: see `FormReaders`.

// The fields on which the readers depend. A text stays in the browser unless it may have a name, a hashtag or a group.
const readersQuery = (form) => {
  const query = new URLSearchParams([...new FormData(form)].filter(([name]) => /^(token|answers|quote|to|topic|markdown)$/.test(name)));
  for (const { name, value } of textBoxes(form)) {
    if (/[@#&＠＃]|[!！](\S| +\S+\s*$)|^\s*[!！]/.test(value)) query.set(name, value);
    else if (name !== "message" && value.trim()) query.set(name, "-");
  }
  return String(query);
};

// Takes the readers from a server's response. Servers of earlier versions name none.
export const showReaders = (form, response) => {
  const [own, sent] = [form, response].map((root) => root.querySelector(".readers"));
  // Screen readers would read the same text again.
  if (!own || !sent?.textContent || own.innerHTML === sent.innerHTML) return;
  own.replaceChildren(...sent.childNodes);
  const options = all("[name=visibility] > option", form);
  for (const option of options) option.text = own.querySelector(`[data-for=${option.value}]`)?.dataset.label || option.text;
  // In a group, several options mean the same.
  for (const option of options) {
    const equal = options.filter(({ text }) => text === option.text);
    option.hidden = option !== (equal.find(({ selected }) => selected) || equal.at(-1));
  }
};

export const prepareReaders = (form) => {
  if (!form.elements.readers) return;
  // The user may have typed before this script arrived.
  const isChanged = all("textarea, [name=to], [name=topic]", form).some(({ value, defaultValue }) => value !== defaultValue);
  let shown = isChanged ? null : readersQuery(form);
  let timer = null;
  const update = async () => {
    const query = readersQuery(form);
    if (query === shown || form.ariaBusy || !form.isConnected) return;
    const body = new URLSearchParams(`${query}&visibility=${form.elements.visibility?.value ?? ""}`);
    const html = await fetch(`${form.getAttribute("action")}/readers`, { method: "POST", body }).then((reply) => reply.ok && reply.text()).catch(() => "");
    // A form that is being sent keeps the readers that its author saw.
    if (!html || form.ariaBusy || query !== readersQuery(form)) return;
    shown = query;
    showReaders(form, parse(html));
  };
  form.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(update, 250);
  });
  // A refusal brings readers of its own.
  form.addEventListener("submit", () => { shown = readersQuery(form); });
};
