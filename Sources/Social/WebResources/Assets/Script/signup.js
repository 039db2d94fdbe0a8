import { all, make, say } from "./texts.js";

// A new password can be read before it is sent.
for (const field of all("[type=password][autocomplete=new-password]")) {
  const button = make("button", { type: "button", className: "link", ariaPressed: "false" }, say("Show"));
  button.addEventListener("click", () => {
    field.type = field.type === "text" ? "password" : "text";
    button.ariaPressed = String(field.type === "text");
  });
  field.form.addEventListener("submit", () => { field.type = "password"; });
  field.after(button);
}

// If the sign-up needs a user name, it suggests one, until the newcomer writes one.
const signUp = document.querySelector('[action="/signup"]')?.elements;
let suggestedName = "";
signUp?.display_name?.addEventListener("input", ({ target }) => {
  if (!signUp.name.required || signUp.name.value !== suggestedName) return;
  suggestedName = target.value.trim().toLowerCase().normalize("NFKD").replace(/\s+/g, "_").replace(/\W/g, "").replace(/^_+/, "").slice(0, 30);
  signUp.name.value = suggestedName;
});
