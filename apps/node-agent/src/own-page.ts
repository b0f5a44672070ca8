import type { EndpointsApp } from "@ringrift/endpoints";
import { commandName, withCommandName } from "@ringrift/presentation/internal";
import type { OpenFault, StatusDocument } from "@ringrift/protocol";
import { html } from "hono/html";
import type { HtmlEscapedString } from "hono/utils/html";

type Markup = HtmlEscapedString | Promise<HtmlEscapedString>;

export interface OwnPageParts {
  status(): StatusDocument;
  servers(): readonly { readonly url: string }[];
  /** Only who has the token may read, and this page cannot ask for it. */
  readonly isClosed: boolean;
}

/** `GET /` of an agent: what is wrong with this node, and where the page of the cluster is. */
export function addOwnPage(app: EndpointsApp, parts: OwnPageParts): void {
  app.get("/", (context) =>
    context.html(pageOf(parts), 200, {
      "content-security-policy": "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'",
    }),
  );
}

const style =
  ":root{color-scheme:light dark}body{font:16px/1.5 system-ui,sans-serif;max-width:42rem;margin:auto;padding:1.5rem}h1{font-size:1.5rem}li{margin:.7rem 0}";

function pageOf({ status, servers, isClosed }: OwnPageParts): Markup {
  const now = isClosed ? null : status();
  const [node] = now?.nodes.filter(({ id }) => id === now.node.id) ?? [];
  return html`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1">
<meta http-equiv="refresh" content="5"><title>${now?.node.id ?? "node"} · RingRift Health</title>
<style>${style}</style></head><body>
${now === null ? html`<h1>RingRift Health agent: API token required</h1>` : html`<h1>${now.headline.title}</h1>`}
<ul>${(node?.faults ?? []).map(faultItem)}</ul>
${isClosed ? "" : html`<p>Cluster dashboard: ${servers().map(({ url }) => html`<a href="${pageUrl(url)}">${pageUrl(url)}</a> `)}</p>`}
<p>To check this node, run: <code>${typed("ringrift scan")}</code></p>
</body></html>`;
}

function faultItem({ summary, action, evidence }: OpenFault): Markup {
  return html`<li><b>${summary}</b><br>${typed(action)} ${evidence ?? ""}</li>`;
}

/** With commands that people can type as they stand. */
function typed(text: string): string {
  return withCommandName(text, commandName(process.env));
}

/** `http://coord-1:8790/` of `ws://coord-1:8790/mesh`. */
function pageUrl(server: string): string {
  return new URL("/", server.replace(/^ws/, "http")).href;
}
