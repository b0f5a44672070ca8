import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { OpenFault } from "@ringrift/protocol";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findFaults, looks, openForAxe } from "../harness/browser/axe.ts";
import { openPage, startBrowser } from "../harness/browser/browser.ts";
import { type Cluster, startCluster } from "../harness/cluster/cluster.ts";
import { MeshAgent } from "../harness/cluster/mesh-agent.ts";
import { mainOf, startCommand, startProgram, waitFor } from "../harness/cluster/program.ts";
import { type Slurm, startSlurm } from "../harness/services/slurm.ts";

const lost: OpenFault = {
  kind: "gpu_lost",
  subject: "gpu:0000:65:00.0",
  severity: "critical",
  summary: "GPU 5 fell off the bus (Xid 79)",
  action: "Drain the node, then reboot it.",
  alertAfterSeconds: 0,
  ageSeconds: 0,
};
const nodes = ["gpu-1", "gpu-2"];

const folder = mkdtempSync(join(tmpdir(), "ringrift-drain-page-"));
const agents: MeshAgent[] = [];
let slurm: Slurm;
let browser: Browser;
let cluster: Cluster;
/** Of a server without Slurm, and of one with it. */
let urls: readonly string[];
let job: string;

beforeAll(async () => {
  slurm = await startSlurm(folder, nodes);
  ({ id: job } = await slurm.startJob("train", "sleep 1000", "gpu-1"));
  browser = await startBrowser();
  cluster = await startCluster({
    servers: 2,
    agents: 0,
    ownEnv: (id) => (id === "server-1" ? { PATH: "/nonexistent" } : slurm.env),
  });
  urls = cluster.servers.map(({ url }) => url);
  const servers = urls.map((url) => `${url.replace("http", "ws")}/mesh`).join(",");
  for (const id of nodes) agents.push(new MeshAgent({ id, servers, dataDir: folder, faults: [lost] }));
  await Promise.all(agents.map((agent) => agent.start()));
  for (const url of urls)
    await waitFor("both nodes", async () => {
      const paths = ["ready", ...nodes.map((id) => `v1/nodes/${id}`)];
      const answers = await Promise.all(paths.map((path) => fetch(`${url}/${path}`)));
      return answers.every(({ ok }) => ok) ? true : null;
    });
}, 120_000);
afterAll(async () => {
  await browser?.close();
  await Promise.all(agents.map((agent) => agent.stop()));
  await slurm?.endJobs();
  await cluster?.stop();
  rmSync(folder, { recursive: true, force: true });
});

/** Without the sign for a node that has not answered since its state changed. */
const stateOf = async (node: string): Promise<string> =>
  (await slurm.ask("sinfo", "--noheader", `--nodes=${node}`, "--format=%T")).replace(/\*?\n$/, "");
const focused = (page: Page): Promise<unknown> => page.evaluate("document.activeElement.textContent");

/** Goes on with the Tab key until something of this text has the focus. */
async function tabTo(page: Page, text: string): Promise<void> {
  for (let presses = 0; presses < 40; presses += 1) {
    await page.keyboard.press("Tab");
    if ((await focused(page)) === text) return;
  }
  throw new Error(`the Tab key does not reach "${text}"`);
}

describe("draining nodes in a real Slurm", () => {
  it("is done by keyboard on the page of a node, while its job runs on, and is undone there", async () => {
    const { page, complaints } = await openPage(browser, `${urls[1]}/#/nodes/gpu-1`);
    const dialog = page.getByRole("dialog");
    await page.getByRole("button", { name: "Drain…" }).waitFor();
    await tabTo(page, "Drain…");
    await page.keyboard.press("Enter");
    await page.keyboard.type("new fans");
    await page.keyboard.press("Tab");
    await page.keyboard.type("Kim");
    await page.keyboard.press("Enter");
    const told = new RegExp(`^Drained by Kim in Slurm at .*: new fans\\. Job ${job} is still running\\.$`);
    await dialog.getByText(told).waitFor();
    expect(await stateOf("gpu-1")).toBe("draining");
    expect(await slurm.ask("squeue", "--noheader", "--format=%i %T")).toBe(`${job} RUNNING\n`);
    await page.keyboard.press("Enter");
    await dialog.waitFor({ state: "detached" });
    await page.getByText(told).waitFor();
    expect(await focused(page)).toBe("Undrain…");
    await page.keyboard.press("Enter");
    await dialog.getByText(`gpu-1 has an open critical fault: ${lost.summary}.`).waitFor();
    expect(await focused(page)).toBe("Cancel");
    await page.keyboard.press("Shift+Tab");
    await page.keyboard.press("Enter");
    await dialog.getByText("Returned to service.").waitFor();
    expect(await stateOf("gpu-1")).toBe("allocated");
    expect(complaints).toEqual([]);
  });

  it("asks back before it drains many nodes of a row, and Enter then changes nothing", async () => {
    const { page } = await openPage(browser, urls[1] ?? "");
    const dialog = page.getByRole("dialog");
    const begin = async (): Promise<void> => {
      await page.getByRole("button", { name: "Drain all 2…" }).click();
      await dialog.getByLabel("Reason").fill("rack r12");
      await dialog.getByRole("button", { name: "Drain" }).click();
      await dialog.getByText("2 of 2 nodes would be out of service. Drain anyway?").waitFor();
    };
    await begin();
    await page.keyboard.press("Enter");
    await dialog.waitFor({ state: "detached" });
    expect([await stateOf("gpu-1"), await stateOf("gpu-2")]).toEqual(["allocated", "idle"]);
    await begin();
    await dialog.getByRole("button", { name: "Drain anyway" }).click();
    await dialog
      .getByText(/^gpu-2: Drained by .* in Slurm .*: rack r12\. No jobs are running on it\.$/)
      .waitFor();
    expect([await stateOf("gpu-1"), await stateOf("gpu-2")]).toEqual(["draining", "drained"]);
    await dialog.getByRole("button", { name: "Done" }).click();
    await page.getByText("2 of them are drained. 1 job is still running.").waitFor();
    await page.getByRole("button", { name: "Undrain all 2…" }).click();
    await dialog.getByRole("button", { name: "Undrain" }).click();
    await dialog.getByText("gpu-2: Returned to service.").waitFor();
    expect([await stateOf("gpu-1"), await stateOf("gpu-2")]).toEqual(["allocated", "idle"]);
  });

  it("says on the page of a server without Slurm why that cannot be done there", async () => {
    const { page } = await openPage(browser, `${urls[0]}/#/nodes/gpu-2`);
    await page.getByRole("button", { name: "Drain…", exact: true }).click();
    const dialog = page.getByRole("dialog");
    await dialog.getByLabel("Reason").fill("new fans");
    await dialog.getByRole("button", { name: "Drain" }).click();
    await dialog.getByRole("alert").getByText("neither Slurm nor Kubernetes").waitFor();
    expect(await dialog.getByLabel("Reason").inputValue()).toBe("new fans");
  });

  it("is done by a command that finds the server with Slurm, and asks back at a terminal", async () => {
    const env = { RINGRIFT_SERVERS: urls.map((url) => `${url.replace("http", "ws")}/mesh`).join(",") };
    const drain = ["drain", "gpu-2", "--reason", "fans", "--by", "Kim"];
    const one = startProgram("cli", drain, env);
    expect([await one.exited, one.output()]).toEqual([0, expect.stringContaining("Drained by Kim in Slurm")]);
    const atTerminal = async (answer: string): Promise<readonly [number | string, string]> => {
      const command = `"${process.execPath}" "${mainOf("cli")}" drain gpu-1 --reason fans`;
      const asked = startCommand("sh", ["-c", `echo ${answer} | script -qec '${command}' /dev/null`], env);
      return [await asked.exited, asked.output()];
    };
    const question = "2 of 2 nodes would be out of service. Drain anyway? (y/N)";
    const [noCode, no] = await atTerminal("");
    expect([noCode, no]).toEqual([1, expect.stringContaining(question)]);
    expect(no).toContain("No changes were made.");
    expect(await stateOf("gpu-1")).toBe("allocated");
    expect(await atTerminal("y")).toEqual([0, expect.stringContaining(`Job ${job} is still running.`)]);
    expect(await stateOf("gpu-1")).toBe("draining");
    const undone = startProgram("cli", ["undrain", ...nodes], env);
    expect(await undone.exited).toBe(0);
    expect(undone.output()).toContain("warning: gpu-1 has an open critical fault");
    expect(undone.output()).toContain("gpu-1  Returned to service.\ngpu-2  Returned to service.\n");
  });

  it("drains and silences by label, asks before undraining, and ends the silence from the node table", async () => {
    const env = { RINGRIFT_SERVERS: `${urls[1]?.replace("http", "ws")}/mesh` };
    const drain = startProgram("cli", ["drain", "--label", "version=*", "--silence", "4h", "--yes"], env);
    expect([await drain.exited, drain.output()]).toEqual([0, expect.stringContaining("Silenced for 4 h")]);
    const command = `"${process.execPath}" "${mainOf("cli")}" undrain gpu-2`;
    const declined = startCommand("sh", ["-c", `echo n | script -qec '${command}' /dev/null`], env);
    expect([await declined.exited, declined.output()]).toEqual([
      1,
      expect.stringContaining("Undrain anyway?"),
    ]);
    expect([await stateOf("gpu-1"), await stateOf("gpu-2")]).toEqual(["draining", "drained"]);
    const { page } = await openPage(browser, `${urls[1]}/#/nodes`);
    for (const node of nodes) {
      await page.getByLabel("Search nodes", { exact: true }).fill("");
      await page.getByLabel("Select all 2").check();
      // The other node stays selected, but is hidden.
      await page.getByLabel("Search nodes", { exact: true }).fill(node);
      await page.getByRole("button", { name: "Undrain…" }).click();
      await page.getByRole("button", { name: "Undrain anyway" }).click();
      await page.getByText("Returned to service. Its silence has ended.", { exact: true }).waitFor();
      await page.getByRole("button", { name: "Done" }).click();
    }
    expect([await stateOf("gpu-1"), await stateOf("gpu-2")]).toEqual(["allocated", "idle"]);
  });

  it.each(looks)("has dialogs without a fault that axe finds, %s and %i pixels wide", async (...look) => {
    const page = await openForAxe(browser, urls[1] ?? "", look);
    await page.getByRole("button", { name: "Drain all 2…" }).click();
    const dialog = page.getByRole("dialog");
    expect(await findFaults(page)).toEqual({ violations: [], wide: 0 });
    await dialog.getByLabel("Reason").fill("rack r12");
    await dialog.getByRole("button", { name: "Drain" }).click();
    await dialog.getByRole("button", { name: "Cancel" }).waitFor();
    expect(await findFaults(page)).toEqual({ violations: [], wide: 0 });
  });
});
