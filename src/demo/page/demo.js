/* The demo's page: fetches the state twice a second, and re-renders the parts that have changed. */
import { chooseTour, guide } from "./guide.js";
import { TOURS } from "./tours.js";

const PEOPLE = { alice: "responder", bob: "approver", carol: "approver" };
const ABOUT = { prod: "unsealed with key shares", payments: "auto-unsealed by a cloud KMS" };
const byId = (id) => document.getElementById(id);
const chat = byId("chat").contentWindow;

function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

/** Leaves a part alone while it is the same, so that a button is not replaced under the pointer. */
function fill(container, ...children) {
  const fresh = element("div", {}, ...children);
  if (fresh.innerHTML !== container.innerHTML) container.replaceChildren(...fresh.childNodes);
}

/** The chat keeps its person in its address, and has a list of people of its own. */
function chosenPerson() {
  return (new URLSearchParams(chat.location.search).get("as") ?? "U0ALICE").slice(2).toLowerCase();
}

function renderPeople() {
  const chosen = chosenPerson();
  document.cookie = `demo-person=${chosen}; path=/; samesite=strict`;
  const choose = (name) => {
    const query = new URLSearchParams(chat.location.search);
    query.set("as", `U0${name.toUpperCase()}`);
    chat.location.replace(`/?${query}`);
  };
  const buttons = Object.entries(PEOPLE).map(([name, role]) =>
    element("button", { ariaPressed: String(name === chosen), onclick: () => choose(name) }, `${name}, ${role}`),
  );
  fill(byId("people"), ...buttons);
}

/** The buttons that are at work. A real server takes seconds to start, which invites a second press. */
const busy = new Set();

async function press(id) {
  if (busy.has(id)) return;
  busy.add(id);
  const response = await fetch(`/demo/press?id=${id}`, { method: "POST" }).finally(() => busy.delete(id));
  Object.assign(byId("trouble"), { hidden: response.ok, textContent: await response.text() });
}

function renderButtons(buttons) {
  return buttons.map(({ id, cluster, node, name, isOn }) =>
    element(
      "button",
      { className: isOn ? "on" : "", ariaLabel: `${name}: ${node ?? cluster}`, onclick: () => press(id) },
      name,
    ),
  );
}

/** Every tour begins in the channel, as alice: an approver cannot approve their own run. */
function beginTour(name) {
  chooseTour(name);
  chat.location.replace("/?as=U0ALICE");
}

function renderGuide({ tour, place, text, button, advance, runId }) {
  const tours = Object.keys(TOURS).map((name) =>
    element("button", { ariaPressed: String(name === tour), onclick: () => beginTour(name) }, name),
  );
  const next = (label, onclick) =>
    element("button", { className: "next", value: place, disabled: busy.size > 0, onclick }, label);
  const actions = [
    button && next(button.node ? `${button.name} (${button.node})` : button.name, () => press(button.id)),
    advance && next("Next", advance),
    runId && element("a", { href: `/web/incidents/${runId}`, target: "_blank" }, "Open the incident"),
  ];
  fill(byId("tours"), ...tours);
  fill(byId("guide-place"), place);
  fill(byId("guide-text"), text);
  fill(byId("guide-action"), ...actions.filter(Boolean));
}

const changes = new Map();

/** A value stays marked for five seconds after it has changed. */
function renderMetric({ name, labels, value }) {
  const shown = Object.entries(labels).filter(([label]) => label === "vault_node" || label === "problem");
  const series = shown.length === 0 ? name : `${name}{${shown.map(([label, text]) => `${label}="${text}"`).join(",")}}`;
  const key = `${labels.vault_cluster} ${series}`;
  const before = changes.get(key);
  if (before?.value !== value)
    changes.set(key, { value, at: before || name === "sealwatch_problem" ? performance.now() : -Infinity });
  return element(
    "li",
    { className: performance.now() - changes.get(key).at < 5000 ? "changed" : "" },
    `${series} ${value}`,
  );
}

function renderCluster(cluster, state) {
  const buttons = Map.groupBy(
    state.buttons.filter((button) => button.cluster === cluster),
    ({ node }) => node,
  );
  const nodes = state.nodes
    .filter((node) => node.cluster === cluster)
    .map(({ name, state: status }) =>
      element(
        "div",
        { className: "node" },
        element("b", {}, name),
        element("span", { className: `chip ${status}` }, status),
        element("div", {}, ...renderButtons(buttons.get(name) ?? [])),
      ),
    );
  const metrics = state.metrics.filter(({ labels }) => labels.vault_cluster === cluster).map(renderMetric);
  const parts = [
    [
      element("h2", {}, `${cluster} `, element("span", {}, ABOUT[cluster])),
      ...nodes,
      element("div", {}, ...renderButtons(buttons.get(undefined) ?? [])),
    ],
    [element("ul", { className: "metrics" }, ...metrics)],
  ];
  const section =
    byId(cluster) ??
    byId("clusters").appendChild(element("section", { id: cluster }, element("div", {}), element("div", {})));
  parts.forEach((children, index) => fill(section.children[index], ...children));
}

function render(state) {
  renderGuide(guide(state));
  const alerts = state.alerts.map(({ name, cluster, node }) =>
    element("li", {}, element("span", { className: "chip" }, "firing"), `${name}: ${node ?? cluster}`),
  );
  fill(byId("alerts"), ...(alerts.length === 0 ? [element("li", {}, "None fires. Press a fault below.")] : alerts));
  for (const cluster of Object.keys(ABOUT)) renderCluster(cluster, state);
  renderPeople();
}

async function watch() {
  const state = await fetch("/demo/state").then(
    async (response) => await response.json(),
    () => undefined,
  );
  if (state === undefined) Object.assign(byId("trouble"), { hidden: false, textContent: "The demo has ended." });
  else {
    render(state);
    setTimeout(() => void watch(), 500);
  }
}

await watch();
