import { all, make, say } from "./texts.js";
import { paint, shrink } from "./pictures.js";
import { upload } from "./uploads.js";

// Shows a message above the form's buttons.
export const tell = (form, ...words) => form.querySelector(".sending").replaceChildren(...words);

// Each post of a thread has its files in a tray.
const trayOf = (element) => element.closest("[data-panel=parts] > div")?.querySelector(".files") || firstTray(element.closest("form"));
export const firstTray = (form) => form.querySelector("[data-tray]");
// The limits and types of files are on the first post's panel.
const filesPanel = (form) => form.querySelector("[data-panel=files]");
const fileFields = (within) => all("[type=file]", within);
const chosenFields = (within) => fileFields(within).filter((input) => input.files[0]);
const keptFields = (within) => all("[name^=media]:checked", within);
export const countAttached = (within) => within ? chosenFields(within).length + keptFields(within).length : 0;
const descriptionOf = (input) => input.closest(".attached").querySelector("textarea");
export const undescribed = (form) => [...keptFields(form), ...chosenFields(form)].map(descriptionOf)
  .find((box) => !box.value.trim() && !box.parentNode.querySelector("bdi"));
// The files whose content is a PDF, whatever their names say.
const pdfs = new WeakSet();
const isPlayed = (file) => !pdfs.has(file) && (/^(video|audio)\//.test(file.type) || /\.(mov|mkv|m4[av]|opus|flac)$/i.test(file.name));
const changed = (form) => form.dispatchEvent(new Event("input"));
// This copies all files, so it happens once after several were added.
export const storeDraft = (form) => form.dispatchEvent(new Event("change"));
const refuse = (form, file, reason) => form.querySelector(".sending").append(make("bdi", {}, file.name), ": ", reason, " ");

// The upload of each field's file. Servers delete an unused file after an hour.
const uploads = new WeakMap();
const uploadLifetime = 50 * 60000;
// Files are added one after the other, and sending waits for them.
let adding = Promise.resolve();
export const whenAdded = () => adding;

const setFile = (input, file, ...thumbnail) => {
  const [slot, list] = [input.parentNode, new DataTransfer()];
  uploads.get(input)?.stop.abort();
  uploads.delete(input);
  if (file) list.items.add(file);
  input.files = list.files;
  slot.hidden = !file;
  slot.querySelector(".thumbnail").replaceChildren(...thumbnail);
  changed(input.form);
  if (!file) storeDraft(input.form);
};

// The progress of each form's current uploads.
const batches = new WeakMap();
const showProgress = (form) => {
  const [batch, line] = [batches.get(form), form.querySelector(".upload")];
  const open = batch.filter(({ isDone }) => !isDone);
  if (!open[0]) {
    batches.set(form, []);
    return line.replaceChildren();
  }
  const isConverting = open.every(({ share }) => share === undefined);
  const words = isConverting ? say("Converting…") : batch[1] ? say("Uploading {1} of {2}…", batch.length - open.length + 1, batch.length) : say("Uploading…");
  // Screen readers would read the same text again.
  if (line.textContent !== words) line.replaceChildren(make("progress", { ariaLabel: words }), words);
  if (!isConverting) line.firstChild.value = 1 - open.reduce((rest, { share = 1 }) => rest + 1 - share, 0) / batch.length;
};

const startUpload = (input) => {
  const { form, files: [file], parentNode: slot } = input;
  const [known, token] = [uploads.get(input), form.elements.token.value];
  if (known && known.token === token && Date.now() < known.end) return known.result;
  const [stop, progress] = [new AbortController(), { share: 0 }];
  const note = (news) => {
    Object.assign(progress, news);
    showProgress(form);
  };
  batches.get(form).push(progress);
  showProgress(form);
  const result = upload(file, token, stop.signal, (share) => note({ share })).then((state) => {
    note({ isDone: true });
    // A draft from another server may have replaced the file. The post then waits for that one.
    if (stop.signal.aborted) return input.files[0] ? startUpload(input) : { problem: true };
    if (!state.id) uploads.delete(input);
    if (state.thumbnail) slot.querySelector(".thumbnail:empty")?.append(make("img", { src: state.thumbnail, alt: "" }));
    if (state.problem) {
      setFile(input, null);
      refuse(form, file, state.problem);
    }
    return state;
  });
  uploads.set(input, { stop, token, result, end: Date.now() + uploadLifetime });
  return result;
};

// Waits for the uploads, and returns the form's data with their ids. Returns nothing if a file was refused or removed.
export const withUploads = async (form) => {
  const inputs = chosenFields(form);
  const states = await Promise.all(inputs.map(startUpload));
  if (states.some((state) => state.problem) || inputs.some((input) => !input.files[0])) return null;
  const data = new FormData(form);
  // Servers limit the number of fields.
  for (const input of fileFields(form).filter(({ files }) => !files[0])) {
    data.delete(input.name);
    data.delete(descriptionOf(input).name);
  }
  // If an upload failed, that file and the later ones go with the form, so that they keep their order.
  const failed = states.findIndex(({ id }) => !id);
  inputs.slice(0, failed < 0 ? undefined : failed).forEach((input, number) => {
    const [{ id }, { name, value }] = [states[number], descriptionOf(input)];
    data.delete(input.name);
    data.delete(name);
    data.append(input.name.replace(/^picture\d+/, "media"), id);
    data.set(`about${id}`, value);
  });
  return data;
};

// Returns the file as it will be sent, and its thumbnail if the browser can read it. A PDF shows its name instead.
const readPicture = async (input, file) => {
  if ((await file.slice(0, 1024).text()).includes("%PDF-")) {
    pdfs.add(file);
    return [file, make("bdi", {}, file.name)];
  }
  const bitmap = !isPlayed(file) && await createImageBitmap(file).catch(() => null);
  if (!bitmap) return [file];
  const picture = [await shrink(file, bitmap, input), paint(bitmap, 320)];
  // A phone has no memory for twenty decoded photos.
  bitmap.close();
  return picture;
};

// Puts a draft's file back. It is uploaded only with the post, and not by each page that shows the draft.
export const restoreFile = (input, file) => {
  adding = adding.then(async () => setFile(input, ...await readPicture(input, file))).catch((error) => refuse(input.form, file, error.message));
};

// The reason why the server would refuse a file, as far as the browser can tell.
const objection = (input, file) => {
  const [panel, tray] = [filesPanel(input.form), trayOf(input)];
  const [{ form }, videoBytes] = [input, Number(panel.dataset.video)];
  const most = isPlayed(file) || !file.type && !pdfs.has(file) && videoBytes ? videoBytes : Number(input.dataset.most);
  if (!most) return say("This site takes no video or audio.");
  if (file.type && !file.type.startsWith("image/") && !isPlayed(file) && !pdfs.has(file)) {
    return `${say("This kind of file cannot be posted.")} ${panel.firstElementChild.textContent}`;
  }
  if (file.size > most) return say("This file is too large. The limit is {1} MB.", most >> 20);
  if (tray.contains(panel) && form.querySelector("[data-opens=poll]:checked")) return say("A post can have pictures or a poll, but not both.");
  const isMixed = countAttached(tray) > 0 && [file, ...chosenFields(tray).map(({ files }) => files[0])].some(isPlayed);
  return isMixed ? say("A video or audio file must be the only attachment.") : "";
};

const addFile = async (form, tray, original) => {
  const input = freeField(tray);
  const [file, ...thumbnail] = await readPicture(input, original);
  const reason = objection(input, file);
  if (reason) return refuse(form, original, reason);
  setFile(input, file, ...thumbnail);
};

// Adds files to the post to which an element belongs.
const addFiles = (element, list) => {
  const [form, tray, files] = [element.closest("form"), trayOf(element), [...list]];
  const most = Number(filesPanel(form).dataset.count);
  tell(form);
  for (const refusal of all(".problems", tray)) refusal.remove();
  form.classList.add("open");
  adding = adding.then(async () => {
    const former = chosenFields(tray);
    while (files[0] && countAttached(tray) < most) {
      const file = files.shift();
      await addFile(form, tray, file).catch((error) => refuse(form, file, error.message));
    }
    if (files[0]) form.querySelector(".sending").append(say("A post has at most {1} attachments. Files left out: {2}.", most, files.length));
    storeDraft(form);
    // The uploads begin together, so that their progress counts to its real end.
    for (const input of chosenFields(tray)) if (!former.includes(input)) startUpload(input);
  }).catch((error) => tell(form, error.message));
};

const removeButton = (tray, number, remove) => {
  const button = make("button", { type: "button", className: "tool", title: say("Remove"), ariaLabel: say("Remove attachment {1}", number) }, "×");
  button.addEventListener("click", () => {
    remove();
    (tray.matches(".files") ? tray.previousElementSibling : tray.closest("form").querySelector("[data-attach]")).focus();
  });
  return button;
};

// Turns a file field into a row with a thumbnail, which stays hidden until it has a file.
const prepareSlot = (input, number) => {
  const { parentNode: slot, nextElementSibling: line } = input;
  const { id, name, value, maxLength, dir, placeholder, ariaLabel } = line;
  const box = make("textarea", { id, name, value, maxLength, dir, placeholder, ariaLabel });
  line.replaceWith(make("span", { className: "thumbnail" }), box, removeButton(trayOf(input), number, () => {
    box.value = "";
    setFile(input, null);
  }));
  Object.assign(slot, { className: "attached", hidden: true });
  Object.assign(input, { hidden: true });
  const takeChosen = () => {
    const files = [...input.files];
    setFile(input, null);
    addFiles(input, files);
  };
  input.addEventListener("change", takeChosen);
  // The user may have chosen a file before this script was loaded.
  if (input.files[0]) takeChosen();
};

// The first slot of each tray, as the page had it.
const blankSlots = new WeakMap();
const addSlot = (tray) => {
  const [slot, fields] = [blankSlots.get(tray).cloneNode(true), fileFields(tray)];
  const number = fields.length + 1;
  for (const field of slot.children) {
    Object.assign(field, { value: "", ariaInvalid: null });
    for (const key of ["id", "name"]) field[key] &&= field[key].replace("1", number);
    field.ariaLabel = field.ariaLabel.replace(/ 1$/, ` ${number}`);
  }
  fields.at(-1).parentNode.after(slot);
  prepareSlot(slot.firstElementChild, all(".attached", tray).length + 1);
  return slot.firstElementChild;
};
const freeField = (tray) => fileFields(tray).find(({ files }) => !files[0]) || addSlot(tray);

// Makes the slot to which a draft's field belongs.
export const provideSlot = (form, name) => {
  const [, number, part = ""] = name.match(/^(?:picture|description)(\d\d?)(-\d+)?$/) || [];
  const first = number && form.elements[`picture1${part}`];
  while (first && fileFields(trayOf(first)).length < number) addSlot(trayOf(first));
};

const prepareTray = (tray) => {
  const kept = all(".keep", tray);
  kept.forEach((label, number) => {
    label.hidden = true;
    label.after(removeButton(tray, number + 1, () => {
      label.parentNode.remove();
      changed(tray.closest("form"));
    }));
  });
  blankSlots.set(tray, tray.querySelector(".slot").cloneNode(true));
  fileFields(tray).forEach((input, number) => prepareSlot(input, kept.length + number + 1));
  tray.closest("form").addEventListener("input", () => tray.classList.toggle("many", countAttached(tray) > 4));
};

const chooseFile = (tray) => freeField(tray).click();

// A later post of a thread gets the limits of the first post, and a button for its files.
const preparePart = (tray, icon) => {
  const [[input], first] = [fileFields(tray), filesPanel(tray.closest("form"))];
  const button = make("button", { type: "button", className: "tool", ariaLabel: input.ariaLabel, title: input.ariaLabel }, icon.cloneNode(true));
  button.addEventListener("click", () => chooseFile(tray));
  tray.before(button);
  input.accept = first.dataset.types;
  input.dataset.most = first.dataset.most;
};

// Lets the user choose, drop or paste files, each with its description beside it.
export const prepareAttachments = (form) => {
  const tool = form.querySelector("[data-opens=files]")?.parentNode;
  if (!tool) return;
  const hint = form.querySelector("[data-panel=files] > p");
  const button = make("button", { type: "button", className: "tool", ariaLabel: tool.title, title: hint.textContent }, tool.lastChild);
  button.dataset.attach = "";
  hint.hidden = true;
  tool.replaceWith(button);
  batches.set(form, []);
  form.querySelector(".sending").before(make("div", { className: "upload", role: "status" }));
  button.addEventListener("click", () => {
    // People whose chooser offers no videos must learn why.
    hint.hidden = Boolean(hint.parentNode.dataset.video);
    chooseFile(firstTray(form));
  });
  for (const tray of all(".files", form)) preparePart(tray, button.lastChild);
  all("[data-tray], .files", form).forEach(prepareTray);

  form.addEventListener("paste", (event) => {
    const { types, files } = event.clipboardData;
    // Text that was copied in another program may come with a picture of itself.
    if (types.includes("text/plain") || !files[0]) return;
    event.preventDefault();
    addFiles(event.target, files);
  });
  for (const kind of ["dragover", "dragleave", "drop"]) {
    form.addEventListener(kind, (event) => {
      if (!event.dataTransfer.types.includes("Files")) return;
      event.preventDefault();
      form.classList.toggle("dropping", kind === "dragover");
      if (kind === "drop") addFiles(event.target, event.dataTransfer.files);
    });
  }
};
