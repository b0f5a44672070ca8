import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { addApiRoutes } from "../api/api-routes.ts";
import { pageStyle } from "../api/page-style.ts";
import { createApp } from "../api/routes.test.kit.ts";
import { addDashboardRoute } from "../dashboard/dashboard-route.ts";
import { addRunbookRoutes } from "../runbooks/runbook-route.ts";
import { addManualRoutes } from "./manual-route.ts";

const repository = join(import.meta.dirname, "../../../..");
/** Readers have no token, and come through a proxy that adds a path. */
const proxy = "http://127.0.0.1/health/";
const app = createApp({ readToken: "a-token-that-no-reader-has" });
addDashboardRoute(app, { servers: () => [] });
addApiRoutes(app, { version: "1.2.3", publicUrl: null });
addRunbookRoutes(app);
addManualRoutes(app);

async function ask(path: string) {
  const answer = await app.request(`http://127.0.0.1/${path}`);
  const body = Buffer.from(await answer.arrayBuffer());
  const isPage = answer.headers.get("content-type")?.startsWith("text/html") === true && path !== "";
  return { status: answer.status, headers: answer.headers, body, html: isPage ? body.toString() : "" };
}

const reached = new Map<string, Awaited<ReturnType<typeof ask>>>();
const deadLinks: string[] = [];

/** @returns what is wrong with a link; null for nothing */
async function follow(from: string, link: string): Promise<string | null> {
  const [address = "", anchor] = new URL(link, proxy + from).href.split("#");
  if (!address.startsWith(proxy)) return "leaves the server";
  const path = address.slice(proxy.length);
  const target = reached.get(path) ?? (await ask(path));
  reached.set(path, target);
  if (target.status !== 200 && !link.startsWith("#")) return `gives ${target.status}`;
  const hasAnchor = anchor === undefined || target.html.includes(` id="${decodeURIComponent(anchor)}"`);
  return hasAnchor ? null : "has no such anchor";
}

beforeAll(async () => {
  for (const path of [
    "manual",
    "manual/",
    "manual/no/such/page",
    "runbooks/none",
    "runbooks/custom:scratch",
    "manual?q=drain",
  ])
    reached.set(path, await ask(path));
  for (const [from, { html }] of reached)
    for (const [, link = ""] of html.matchAll(/ (?:href(?!="(?:https:|data:))|src|action)="([^"]*)"/g)) {
      const wrong = await follow(from, link);
      if (wrong !== null) deadLinks.push(`${from}: ${link} ${wrong}`);
    }
});

it("has every page, anchor and picture that a page links to, without a token and behind a proxy", () => {
  expect(deadLinks).toEqual([]);
});

it("leads from its start page to every file of docs/, and to the runbook of each fault", () => {
  const written = readdirSync(join(repository, "docs"), { recursive: true, encoding: "utf8" })
    .filter((name) => /\/.*(?<!runbooks)\.md$/.test(name))
    .map((name) => `manual/${name.replace(/^[^/]*\/|\.md$/g, "")}`);
  const others = ["manual/about", "manual/apps/node-agent", "manual/packages/daemon-supervisor"];
  expect([...written, "runbooks", ...others].filter((path) => !reached.has(path))).toEqual([]);
});

it("gives each page one title, a way to the live page, a foot with the manual, and only its own style", () => {
  for (const [path, { html, headers }] of reached) {
    if (html === "") continue;
    expect(html.match(/<h1[ >]/g), path).toHaveLength(1);
    expect(html, path).toMatch(/<footer>.*>Dashboard<.*>Manual<.*<\/footer>/);
    expect(html, path).not.toMatch(/<script| style="/);
    const style = createHash("sha256").update(/<style>(.*)<\/style>/s.exec(html)?.[1] ?? "");
    expect(headers.get("content-security-policy"), path).toContain(
      `default-src 'none'; style-src 'sha256-${style.digest("base64")}'; img-src 'self' data:;`,
    );
  }
});

it.each([
  ["live-page.png", "docs/images/live-page.png", "image/png"],
  ["deploy/prometheus/ringrift.rules.yml", "deploy/prometheus/ringrift.rules.yml", "text/plain"],
  ["deploy/prometheus/alertmanager.yml", "deploy/prometheus/alertmanager.yml", "text/plain"],
])("gives %s as it is in the repository", async (path, file, type) => {
  const { headers, body } = await ask(`manual/${path}`);
  expect(headers.get("content-type")).toContain(type);
  expect(body.equals(readFileSync(join(repository, file)))).toBe(true);
});

it.each([
  ["training.md", "manual/training"],
  ["docs/rules.md", "manual/rules"],
  ["docs/checks/README.md", "manual/checks"],
  ["docs/security/tls.md", "manual/tls"],
  ["CHANGELOG.md", "manual/changelog"],
  ["docs", "manual"],
])("finds a page by the name of its file too: %s", async (file, path) => {
  const titleOf = async (asked: string) => /<h1.*<\/h1>/.exec((await ask(asked)).html)?.[0] ?? asked;
  expect(await titleOf(`manual/${file}`)).toBe(await titleOf(path));
});

it.each([
  ["checks/gpu", "manual/checks#gpu"],
  ["docs/checks/kernel-log.md", "manual/checks#kernel-log"],
  ["mutual-tls", "manual/tls#mutual-tls"],
  ["stacks", "manual/hangs#stack-traces"],
  ["operators", "manual#operators"],
  ["runbooks", "runbooks"],
  ["runbooks/", "runbooks"],
  ["runbooks/gpu_lost", "runbooks/gpu_lost"],
  ["docs/runbooks/README.md", "runbooks"],
  ["docs/runbooks/gpu_lost.md", "runbooks/gpu_lost"],
])("leads from /manual/%s to /%s, also behind a proxy", async (from, to) => {
  const location = (await ask(`manual/${from}`)).headers.get("location") ?? "";
  expect(new URL(location, `${proxy}manual/${from}`).href).toBe(proxy + to);
  expect(await follow("", to)).toBeNull();
});

it("lists all pages beside each page, and opens the group of the current one", async () => {
  const side = /<nav class="side".*?<\/nav>/s.exec((await ask("manual/alerts")).html)?.[0] ?? "";
  expect(side).toContain('href="../manual/install"');
  expect(side.match(/<details open><summary>[^<]*/g)).toEqual(["<details open><summary>Operators"]);
  expect(side.match(/href="[^"]*" aria-current/g)).toEqual(['href="../manual/alerts" aria-current']);
});

it("shows what changed, and none of its comments", () => {
  const html = reached.get("manual/changelog")?.html;
  expect(html).toContain("Before you upgrade");
  expect(html).not.toContain(".changeset");
});

it.each(["%3Cb%3Ebold", "..%2Fpackage.json", "constructor", "checks/none", "runbooks/%2F%2Fexample.org"])(
  "answers /manual/%s with the list of its pages",
  async (name) => {
    const { status, html } = await ask(`manual/${name}`);
    expect(status).toBe(404);
    expect(html).toContain("</code> not found.");
    expect(html).toContain('../manual/install"');
    expect(html).not.toContain("<b>bold");
  },
);

it("searches sections and escapes the query", async () => {
  const { html } = await ask("manual?q=maintenance+window");
  expect(html).toContain('</h1><p><a href="./manual/alerts#silences-and-maintenance-windows">');
  const empty = await ask(`manual?q=${encodeURIComponent('"><zebra>')}`);
  expect(empty.html).toContain("No results");
  expect(empty.html).not.toContain("<zebra>");
});

it("opens no other path to a reader without the token", async () => {
  expect((await ask("manual/../status")).status).toBe(401);
});

it("has the colours of the live page, light and dark", () => {
  const colours = (style: string): string[] => style.replaceAll(" ", "").match(/--[\w-]+:#\w+/g) ?? [];
  const live = readFileSync(join(repository, "apps/dashboard/src/page/styles/1-base.css"), "utf8");
  expect(colours(pageStyle)).toEqual(
    colours(live).filter((one) => pageStyle.includes(one.replace(/#.*/, ""))),
  );
});
