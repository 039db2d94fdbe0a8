// The script's texts in the reader's language. The English texts are the keys: see `ScriptTexts`.
const texts = {};
export const learnTexts = (element) => Object.assign(texts, JSON.parse(element.dataset.texts || "{}"));
learnTexts(document.body);
export const { lang, dir } = document.documentElement;
const plural = new Intl.PluralRules(lang);

export const all = (selector, root = document) => Array.from(root.querySelectorAll(selector));

// The first value chooses the plural form.
export const say = (text, ...values) => {
  const forms = texts[text] || {};
  const form = typeof values[0] === "number" ? plural.select(values[0]) : "other";
  return (forms[form] || forms.other || text).replace(/\{(\d)\}/g, (_, place) => values[place - 1]);
};

// Creates an element with its properties and children.
export const make = (name, fields, ...children) => {
  const element = Object.assign(document.createElement(name), fields);
  element.append(...children);
  return element;
};

export const parse = (html) => new DOMParser().parseFromString(html, "text/html");

// The heading and the message of an error page.
export const problem = (page) => all("main h1, main h1 + p", page).map((one) => one.textContent).join(" – ");

// A browser may refuse all access to its storage, even reading.
const remembering = (storage) => ({
  get: (name) => {
    try {
      return storage().getItem(name);
    } catch {
      return null;
    }
  },
  set: (name, value) => {
    try {
      if (value) storage().setItem(name, value);
      else storage().removeItem(name);
    } catch { /* it has none */ }
  },
  names: () => {
    try {
      return Object.keys(storage());
    } catch {
      return [];
    }
  },
});
export const memory = remembering(() => localStorage);
// This storage ends with the tab.
export const tabMemory = remembering(() => sessionStorage);
