// Steps through the runs in the page's data: see RecordingJSON.swift. Recordings before release 0.4.0 lack the fields that have defaults here.
const part = (id) => document.getElementById(id);
const { title, introduction, questions, runs, values } = JSON.parse(part("data").textContent);
const SHOWN_ENTRIES = 24;
const NO_MEMBERS = { voters: [], oldVoters: [], learners: [] };
const ENDINGS = ["violation", "harm"];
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

// The servers in use, each with its number in the recording.
const serversOf = (step) => step.servers.map((one, number) => {
  const server = { votes: [], followers: [], synced: Infinity, ...values[one], number };
  const members = values[server.members] ?? NO_MEMBERS;
  const [left, longest] = values[step.timers]?.[number] ?? [];
  const role = server.role === "follower" && members.learners.includes(server.name) ? "learner" : server.role;
  return { ...server, role, members, log: server.log.map((entry) => values[entry]), timer: longest && { left, share: left / longest } };
}).filter(({ role }) => role !== "unused");

const isStanding = ({ role }) => role.endsWith("candidate");
const voterSets = ({ members }) => [members.oldVoters, members.voters].filter((voters) => voters.length);

// One line for all servers that have the same text.
const grouped = (servers, textOf) => [...new Set(servers.map(textOf))].map((text) =>
  `${servers.filter((server) => textOf(server) === text).map(({ name }) => name).join(", ")} — ${text}`);

const drawServer = (server, point) => {
  const { name, role, term, timer, votes } = server;
  const ring = timer ? draw("circle", { r: 39, class: "timer", pathLength: 100, "stroke-dasharray": `${100 * timer.share} 100`, transform: "rotate(-90)" }) : "";
  const ballots = (isStanding(server) ? voterSets(server) : []).flatMap((voters, row) => voters.map((voter, column) =>
    draw("circle", { r: 3, cx: 8 * column - 4 * (voters.length - 1), cy: 21 + 7 * row, class: votes.includes(voter) ? "ballot granted" : "ballot" })));
  const lines = [draw("text", { y: -13, class: "name" }, name), draw("text", { y: 1, class: "role" }, role), draw("text", { y: 14 }, `term ${term}`)];
  return draw("g", { class: role, transform: `translate(${point})` }, draw("circle", { r: 35, class: "body" }), ring, ...lines, ...ballots);
};

const showMap = (servers, messages, step) => {
  const used = servers.map(({ number }) => number);
  const point = (number) => {
    const angle = 2 * Math.PI * used.indexOf(number) / used.length;
    return [190 + 145 * Math.sin(angle), 165 - 120 * Math.cos(angle)];
  };
  // Moves a shape onto a link, from 0 beside the first server to 1 beside the second.
  const along = (from, to, share) => {
    const [x, y] = point(to).map((value, axis) => value - point(from)[axis]);
    return `translate(${point(from)}) rotate(${Math.atan2(y, x) * 180 / Math.PI}) translate(${52 + share * (Math.hypot(x, y) - 104)})`;
  };
  const links = used.flatMap((one) => used.filter((other) => other > one).flatMap((other) => {
    const [[x1, y1], [x2, y2]] = [point(one), point(other)];
    const isCut = values[step.cuts].some(([a, b]) => a === one && b === other);
    const cross = draw("text", { x: (x1 + x2) / 2, y: (y1 + y2) / 2 + 5, class: "cross" }, "×");
    return [draw("line", { x1, y1, x2, y2, class: isCut ? "cut" : "" }), isCut ? cross : ""];
  }));
  const barriers = (values[step.oneWayCuts] ?? []).filter((pair) => pair.every((number) => used.includes(number))).map(([from, to]) =>
    draw("text", { y: 5, class: "cross", transform: along(from, to, 0.5) }, "⇥"));
  const arrows = messages.map(({ from, to, kind = "other", sent, arrives }) =>
    draw("path", { d: "M-8-7 9 0-8 7z", class: kind, transform: along(from, to, (step.time - sent) / (arrives - sent) || 0) }));
  part("map").replaceChildren(...links, ...barriers, ...arrows, ...servers.map((server) => drawServer(server, point(server.number))));
  part("map").setAttribute("aria-label", servers.map(({ name, role, term }) => `${name} is ${role} in term ${term}`).join("; "));
};

const headRow = (texts) => make("tr", {}, ...texts.map((text) => make("th", { scope: "col" }, text)));

const logCell = ({ log, commit, snapshot, synced }, index) => {
  if (index <= snapshot) return make("td", { class: "saved" }, "▪");
  const entry = log.find((one) => one.index === index);
  // The recording has only the end of a long log.
  if (!entry) return make("td", {}, index < log[0]?.index ? "…" : "");
  const classes = `entry term-${entry.term % 5}${index <= commit ? " committed" : ""}${index > synced ? " unsynced" : ""}`;
  return make("td", { class: classes, title: entry.words }, `${entry.term}${index <= commit ? " ✓" : ""}`, make("small", {}, entry.label ?? ""));
};

const showLogs = (servers) => {
  const last = Math.max(1, ...servers.map(({ log, snapshot }) => Math.max(snapshot, log.at(-1)?.index ?? 0)));
  const indices = Array.from({ length: Math.min(last, SHOWN_ENTRIES) }, (_, back) => last - back).toReversed();
  const rows = servers.map((server) => {
    const { name, role, term, timer } = server;
    const facts = make("small", {}, `term ${term}${timer ? `, timer ${timer.left} ms` : ""}`);
    const bar = make("div", { class: "timer", style: `width: ${100 * (timer?.share ?? 0)}%` });
    const head = make("th", { scope: "row" }, make("b", {}, name), ` ${role}`, facts, bar);
    return make("tr", { class: role }, head, ...indices.map((index) => logCell(server, index)));
  });
  part("logs").replaceChildren(make("thead", {}, headRow(["log index", ...indices])), make("tbody", {}, ...rows));
  part("log-window").scrollLeft = part("log-window").scrollWidth;
  const entries = [...new Set(servers.flatMap(({ log }) => log))].filter(({ index }) => index >= indices[0]);
  list("entries", entries.toSorted((a, b) => b.index - a.index || b.term - a.term).map(({ index, term, words }) => `${index}, of term ${term}: ${words}`));
};

const leaderTable = ({ name, term, commit, followers }) => {
  const row = (heading, field) => make("tr", {}, make("th", { scope: "row" }, heading), ...followers.map((one) => make("td", {}, one[field])));
  const table = make("table", {}, headRow(["for", ...followers.map((one) => one.name)]), row("nextIndex", "next"), row("matchIndex", "match"));
  return make("section", {}, make("h2", {}, `Leader ${name} of term ${term}: commitIndex ${commit}`), table);
};

const showVotes = (servers) => {
  const tallies = servers.filter(isStanding).map((server) => {
    const sets = voterSets(server);
    const counts = sets.map((voters, number) =>
      `${voters.filter((voter) => server.votes.includes(voter)).length} of ${voters.length}${sets.length > 1 ? [" old", " new"][number] : ""}`);
    return counts.length && `${server.name} has counted ${counts.join(" and ")} ${server.role === "candidate" ? "votes" : "pre-votes"}`;
  });
  list("votes", [...tallies.filter(Boolean), ...grouped(servers, ({ vote, term }) => `${vote ? `voted for ${vote}` : "no vote cast"} in term ${term}`)]);
};

const showTuples = (servers, step) => {
  const running = servers.filter(({ tuples }) => tuples);
  part("tuples-title").textContent = running.length ? "Tuples of the running servers" : "Committed tuples";
  list("tuples", running.length ? grouped(running, ({ tuples }) => tuples.join(" ") || "none") : values[step.tuples]);
  list("takes", values[step.takes]);
};

const show = (wanted) => {
  place = Math.max(0, Math.min(run.steps.length - 1, wanted));
  const step = run.steps[place];
  const servers = serversOf(step);
  const nameOf = (wantedNumber) => servers.find(({ number }) => number === wantedNumber)?.name;
  const messages = step.messages.map((one) => values[one]).filter(({ from, to }) => nameOf(from) && nameOf(to));
  part("place").max = run.steps.length - 1;
  part("place").value = place;
  part("where").textContent = `step ${run.omitted + place + 1} of ${run.omitted + run.steps.length}, ${(step.time / 1000).toFixed(1)} ms`;
  part("sentence").textContent = step.text;
  part("sentence").className = step.kind;
  const story = run.steps.slice(0, place + 1).findLast(({ kind }) => kind === "story");
  const omitted = run.omitted ? `The steps before step ${run.omitted + 1} are left out.` : "";
  part("story").textContent = story === step ? "" : story?.text ?? omitted;
  const broken = run.steps.slice(0, place).findIndex(({ kind }) => kind === "violation");
  part("broken").textContent = broken < 0 ? "" : `An invariant was broken at step ${run.omitted + broken + 1}.`;
  showMap(servers, messages, step);
  showLogs(servers);
  showVotes(servers);
  showTuples(servers, step);
  part("leaders").replaceChildren(...servers.filter(({ followers }) => followers.length).map(leaderTable));
  part("configurations").hidden = servers.every(({ members }) => members === NO_MEMBERS);
  list("members", grouped(servers, ({ members }) => members.words));
  list("messages", messages.map(({ from, to, words }) => `${nameOf(from)} → ${nameOf(to)}: ${words}`));
};

// A long sentence stays longer.
const play = (isOn) => {
  clearTimeout(player);
  const advance = () => {
    show(place + 1);
    play(place < run.steps.length - 1);
  };
  player = isOn ? setTimeout(advance, 600 + 20 * run.steps[place].text.length) : 0;
  part("play").textContent = isOn ? "Pause" : "Play";
};

const hasStory = () => run.steps.some(({ kind }) => kind === "story");

// A part begins with a lesson's sentence. Other runs have only their faults.
const skip = (way) => {
  const stops = [hasStory() ? "story" : "fault", ...ENDINGS];
  let next = place + way;
  while (run.steps[next] && !stops.includes(run.steps[next].kind)) next += way;
  show(next);
};

const choose = (chosen) => {
  run = chosen;
  runs.forEach((one, number) => part("runs").children[number].setAttribute("aria-pressed", one === run));
  // A failing seed opens at the step that broke the invariant.
  show(!hasStory() && ENDINGS.includes(run.steps.at(-1).kind) ? run.steps.length : run.opening ?? 0);
};

const actions = { earlier: () => skip(-1), back: () => show(place - 1), play: () => play(!player), forward: () => show(place + 1), later: () => skip(1) };
const keys = {
  ArrowLeft: actions.back, ArrowRight: actions.forward, PageUp: actions.earlier, PageDown: actions.later, p: actions.play,
  Home: () => show(place > run.opening ? run.opening : 0), End: () => show(run.steps.length),
};
for (const [id, action] of Object.entries(actions)) part(id).addEventListener("click", action);
part("place").addEventListener("input", ({ target }) => show(Number(target.value)));
document.addEventListener("keydown", (event) => {
  if (!keys[event.key] || event.altKey || event.ctrlKey || event.metaKey) return;
  // If the logs have the focus, the arrow keys scroll them.
  const logs = part("log-window");
  if (event.target === logs && event.key.startsWith("Arrow") && logs.scrollWidth > logs.clientWidth) return;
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
