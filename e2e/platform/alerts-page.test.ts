import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { OpenFault } from "@ringrift/protocol";
import type { AlertList, ReceiverList } from "@ringrift/protocol/internal";
import type { Browser, BrowserContextOptions, Locator, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { startMailSink } from "../harness/alerts/mail-sink.ts";
import { type Sink, startSink } from "../harness/alerts/sink.ts";
import { addAxe, findFaults } from "../harness/browser/axe.ts";
import { closePages, openPage, startBrowser } from "../harness/browser/browser.ts";
import { keyboard, thumb } from "../harness/browser/hands.ts";
import { type Cluster, startCluster } from "../harness/cluster/cluster.ts";
import { MeshAgent } from "../harness/cluster/mesh-agent.ts";
import { startProgram, waitFor } from "../harness/cluster/program.ts";

const fault = (kind: string, summary: string, more: Partial<OpenFault> = {}): OpenFault => ({
  ...{ kind, subject: kind, severity: "warning", summary, action: "Look at it." },
  ...{ alertAfterSeconds: 0, ageSeconds: 0, ...more },
});
const lost = fault("gpu_lost", "GPU 5 fell off the bus (Xid 79)", {
  subject: "gpu:0000:65:00.0",
  severity: "critical",
  action: "Drain the node, then reboot it.",
});
const faultsOf: Readonly<Record<string, readonly OpenFault[]>> = {
  "gpu-1": [lost, fault("disk_full", "/scratch is 96 % full", { alertAfterSeconds: 3600 })],
  "gpu-2": [fault("clock_wrong", "the clock is wrong")],
  "gpu-3": [fault("clock_wrong", "the clock is wrong"), fault("custom:slurmd", "slurmd is not running")],
};
const token = "a-token-for-tests";
const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
const phone = {
  viewport: { width: 390, height: 700 },
  hasTouch: true,
  isMobile: true,
  colorScheme: "dark",
} as const;

const folder = mkdtempSync(join(tmpdir(), "ringrift-alerts-page-"));
const tokenFile = join(folder, "token");
let browser: Browser;
let cluster: Cluster;
/** A server without a token. To stop one cluster ends the programs of all. */
let alone: Cluster | undefined;
let sink: Sink;
let agents: MeshAgent[] = [];
/** Of a server that does not lead, and so sends no messages about alerts itself. */
let url: string;

const read = async <Answer>(path: string): Promise<Answer> =>
  (await fetch(url + path)).json() as Promise<Answer>;
const receivers = async (): Promise<ReceiverList["receivers"]> =>
  (await read<ReceiverList>("/v1/receivers")).receivers;

beforeAll(async () => {
  writeFileSync(tokenFile, `${token}\n`, { mode: 0o600 });
  [browser, sink] = await Promise.all([startBrowser(), startSink()]);
  cluster = await startCluster({ servers: 3, agents: 0, serverEnv: { RINGRIFT_API_TOKEN_FILE: tokenFile } });
  const servers = cluster.servers.map((server) => `${server.url.replace("http", "ws")}/mesh`).join(",");
  agents = Object.entries(faultsOf).map(
    ([id, faults]) => new MeshAgent({ id, servers, dataDir: folder, faults }),
  );
  await Promise.all(agents.map((agent) => agent.start()));
  url = cluster.servers[0]?.url ?? "";
  const leader = await waitFor(
    "a leader",
    async () => (await read<{ leaderId: string | null }>("/v1/cluster")).leaderId,
  );
  url = cluster.servers.find(({ id }) => id !== leader)?.url ?? "";
  await waitFor("the alerts", async () => {
    const { alerts = [] } = await read<Partial<AlertList>>("/v1/alerts");
    return alerts.filter(({ state }) => state === "firing").length === 4 ? true : null;
  });
});
afterEach(async ({ task }) => {
  await closePages(browser, task.result?.state);
  for (const { name } of await receivers())
    await fetch(`${url}/v1/receivers/${name}`, { method: "DELETE", headers });
});
afterAll(async () => {
  await browser?.close();
  await Promise.all(agents.map((agent) => agent.stop()));
  await cluster?.stop();
  await alone?.stop();
  sink?.close();
  rmSync(folder, { recursive: true, force: true });
});

async function open(path: string, options: BrowserContextOptions = {}, isSignedIn = false): Promise<Page> {
  const { page } = await openPage(browser, `${url}/livez`, { bypassCSP: true, ...options });
  if (isSignedIn) await page.request.post(`${url}/v1/session`, { data: { token } });
  await page.goto(`${url}/#/${path}`);
  await addAxe(page);
  return page;
}

const button = (within: Page | Locator, name: string): Locator =>
  within.getByRole("button", { name, exact: true });
const headline = (page: Page, name: string): Promise<void> =>
  page.getByRole("heading", { level: 1, name }).waitFor();
const card = (page: Page, text: string): Locator => page.getByRole("article").filter({ hasText: text });
const expectNoFaults = async (page: Page): Promise<void> => {
  expect(await findFaults(page)).toEqual({ violations: [], wide: 0 });
};

async function listedByCommand(): Promise<string> {
  const program = startProgram("cli", ["alerts", "--server", url], {});
  await program.exited;
  return program.output();
}

describe("the frame and the Events page", () => {
  it("name the time zone, and leave the election and the score to the Cluster page", async () => {
    const page = await open("cluster", { ...phone, timezoneId: "Asia/Kolkata" });
    await page.getByRole("banner").getByText("UTC+5:30").waitFor();
    await page.getByRole("heading", { name: /^Health score: \d+/ }).waitFor();
    await expect.poll(() => page.getByRole("contentinfo").textContent()).not.toMatch(/election|score/);
    await expectNoFaults(page);
  });

  it("hide routine events until they are requested, searched or filtered", async () => {
    const page = await open("events");
    const routine = page.getByRole("cell", { name: "Node up" }).first();
    await page.getByRole("cell", { name: "GPU 5 fell off the bus" }).first().waitFor();
    expect(await routine.count()).toBe(0);
    await expectNoFaults(page);
    await button(page, "Show all events").click();
    await routine.waitFor();
    await button(page, "Hide routine events").click();
    await routine.waitFor({ state: "detached" });
    await page.getByLabel("Search events").fill("node up");
    await routine.waitFor();
    await page.getByLabel("Search events").fill("");
    await page.getByLabel("Event", { exact: true }).selectOption("NODE_UP");
    await routine.waitFor();
  });
});

describe("the page of alerts", () => {
  it("counts as the command does, and keeps apart a fault that is no alert yet", async () => {
    const page = await open("alerts");
    await headline(page, "4 alerts need attention");
    // A server that starts slowly is briefly a pending alert too.
    await expect.poll(listedByCommand).toMatch(/^4 alerts need attention\.\n\n1 pending alert/m);
    await page.getByRole("link", { name: "Alerts 4" }).waitFor();
    expect(await page.getByRole("article").count()).toBe(3);
    await button(card(page, "the clock is wrong"), "Acknowledge all 2").waitFor();
    const soon = page.getByRole("region", { name: "Pending" });
    expect(await soon.textContent()).toMatch(
      /\/scratch is 96 % fullgpu-1 · fires in (5\d|60) min, at (\w+ )?\d\d:\d\d/,
    );
    expect(await soon.getByRole("button").count()).toBe(0);
  });

  it.each([
    ["fell off the bus", /Drain the node/],
    ["slurmd is not running", /check/i],
  ])("leads from the alert '%s' to its page of the manual", async (text, said) => {
    const page = await open("alerts");
    const [answer] = await Promise.all([
      page.waitForResponse((each) => each.request().isNavigationRequest() && each.status() !== 302),
      card(page, text).getByRole("link", { name: "Runbook" }).click(),
    ]);
    expect([answer.status(), await answer.text()]).toEqual([200, expect.stringMatching(said)]);
  });

  it("leads from its foot to the whole manual", async () => {
    const page = await open("alerts");
    await page.getByRole("contentinfo").getByRole("link", { name: "Manual" }).click();
    await page.waitForURL(/\/manual\/?$/);
    await page.getByRole("main").locator("a[href*=notifications]").first().click();
    await headline(page, "Notifications");
  });
});

describe.each([
  ["by keyboard alone", keyboard, {}],
  ["by thumb at 390 pixels", thumb, phone],
] as const)("%s", (_, handsOn, options) => {
  it("people find the fault, acknowledge it, add a receiver and test it", async () => {
    const page = await open("", options);
    const { press, write, choose } = handsOn(page);
    await press(page.getByRole("link", { name: "Alerts 4" }));
    const first = page.getByRole("article").first();
    await first.getByRole("heading", { name: lost.summary }).waitFor();
    await expectNoFaults(page);

    await press(button(first, "Acknowledge"));
    const sheet = page.getByRole("dialog");
    await sheet.getByText(`sudo cat ${tokenFile}`).waitFor();
    expect(await sheet.getByLabel("Your name").count()).toBe(0);
    await expectNoFaults(page);
    await write(sheet.getByLabel("API token"), token);
    await press(button(sheet, "Sign in"));
    await write(sheet.getByLabel("Your name"), "Kim");
    await expectNoFaults(page);
    await press(button(sheet, "Replacement ordered"));
    // It stays where it was, so that a second tap answers no other alert.
    await first.getByText("Acknowledged by Kim: Replacement ordered").waitFor();
    await headline(page, "3 alerts need attention");
    expect(await listedByCommand()).toContain("3 alerts need attention. 1 more is acknowledged.");
    if (handsOn === keyboard)
      expect(await page.evaluate("document.activeElement.textContent")).toBe("Unacknowledge");
    await expectNoFaults(page);

    await press(page.getByRole("link", { name: /^(Configure notifications|No notification receivers)/ }));
    await headline(page, "No notification receivers configured");
    await choose(page.getByRole("radio", { name: /^Webhook/ }));
    await write(page.getByLabel("URL", { exact: true }), `${sink.url}${handsOn.name}`);
    await press(button(page, "Add and send test"));
    await page.getByText("Test notification delivered.").waitFor();
    await headline(page, "Webhook is receiving notifications");
    await expectNoFaults(page);
    const tests = (): number =>
      sink.calls.filter(({ path, text }) => path === `/${handsOn.name}` && text.includes("TEST")).length;
    expect(tests()).toBe(1);
    await press(button(page, "Test webhook"));
    await expect.poll(tests).toBe(2);

    await press(page.getByRole("link", { name: "Alerts 3" }));
    await press(button(card(page, lost.summary), "Unacknowledge"));
    await headline(page, "4 alerts need attention");
  });

  it("people silence an alert with one choice, and end that", async () => {
    const page = await open("alerts", options, true);
    const { press } = handsOn(page);
    await press(button(card(page, "slurmd"), "Silence…"));
    await button(page, "4 hours").waitFor();
    await expectNoFaults(page);
    await press(button(page, "4 hours"));
    await card(page, "slurmd")
      .getByText(/^Silenced until/)
      .waitFor();
    const { alerts } = await read<AlertList>("/v1/alerts");
    const hours = alerts.flatMap(({ silenced }) =>
      silenced === null ? [] : (silenced.until - silenced.at) / 3600,
    );
    expect(hours).toEqual([4]);
    await press(button(page, "Expire"));
    await headline(page, "4 alerts need attention");
  });
});

describe("the page of messages", () => {
  it("says what is needed before it has a field for it", async () => {
    const page = await open("messages");
    await page.getByText(`sudo cat ${tokenFile}`).waitFor();
    await page.getByText("an integration key").waitFor();
    expect(await page.locator("main input:enabled").count()).toBe(1);
    await expectNoFaults(page);
    await page.getByLabel("API token").fill(token);
    await page.keyboard.press("Enter");
    await page.getByRole("textbox", { name: "Webhook URL" }).waitFor();
    await button(page, "Sign out").click();
    await page.getByLabel("API token").waitFor();
  });

  it("repairs a mail receiver whose password is wrong, and keeps what nobody changed", async () => {
    const password = "p@ss: 100%/?";
    const mail = await startMailSink(password);
    const target = `smtp://ringrift:old@${mail.address}?tls.rejectUnauthorized=false&from=gpu@example.org&to=ops%2Bgpu@example.org`;
    const settings = {
      type: "email",
      quiet: "23:30-05:00",
      remindSeconds: 7200,
      timeZone: "Asia/Tokyo",
      waitForAutomation: true,
      deadlineSeconds: 900,
    };
    await fetch(`${url}/v1/receivers`, {
      method: "POST",
      headers,
      body: JSON.stringify({ ...settings, target }),
    });
    const page = await open("messages", phone, true);
    await button(page, "Test email").tap();
    await headline(page, "Email is not receiving notifications");
    await page.getByText("Check the username and password.").first().waitFor();
    await expectNoFaults(page);
    await button(page, "Edit email").tap();
    const sheet = page.getByRole("dialog");
    expect(await sheet.getByLabel("To", { exact: true }).inputValue()).toBe("ops+gpu@example.org");
    await sheet.getByLabel("Password").fill(password);
    await expectNoFaults(page);
    await button(sheet, "Save and send test").tap();
    await sheet.getByText("Test notification delivered.").waitFor();
    await button(sheet, "Close").tap();
    await headline(page, "Email is receiving notifications");

    await button(page, "Edit email").tap();
    await sheet.getByLabel("To", { exact: true }).fill("night@example.org");
    await button(sheet, "Save and send test").tap();
    await sheet.getByText("Test notification delivered.").waitFor();
    expect(mail.lines).toEqual(
      expect.arrayContaining(["RCPT TO:<ops+gpu@example.org>", "RCPT TO:<night@example.org>"]),
    );
    expect(await receivers()).toMatchObject([settings]);
    page.on("dialog", (question) => question.accept());
    await button(sheet, "Remove").tap();
    await headline(page, "No notification receivers");
    mail.close();
  });

  it("mends a wrong address in place, and gives a second receiver of the type a name of its own", async () => {
    const page = await open("messages", {}, true);
    const send = async (address: string, said: string): Promise<void> => {
      await page.getByRole("textbox", { name: "Webhook URL" }).fill(address);
      await page.keyboard.press("Enter");
      await page.getByRole("region", { name: "Add a receiver" }).getByText(said).waitFor();
    };
    await send("hooks.example.org", "Invalid URL.");
    await send(`${sink.url}gone`, "The URL or key is invalid");
    await expectNoFaults(page);
    await send(` ${sink.url}first `, "Test notification delivered.");
    await headline(page, "Slack is receiving notifications");
    await page.getByRole("textbox", { name: "Webhook URL" }).fill(`${sink.url}second`);
    await page.keyboard.press("Enter");
    await headline(page, "Slack and slack-2 are receiving notifications");
    expect((await receivers()).map(({ name }) => name)).toEqual(["slack", "slack-2"]);
  });

  it("tells a visitor from another host how to make a token, where the server has none", async () => {
    alone = await startCluster({ servers: 1, agents: 0 });
    const path = `${alone.servers[0]?.url}/#/messages`;
    await waitFor("the server", () => fetch(path).catch(() => null));
    const { page } = await openPage(browser, path, { extraHTTPHeaders: { "x-forwarded-for": "192.0.2.1" } });
    await page.getByText(/export RINGRIFT_API_TOKEN_FILE=/).waitFor();
    expect(await page.locator("main input:enabled").count()).toBe(0);
    await (await openPage(browser, path)).page.getByRole("textbox", { name: "Webhook URL" }).waitFor();
  });
});
