import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import type { OpenFault } from "@ringrift/protocol";
import type { AlertList } from "@ringrift/protocol/internal";
import type { Browser, Page, Request } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { findFaults, looks, openForAxe } from "../harness/browser/axe.ts";
import { closePages, openPage, startBrowser } from "../harness/browser/browser.ts";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { MeshAgent } from "../harness/cluster/mesh-agent.ts";
import { startProgram, waitFor } from "../harness/cluster/program.ts";
import { startLargeFleet } from "../harness/fleet/large-fleet.ts";

const lost: OpenFault = {
  kind: "gpu_lost",
  subject: "gpu:0000:15:00.0",
  severity: "critical",
  summary: "GPU 5 fell off the bus (Xid 79)",
  action: "Drain the node, then reboot it.",
  alertAfterSeconds: 0,
  ageSeconds: 0,
};
const token = "a-token-for-tests";

let browser: Browser;
let cluster: Cluster;
const agents: MeshAgent[] = [];
const folder = mkdtempSync(join(tmpdir(), "ringrift-page-"));
const tokenFile = join(folder, "token");

beforeAll(async () => {
  const daemonsFile = join(folder, "daemons.yaml");
  writeFileSync(
    daemonsFile,
    "daemons:\n  - name: worker\n    command: [/bin/sh, -c, 'echo hello; exec sleep 1000']\n",
  );
  writeFileSync(tokenFile, `${token}\n`, { mode: 0o600 });
  browser = await startBrowser();
  cluster = await startCluster({
    servers: 3,
    agents: 1,
    serverEnv: { RINGRIFT_API_TOKEN_FILE: tokenFile },
    hostOf: (id, folder) => new TrainingHost(folder, { name: id }),
    agentEnv: { RINGRIFT_DAEMONS_FILE: daemonsFile },
  });
  await ready(cluster.servers);
});
afterEach(async ({ task }) => {
  await closePages(browser, task.result?.state);
});
afterAll(async () => {
  await browser?.close();
  await Promise.all(agents.map((agent) => agent.stop()));
  await stopCluster();
  rmSync(folder, { recursive: true, force: true });
});

async function stopCluster(): Promise<void> {
  // Daemons outlive an agent that is killed, and so would that of this test.
  await cluster?.agents[0]?.program.kill("SIGTERM");
  await cluster?.stop();
}

async function ready(servers: readonly Member[]): Promise<void> {
  for (const { id, url } of servers)
    await waitFor(`${id} to be ready`, async () =>
      (await fetch(`${url}/ready`)).status === 200 ? true : null,
    );
}

function server(index: number): Member {
  const member = cluster.servers[index];
  if (member === undefined) throw new Error(`there is no server ${index}`);
  return member;
}

async function addAgent(id: string, faults: readonly OpenFault[] = []): Promise<void> {
  const servers = cluster.servers.map(({ url }) => `${url.replace("http", "ws")}/mesh`).join(",");
  const agent = new MeshAgent({ id, servers, dataDir: folder, faults });
  agents.push(agent);
  await agent.start();
}

/** Stops an agent and takes its node out of the counts, so that the next test begins without it. */
async function removeAgent(id: string, index = 0): Promise<void> {
  const headers = { authorization: `Bearer ${token}` };
  await agents.pop()?.stop();
  // The servers refuse it while they have no leader.
  await waitFor(`${id} to be retired`, async () => {
    const answer = await fetch(`${server(index).url}/v1/nodes/${id}/retire`, { method: "POST", headers });
    return answer.ok ? true : null;
  });
}

const text = async (page: Page, wanted: string | RegExp): Promise<void> =>
  page.getByText(wanted).first().waitFor({ timeout: 20_000 });

/** Dialogs ignore shortcuts, and the live stream can show a change before the response closes its dialog. */
async function pressShortcut(page: Page, key: string): Promise<void> {
  await page.getByRole("dialog").waitFor({ state: "hidden" });
  await page.keyboard.press(key);
}

describe("the page", () => {
  it("shows a fault without a reload, with what to do, and loads nothing from elsewhere", async () => {
    const { url } = server(0);
    const { page, complaints, origins } = await openPage(browser, url);
    await text(page, "All 8 GPUs are in use");
    await addAgent("gpu-02", [lost]);
    await waitFor("the alert", async () => {
      const { alerts } = (await (await fetch(`${url}/v1/alerts`)).json()) as AlertList;
      return alerts.some(({ node }) => node === "gpu-02") ? true : null;
    });
    await page.getByRole("heading", { name: "1 GPU is lost" }).waitFor({ timeout: 20_000 });
    await text(page, "1 of 2 nodes needs attention.");
    const row = page.getByRole("article").filter({ hasText: "gpu-02" });
    expect(await row.textContent()).toMatch(/GPU 5 fell off the bus.*Drain the node\..*Reboot the node\./);
    expect(await page.title()).toMatch(/^1 GPU is lost/);
    expect(complaints).toEqual([]);
    // It reads on from another server while its own is slow.
    expect([...origins].filter((origin) => !cluster.servers.some((each) => each.url === origin))).toEqual([]);
  });

  it("has one row for the same fault on two nodes, which opens with the keyboard to show their names", async () => {
    await addAgent("gpu-03", [{ ...lost, summary: "GPU 2 fell off the bus (Xid 79)" }]);
    const { page } = await openPage(browser, server(0).url);
    const row = page.getByRole("article").filter({ hasText: "GPU lost (Xid 79)" });
    await row.getByRole("button", { name: "Acknowledge all 2" }).waitFor();
    await row.getByRole("button", { name: "2 nodes" }).press("Enter");
    await row.getByRole("link", { name: "gpu-03" }).waitFor();
    await removeAgent("gpu-03");
    await row.waitFor({ state: "detached" });
  });

  it("asks for the API token once, and then acknowledges and silences", async () => {
    const { page } = await openPage(browser, server(0).url);
    const row = page.getByRole("article").filter({ hasText: "gpu-02" });
    await row.getByRole("button", { name: "Acknowledge" }).click();
    const dialog = page.getByRole("dialog");
    await dialog.getByLabel("API token").fill("wrong");
    await dialog.getByRole("button", { name: "Sign in" }).click();
    await text(page, /Invalid API token/);
    await dialog.getByLabel("API token").fill(token);
    await dialog.getByRole("button", { name: "Sign in" }).click();
    await dialog.getByLabel("Your name").fill("Kim");
    await page.keyboard.press("Enter");
    await text(page, /^Acknowledged by Kim$/);
    await row.getByRole("button", { name: "Unacknowledge" }).click();
    // The row moves, which can swallow a click.
    await row.getByRole("button", { name: "Acknowledge", exact: true }).waitFor();
    await row.getByRole("button", { name: "Silence…" }).click();
    await dialog.getByRole("button", { name: "Custom reason…" }).click();
    await dialog.getByLabel("Reason").fill("being repaired");
    await dialog.getByRole("button", { name: "4 hours" }).click();
    await text(page, /Silenced by Kim until .*: being repaired/);
    await waitFor("another server to know it", async () => {
      const { alerts } = (await (await fetch(`${server(1).url}/v1/alerts`)).json()) as AlertList;
      return alerts.find(({ node }) => node === "gpu-02")?.silenced?.by === "Kim" ? true : null;
    });
    const [cookie] = await page.context().cookies();
    expect(cookie).toMatchObject({ httpOnly: true, sameSite: "Strict" });
    await pressShortcut(page, "a");
    await page.getByRole("region", { name: "Silences" }).getByRole("button", { name: "Expire" }).click();
    await page.getByRole("region", { name: "Silences" }).waitFor({ state: "detached" });
  });

  it("goes on with a drain after the sign-in has ended, and says why it cannot be done", async () => {
    const { page } = await openPage(browser, server(0).url);
    await page.getByRole("article").getByRole("button", { name: "Drain…" }).click();
    const dialog = page.getByRole("dialog");
    await dialog.getByLabel("API token").fill(token);
    await page.keyboard.press("Enter");
    await dialog.getByLabel("Reason").fill("new fans");
    await page.context().clearCookies();
    await dialog.getByRole("button", { name: "Drain" }).click();
    await dialog.getByLabel("API token").fill(token);
    await dialog.getByRole("button", { name: "Sign in" }).click();
    // Its host has no Slurm, or one that does not run.
    await dialog.getByRole("alert").getByText(/Slurm/).waitFor();
    expect(await dialog.getByLabel("Reason").inputValue()).toBe("new fans");
  });

  it("silences exactly the nodes of a row, and still calls for the next one", async () => {
    await addAgent("gpu-04", [lost]);
    const { page } = await openPage(browser, server(0).url);
    await page.getByRole("button", { name: "Silence all 2…" }).click();
    const dialog = page.getByRole("dialog");
    await dialog.getByLabel("API token").fill(token);
    await dialog.getByRole("button", { name: "Sign in" }).click();
    await dialog.getByRole("button", { name: "1 hour" }).click();
    const silenced = page.getByRole("article").filter({ hasText: /2 nodes.*Silenced/ });
    await silenced.waitFor();
    await addAgent("gpu-05", [lost]);
    await text(page, /1 of 4 nodes needs attention/);
    await page
      .getByRole("article")
      .filter({ hasText: /gpu-05.*Drain the node/ })
      .waitFor();
    await removeAgent("gpu-05");
    await removeAgent("gpu-04");
    await pressShortcut(page, "a");
    await page.getByRole("region", { name: "Silences" }).getByRole("button", { name: "Expire" }).click();
    await page.getByRole("region", { name: "Silences" }).waitFor({ state: "detached" });
  });

  it("shows what a daemon wrote, and restarts it", async () => {
    const { page } = await openPage(browser, `${server(0).url}/#/daemons`);
    await page.getByRole("button", { name: "Logs and restart…" }).click();
    const dialog = page.getByRole("dialog");
    await dialog.getByLabel("API token").fill(token);
    await dialog.getByRole("button", { name: "Sign in" }).click();
    await dialog.getByText("hello").first().waitFor();
    await dialog.getByRole("button", { name: "Restart worker" }).click();
    await waitFor("the second start", async () =>
      (await dialog.locator("pre").textContent())?.match(/hello/g)?.length === 2 ? true : null,
    );
  });

  it("shows each stage of the pipeline with its age, its limit and its last failure", async () => {
    const body = JSON.stringify({ loss: 2.1, success: false, error: "no space in /scratch" });
    await fetch(`${cluster.agents[0]?.url}/v1/pipeline/training`, { method: "POST", body });
    const { page } = await openPage(browser, `${server(0).url}/#/pipeline`);
    const row = page.getByRole("row").filter({ hasText: "training" });
    await row.waitFor({ timeout: 20_000 });
    expect(await row.textContent()).toMatch(
      /unknown.*never.*24 h.*reports.*2\.1 .* ago.*Failed .* ago: no space in/,
    );
  });

  it("opens a node, and a link shows a colleague the same", async () => {
    const { page } = await openPage(browser, server(0).url);
    await page.getByRole("link", { name: "gpu-02" }).first().click();
    await page.getByRole("heading", { name: "gpu-02", level: 1 }).waitFor();
    await text(page, "ssh gpu-02 sudo systemctl reboot");
    await page.goto(`${server(0).url}/#/alerts?q=nothing`);
    await text(page, "No open alerts match the search.");
    await page.getByLabel("Search alerts").fill("fell");
    await page.waitForURL(/#\/alerts\?q=fell$/);
    const colleague = await openPage(browser, page.url());
    expect(await colleague.page.getByLabel("Search alerts").inputValue()).toBe("fell");
    await text(colleague.page, "GPU 5 fell off the bus (Xid 79)");
  });

  it("can be used with the keyboard alone", async () => {
    const { page } = await openPage(browser, server(0).url);
    await text(page, "gpu-02");
    await page.keyboard.press("?");
    await page.getByRole("dialog", { name: "Keyboard shortcuts" }).waitFor();
    await page.keyboard.press("Escape");
    await pressShortcut(page, "/");
    await page.keyboard.type("fell off");
    await page.keyboard.press("Enter");
    await page.waitForURL(/#\/nodes\/gpu-02/);
    await page.getByRole("heading", { name: "gpu-02" }).waitFor();
    await page.keyboard.press("h");
    await page.getByRole("link", { name: "Configure notifications" }).waitFor();
    await page.getByRole("button", { name: "Skip to content" }).press("Enter");
    await page.keyboard.press("Tab");
    expect(await page.evaluate("document.activeElement.textContent")).toBe("Configure notifications");
  });

  it.each(looks)("has no fault that axe finds, %s and %i pixels wide", async (...look) => {
    const page = await openForAxe(browser, server(0).url, look);
    const others = ["jobs", "messages", "pipeline", "daemons", "events", "cluster"];
    for (const path of ["", "alerts", "nodes", "nodes/gpu-02", ...others]) {
      await page.evaluate(`location.hash = "#/${path}"`);
      await page.getByRole("heading", { level: 1 }).first().waitFor();
      await page.getByText("Loading…").first().waitFor({ state: "detached" });
      expect([path, await findFaults(page)]).toEqual([path, { violations: [], wide: 0 }]);
    }
  });

  it("holds no connection while nobody looks at it, and goes on when somebody does", async () => {
    const { page } = await openPage(browser, server(0).url);
    await text(page, "gpu-02");
    const turn = (isHidden: boolean): Promise<unknown> =>
      page.evaluate(`
        Object.defineProperty(document, "hidden", { configurable: true, value: ${isHidden} });
        document.dispatchEvent(new Event("visibilitychange"));`);
    const isStream = (request: Request): boolean => request.url().includes("/v1/live");
    const ended = page.waitForEvent("requestfailed", isStream);
    await turn(true);
    await ended;
    // Its tab is all that people see of it, and goes on saying how the cluster is.
    const title = await page.title();
    await page.waitForTimeout(7000);
    expect(await page.title()).toBe(title);
    const begun = page.waitForRequest(isStream);
    await turn(false);
    await begun;
    await page.getByText("Live, last updated at").waitFor({ state: "attached" });
  });

  it("reads on from another server when its own dies, and comes back to it", async () => {
    const { page } = await openPage(browser, server(0).url);
    await text(page, "gpu-02");
    await server(0).program.kill("SIGKILL");
    await text(page, /is unreachable\. Showing read-only data from/);
    await page
      .getByRole("link", { name: /quorum 2 of 3, can lose 0, leader .*, score/ })
      .waitFor({ timeout: 30_000 });
    await removeAgent("gpu-02", 1);
    await page.getByRole("table", { name: "GPUs of agent-1" }).waitFor();
    server(0).start();
    await page.getByText(/Showing read-only data from/).waitFor({ state: "detached", timeout: 30_000 });
    await page.getByRole("table", { name: "GPUs of agent-1" }).waitFor();
  });

  it("turns grey and says how old it is when no server answers", async () => {
    const { page } = await openPage(browser, server(0).url);
    await page.getByRole("table", { name: "GPUs of agent-1" }).waitFor();
    await Promise.all(cluster.servers.map(({ program }) => program.kill("SIGKILL")));
    await text(page, /No server has responded for \d+ s\. Showing the last known state\./);
    const filter = await page.evaluate('getComputedStyle(document.querySelector(".hero")).filter');
    expect(filter).toBe("grayscale(1)");
    for (const each of cluster.servers) each.start();
    await page.getByText(/No server has responded/).waitFor({ state: "detached", timeout: 60_000 });
  });

  it("asks people to sign in before they read, where reading needs the token", async () => {
    await stopCluster();
    cluster = await startCluster({
      servers: 1,
      agents: 0,
      serverEnv: { RINGRIFT_API_TOKEN_FILE: tokenFile, RINGRIFT_TOKEN_TO_READ: "true" },
    });
    const { url } = server(0);
    await ready(cluster.servers);
    expect((await fetch(`${url}/status`)).status).toBe(401);
    const { page } = await openPage(browser, url);
    await page.getByLabel("API token").fill(token);
    await page.getByRole("button", { name: "Sign in" }).click();
    await text(page, /No nodes have reported yet/);
  });
});

describe("the page of a host without GPUs that has just started", () => {
  beforeAll(async () => {
    await stopCluster();
    cluster = await startCluster({
      servers: 1,
      agents: 1,
      hostOf: (id, folder) => new TrainingHost(folder, { name: id, gpus: 0 }),
    });
    await ready(cluster.servers);
  });

  it.each(looks)("has no fault that axe finds, %s and %i pixels wide", async (...look) => {
    const page = await openForAxe(browser, server(0).url, look);
    await text(page, "Next steps");
    expect(await findFaults(page)).toEqual({ violations: [], wide: 0 });
  });

  it("says how the host is and what to do next, with commands to copy, until a node with GPUs is there", async () => {
    const permissions = ["clipboard-read", "clipboard-write"];
    const { page, complaints } = await openPage(browser, server(0).url, { permissions });
    await text(page, /\d+ of \d+ checks passed\. No GPUs detected on agent-1\./);
    const step = page.getByRole("listitem").filter({ hasText: "Try the demo" });
    await step.getByText("Try the demo").click();
    await step.getByRole("button", { name: "Copy" }).click();
    await step.getByRole("button", { name: "Copied" }).waitFor();
    expect(await page.evaluate("navigator.clipboard.readText()")).toBe("ringrift demo");
    startProgram("node-agent", [], {
      ...new TrainingHost(join(folder, "host"), { name: "gpu-1" }).environment(),
      RINGRIFT_NODE_ID: "gpu-1",
      RINGRIFT_AGENT_PORT: "0",
      RINGRIFT_DATA_DIR: join(folder, "data"),
      RINGRIFT_SERVERS: `${server(0).url.replace("http", "ws")}/mesh`,
    });
    // This includes the agent's startup and first checks, so it needs more than the rendering timeout.
    await expect.poll(() => page.getByText("All 8 GPUs are in use").first().isVisible()).toBe(true);
    expect(await page.getByText("Try the demo").count()).toBe(0);
    expect(complaints).toEqual([]);
  });
});

describe("the page of a fleet", () => {
  it.each([...looks, ["light", 320] as const])(
    "has map, jobs and a row of several nodes, %s and %i pixels wide",
    async (...look) => {
      const fleet = await startLargeFleet(64, 8);
      try {
        for (const index of [3, 36]) fleet.fail(index, lost);
        const page = await openForAxe(browser, fleet.url, look);
        await page.getByRole("heading", { name: "2 GPUs are lost" }).waitFor();
        await text(page, "Usable capacity is down by 16 GPUs.");
        await page.getByRole("region", { name: "Jobs" }).getByRole("link", { name: "sweep-3" }).waitFor();
        await page.getByRole("button", { name: "2 nodes" }).press("Enter");
        await text(page, "Highlighted: nodes affected by the selected alert.");
        await expect.poll(() => page.locator(".patch > canvas").count(), { timeout: 20_000 }).toBe(8);
        expect(await findFaults(page)).toEqual({ violations: [], wide: 0 });
      } finally {
        await fleet.close();
      }
    },
  );
});

describe.each([1000, 10_000])("the map of %i nodes", (nodes) => {
  it("shows the node that needs a person, moves, and opens a node", async () => {
    const fleet = await startLargeFleet(nodes);
    try {
      fleet.fail(nodes - 1, lost);
      const { page, complaints } = await openPage(browser, fleet.url);
      await text(page, `1 of ${nodes} nodes needs attention`);
      await page.getByLabel("Group by").selectOption("No grouping");
      await page.getByLabel("Temperature").check();
      await page.getByRole("application").press("ArrowRight");
      const tip = page.getByRole("status").filter({ hasText: "GPU 7" });
      expect(await tip.textContent()).toMatch(/^gpu-1.*GPU 0\d+%\d+ °C\d+% memory\d+ W/);
      await page.keyboard.press("Enter");
      await page.getByRole("heading", { name: "gpu-1 is healthy" }).waitFor();
      await page.getByLabel("Search nodes, jobs").fill(`gpu-${nodes}`);
      await page.keyboard.press("Enter");
      await page.getByRole("heading", { name: `gpu-${nodes}: GPU 5 is lost` }).waitFor();
      expect(complaints.filter((text) => !text.includes("404"))).toEqual([]);
    } finally {
      await fleet.close();
    }
  });
});
