import { faultCatalog } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { addRunbookRoutes } from "./runbook-route.ts";

const app = createApp();
addRunbookRoutes(app);
const ask = async (path: string) => {
  const answer = await app.request(`http://127.0.0.1${path}`);
  return { status: answer.status, headers: answer.headers, html: await answer.text() };
};

it("The page of a fault says what it means and what to do, without a script", async () => {
  const { status, headers, html } = await ask("/runbooks/gpu_lost");
  expect(status).toBe(200);
  expect(headers.get("content-type")).toMatch(/^text\/html/);
  expect(headers.get("content-security-policy")).toContain("default-src 'none'");
  expect(html).toContain("<h1>GPU lost</h1>");
  expect(html).toContain("Drain the node, then reboot it.");
  expect(html).toContain("<code>ringrift accept NODE</code>");
  expect(html).not.toContain("<script");
});

it("A kind that is not known is answered with the list of all, and never as HTML", async () => {
  const { status, html } = await ask("/runbooks/%3Cscript%3Ealert(1)%3C%2Fscript%3E");
  expect(status).toBe(404);
  expect(html).toContain("No runbook exists for <code>&lt;script&gt;alert(1)&lt;/script&gt;</code>.");
  for (const kind of Object.keys(faultCatalog)) expect(html).toContain(`id="${kind}"`);
  expect((await ask("/runbooks/constructor")).status).toBe(404);
});

const manualLinks = async (kind: string): Promise<string[]> => {
  const { html } = await ask(`/runbooks/${kind}`);
  return [...html.matchAll(/<li><a href="\.\.\/manual\/([^"]+)"/g)].map(([, page = ""]) => page);
};

it.each(["custom:scratch-space", "custom%3Ascratch-space"])(
  "The alert of a user's own check or rule has a page: %s",
  async (kind) => {
    const { status, html } = await ask(`/runbooks/${kind}`);
    expect(status).toBe(200);
    expect(html).toContain("<h1>Custom check or rule: scratch-space</h1>");
    expect(await manualLinks(kind)).toEqual(["custom-checks", "rules", "alerts"]);
  },
);

it.each(["custom:", "custom:x%60.%20Run%20%60reboot", "other:scratch"])(
  "No check or rule can have the kind %s, so it has no page",
  async (kind) => {
    expect((await ask(`/runbooks/${kind}`)).status).toBe(404);
  },
);

it.each([
  ["gpu_lost", ["recovery", "checks", "alerts", "rules"]],
  ["job_stuck", ["training", "alerts", "rules"]],
  ["stage_overdue", ["pipeline", "alerts", "rules"]],
  ["daemon_crash_loop", ["daemons", "alerts", "rules"]],
  ["gpu_program_error", ["rules"]],
])("The page of %s leads on to %j", async (kind, pages) => {
  expect(await manualLinks(kind)).toEqual(pages);
});

it("A page of the manual that the text of a fault names is a link", async () => {
  const { html } = await ask("/runbooks/job_may_be_stuck");
  expect(html).toContain('<a href="../manual/training"><code>ringrift manual training</code></a>');
});
