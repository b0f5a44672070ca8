import { faultCatalog } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { addRunbookRoutes } from "./runbook-route.ts";

const app = createApp();
addRunbookRoutes(app);
const request = async (path: string) => {
  const response = await app.request(`http://127.0.0.1${path}`);
  return { status: response.status, headers: response.headers, html: await response.text() };
};

it("A runbook explains the fault and its recommended action, without scripts", async () => {
  const { status, headers, html } = await request("/runbooks/gpu_lost");
  expect(status).toBe(200);
  expect(headers.get("content-type")).toMatch(/^text\/html/);
  expect(headers.get("content-security-policy")).toContain("default-src 'none'");
  expect(html).toContain("<h1>GPU lost</h1>");
  expect(html).toContain("Drain the node, then reboot it.");
  expect(html).toContain("<code>ringrift accept NODE</code>");
  expect(html).not.toContain("<script");
});

it("An unknown kind is escaped, and returns the list of all kinds", async () => {
  const { status, html } = await request("/runbooks/%3Cscript%3Ealert(1)%3C%2Fscript%3E");
  expect(status).toBe(404);
  expect(html).toContain("No runbook exists for <code>&lt;script&gt;alert(1)&lt;/script&gt;</code>.");
  for (const kind of Object.keys(faultCatalog)) expect(html).toContain(`id="${kind}"`);
  expect((await request("/runbooks/constructor")).status).toBe(404);
});

const manualLinks = async (kind: string): Promise<string[]> => {
  const { html } = await request(`/runbooks/${kind}`);
  return [...html.matchAll(/<li><a href="\.\.\/manual\/([^"]+)"/g)].map(([, page = ""]) => page);
};

it.each(["custom:scratch-space", "custom%3Ascratch-space"])(
  "The alert of a user's own check or rule has a page: %s",
  async (kind) => {
    const { status, html } = await request(`/runbooks/${kind}`);
    expect(status).toBe(200);
    expect(html).toContain("<h1>Custom check or rule: scratch-space</h1>");
    expect(await manualLinks(kind)).toEqual(["custom-checks", "rules", "alerts"]);
  },
);

it.each(["custom:", "custom:x%60.%20Run%20%60reboot", "other:scratch"])(
  "No check or rule can have the kind %s, so it has no page",
  async (kind) => {
    expect((await request(`/runbooks/${kind}`)).status).toBe(404);
  },
);

it.each([
  ["gpu_lost", ["recovery", "checks", "alerts", "rules"]],
  ["job_stuck", ["training", "alerts", "rules"]],
  ["stage_overdue", ["pipeline", "alerts", "rules"]],
  ["daemon_crash_loop", ["daemons", "alerts", "rules"]],
  ["gpu_program_error", ["rules"]],
])("The runbook of %s links to %j", async (kind, pages) => {
  expect(await manualLinks(kind)).toEqual(pages);
});

it("A reference to a manual page becomes a link", async () => {
  const { html } = await request("/runbooks/job_may_be_stuck");
  expect(html).toContain('<a href="../manual/training"><code>ringrift manual training</code></a>');
});
