// Steps through the runs in the page's data: see RunViewer.swift.
const part = (id) => document.getElementById(id);
const { title, introduction, questions, runs, values } = JSON.parse(part("data").textContent);
const SHOWN_ENTRIES = 14;
let run = runs[0];
let place = 0;
let player = 0;

const fill = (element, attributes, children) => {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children);
  return element;
};
const make = (name, attributes, ...children) => fill(document.createElement(name), attributes, children);
const draw = (name, attributes, ...children) => fill(document.createElementNS(part("map").namespaceURI, name), attributes, children);
const list = (id, texts) => part(id).replaceChildren(...texts.map((text) => make("li", {}, text)));
const roleOf = ({ role, term }) => `${role} in term ${term}`;

const showMap = (servers, messages, cuts) => {
  const used = servers.flatMap((server, number) => server.role === "unused" ? [] : [number]);
  const point = (number) => {
    const angle = 2 * Math.PI * used.indexOf(number) / used.length;
    return [180 + 135 * Math.sin(angle), 150 - 112 * Math.cos(angle)];
  };
  const between = (from, to, share) => point(from).map((value, axis) => value + share * (point(to)[axis] - value));
  const links = used.flatMap((one) => used.filter((other) => other > one).flatMap((other) => {
    const [[x1, y1], [x2, y2], [x, y]] = [point(one), point(other), between(one, other, 0.5)];
    const isCut = cuts.some(([a, b]) => a === one && b === other);
    return [draw("line", { x1, y1, x2, y2, class: isCut ? "cut" : "" }), isCut ? draw("text", { x, y: y + 5, class: "cross" }, "×") : ""];
  }));
  const arrows = messages.map(({ from, to }) => {
    const [[x1, y1], [x2, y2]] = [point(from), point(to)];
    return draw("path", { d: "M-8-7 9 0-8 7z", transform: `translate(${between(from, to, 0.42)}) rotate(${Math.atan2(y2 - y1, x2 - x1) * 180 / Math.PI})` });
  });
  const circles = used.map((number) => {
    const { name, role, term } = servers[number];
    const lines = [draw("text", { y: -9, class: "name" }, name), draw("text", { y: 6, class: "role" }, role), draw("text", { y: 19 }, `term ${term}`)];
    return draw("g", { class: role, transform: `translate(${point(number)})` }, draw("circle", { r: 35 }), ...lines);
  });
  part("map").replaceChildren(...links, ...arrows, ...circles);
  part("map").setAttribute("aria-label", used.map((number) => `${servers[number].name} is ${roleOf(servers[number])}`).join("; "));
};

const showLogs = (servers) => {
  const logs = servers.map(({ log }) => new Map(log.map((entry) => [values[entry].index, values[entry]])));
  const last = Math.max(1, ...servers.map(({ snapshot }) => snapshot), ...logs.flatMap((log) => [...log.keys()]));
  const rows = [];
  for (let index = Math.max(1, last - SHOWN_ENTRIES + 1); index <= last; index++) {
    const entries = logs.map((log) => log.get(index));
    const cells = entries.map((entry, number) => {
      const { commit, snapshot } = servers[number];
      if (index <= snapshot) return make("td", { class: "saved" }, "▪");
      if (!entry) return make("td", {});
      return make("td", { class: `entry term-${entry.term % 5}${index <= commit ? " committed" : ""}` }, `${entry.term}${index <= commit ? " ✓" : ""}`);
    });
    const different = new Map(entries.filter(Boolean).map(({ term, words }) => [term, words]));
    const words = [...different].map(([term, text]) => different.size > 1 ? `term ${term}: ${text}` : text).join(" / ");
    rows.push(make("tr", {}, make("th", { scope: "row" }, String(index)), ...cells, make("td", {}, words)));
  }
  const head = ["index", ...servers.map(({ name }) => name), "entry"].map((text) => make("th", { scope: "col" }, text));
  part("logs").replaceChildren(make("thead", {}, make("tr", {}, ...head)), make("tbody", {}, ...rows));
};

const show = (wanted) => {
  place = Math.max(0, Math.min(run.steps.length - 1, wanted));
  const step = run.steps[place];
  const [servers, messages] = [step.servers, step.messages].map((all) => all.map((one) => values[one]));
  part("place").max = run.steps.length - 1;
  part("place").value = place;
  part("where").textContent = `step ${run.omitted + place + 1} of ${run.omitted + run.steps.length}, ${(step.time / 1000).toFixed(1)} ms`;
  part("sentence").textContent = step.text;
  part("sentence").className = step.kind;
  const story = run.steps.slice(0, place + 1).findLast(({ kind }) => kind === "story");
  const omitted = run.omitted ? `The first ${run.omitted} steps are left out.` : "";
  part("story").textContent = story === step ? "" : story?.text ?? omitted;
  showMap(servers, messages, values[step.cuts]);
  showLogs(servers.filter(({ role }) => role !== "unused"));
  list("messages", messages.map(({ from, to, words }) => `${servers[from].name} → ${servers[to].name}: ${words}`));
  list("tuples", values[step.tuples]);
  list("takes", values[step.takes]);
};

const play = (isOn) => {
  clearInterval(player);
  player = isOn ? setInterval(() => place < run.steps.length - 1 ? show(place + 1) : play(false), 1200) : 0;
  part("play").textContent = isOn ? "Pause" : "Play";
};

// A part begins with a lesson's sentence. Other runs have only their faults.
const skip = (way) => {
  const kind = run.steps.some((step) => step.kind === "story") ? "story" : "fault";
  let next = place + way;
  while (run.steps[next] && run.steps[next].kind !== kind) next += way;
  show(next);
};

const choose = (chosen) => {
  run = chosen;
  runs.forEach((one, number) => part("runs").children[number].setAttribute("aria-pressed", one === run));
  // A failing seed opens at the step that broke the invariant.
  show(runs.length === 1 && run.steps.at(-1).kind === "violation" ? run.steps.length : 0);
};

const actions = { earlier: () => skip(-1), back: () => show(place - 1), play: () => play(!player), forward: () => show(place + 1), later: () => skip(1) };
const keys = {
  ArrowLeft: actions.back, ArrowRight: actions.forward, PageUp: actions.earlier, PageDown: actions.later, p: actions.play,
  Home: () => show(0), End: () => show(run.steps.length),
};
for (const [id, action] of Object.entries(actions)) part(id).addEventListener("click", action);
part("place").addEventListener("input", ({ target }) => show(Number(target.value)));
document.addEventListener("keydown", (event) => {
  if (!keys[event.key] || event.altKey || event.ctrlKey || event.metaKey || event.target.matches(".scroll")) return;
  event.preventDefault();
  keys[event.key]();
});

document.title = part("title").textContent = title;
part("introduction").textContent = introduction;
list("questions", questions);
part("ending").hidden = !questions.length;
for (const one of runs) part("runs").appendChild(make("button", {}, one.label)).addEventListener("click", () => choose(one));
if (runs.length === 1) part("runs").style.display = "none";
choose(run);
