import { html, type Page } from "../../lib/html.ts";
import type { Secret } from "../../lib/secret.ts";
import type { Actor } from "../../people/access/person.ts";
import type { Session } from "../../people/identity/sessions.ts";
import { timeTag } from "./text.ts";

export function accountPage({ id, name, role, groups, standing }: Actor, { identity, expiresAt }: Session): Page {
  const isListed = id === name;
  const fix = isListed ? "give you a role" : html`list you with <code>oidc: ${identity.subject}</code>`;
  const noRole = html`None. Ask the person who maintains sealwatch's configuration to ${fix}.`;
  const body = html`<h1>You are ${name}</h1>
    ${standing?.untold.map((clause) => html`<p class="banner warn">Note: ${clause}.</p>`)}
    <section><dl>
      <dt>Role</dt><dd>${role === undefined ? noRole : html`<b>${role}</b> <span class="soft">from ${standing?.source}</span>`}</dd>
      <dt>Groups</dt><dd>${groups.length === 0 ? "None." : groups.join(", ")}</dd>
      ${identity.received !== undefined && html`<dt>Claims received</dt><dd>${identity.received}</dd>`}
      ${identity.via !== "proxy" && html`<dt>Signed in until</dt><dd>${timeTag(expiresAt)}</dd>`}</dl>
      ${identity.via !== "proxy" && html`<form method="post" action="/sign-in/end"><button>Sign out</button></form>`}</section>
    <section><h2>Your assistant</h2>
      <p>With a token, an assistant may read what you may read, and start runs that only read. It can never approve or answer a run.</p>
      <form method="post" action="/sign-in/assistant"><button>Make a token for an assistant</button></form></section>`;
  return { title: name, body };
}

/** `message` reads `cannot …: why; what to do`. `next` is the page that the person wanted. */
export function signInFailedPage(message: string, next: string): Page {
  const [why = "", ...advice] = message.split("; ");
  const body = html`<h1>Sign-in failed</h1>
    <section class="alarm" role="alert"><p>${sentence(why)}</p>${advice.length > 0 && html`<p><b>${sentence(advice.join("; "))}</b></p>`}</section>
    <p><a href="/sign-in/begin?next=${encodeURIComponent(next)}">Try again</a></p>
    <p class="soft">Slack, and a terminal on sealwatch's host, work without this sign-in.</p>`;
  return { title: "Sign-in failed", body };
}

/** Leaves a leading name or key as it is spelled. */
function sentence(clause: string): string {
  return `${clause.replace(/^(?!sealwatch|\w+[._])\p{Ll}/u, (letter) => letter.toUpperCase())}.`;
}

export function terminalPage({ name }: Actor): Page {
  const body = html`<h1>Sign in a terminal</h1>
    <section class="call"><p>The terminal will start and approve runs as <b>${name}</b>. Go on only if <b>you yourself</b> have just typed <code>sealwatch login</code>.</p>
      <form method="post"><button class="go">Show the code</button></form></section>`;
  return { title: "Sign in a terminal", body };
}

export function terminalCodePage(code: string): Page {
  const body = html`<h1>Type this code into your terminal</h1>
    <section><pre>${code}</pre><p>It works once, for five minutes. <b>Give it to no other person.</b></p></section>`;
  return { title: "Your code", body };
}

export function assistantTokenPage(url: string, token: Secret, { identity, expiresAt }: Session): Page {
  const body = html`<h1>A token for your assistant</h1>
    <section><p>Add a server of the Model Context Protocol with this address:</p><pre>${url}</pre>
      <p>and this header:</p><pre>Authorization: Bearer ${token.reveal()}</pre>
      <p class="soft">It is shown only now. It works until ${timeTag(expiresAt)}${identity.via !== "proxy" && ", or until you sign out in this browser"}.</p></section>`;
  return { title: "A token for your assistant", body };
}
