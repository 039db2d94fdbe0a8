import { make, say } from "./texts.js";

// An app on an iPhone's Home Screen shows a PDF without any way back. So a dialog hands the file to the share sheet, which opens and saves it.
const offerFile = async (link) => {
  const name = link.firstChild.textContent;
  const state = make("p", { role: "status" }, say("Loading…"));
  const form = make("form", { method: "dialog", className: "actions" }, make("button", { className: "button plain" }, say("Close")));
  const dialog = make("dialog", { ariaLabel: name, onclose: () => dialog.remove() }, make("h2", { dir: "auto" }, name), state, form);
  document.body.append(dialog);
  dialog.showModal();
  const fail = (error) => {
    if (error.name !== "AbortError") state.textContent = say("This file could not be opened. Try again.");
  };
  try {
    // A redirection leads to the sign-in page.
    const reply = await fetch(link.href, { redirect: "error" });
    if (!reply.ok) throw reply;
    const files = [new File([await reply.blob()], name, { type: "application/pdf" })];
    const canShare = navigator.canShare?.({ files });
    state.textContent = "";
    if (!canShare || !navigator.standalone) form.prepend(make("a", { className: "button", href: link.href, target: "_blank" }, say("Download")));
    // Sharing needs a tap of its own, because the first one has expired during the download.
    if (canShare) form.prepend(make("button", { type: "button", className: "button", onclick: () => navigator.share({ files }).catch(fail) }, say("Open or save")));
    form.firstChild.focus();
  } catch (error) {
    fail(error);
  }
};

document.addEventListener("click", (event) => {
  const link = event.target.closest("a.download");
  if (!link) return;
  event.preventDefault();
  offerFile(link);
});
