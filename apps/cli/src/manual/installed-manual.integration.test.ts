import { globSync, readFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { faultCatalog } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { ringrift, StartedCli } from "../cli.test.kit.ts";
import { InstalledManual } from "./installed-manual.ts";

const root = resolve(import.meta.dirname, "../../../..");
const manual = new InstalledManual(root);
const noServer = ["http://127.0.0.1:1"];

it("lists the pages without a server, and says where they are on this host", async () => {
  const { code, stdout } = await ringrift(noServer, "manual");
  expect(code).toBe(0);
  expect(stdout).toMatch(/^Job owners:\n {2}\S+ +\w/m);
  for (const folder of ["docs", "deploy"]) expect(stdout).toContain(`  ${join(root, folder)}\n`);
});

it("prints each page without comments, and each link to a page as a command that works", () => {
  const names = new Set([...manual.contents().matchAll(/^ {2}([a-z-]+) +\w/gm)].map(([, name = ""]) => name));
  const pages = globSync("docs/*/*.md", { cwd: root }).map((path) => basename(path, ".md"));
  expect(pages.filter((page, at) => !names.has(page) || pages.indexOf(page) < at)).toEqual([]);
  for (const name of names) {
    const text = manual.text(name);
    expect(text, name).not.toMatch(/<!--|<br>|\]\(|^```/m);
    for (const [, next = ""] of text.matchAll(/\(`ringrift manual (\S+)`\)/g)) names.add(next);
  }
});

it.each([
  ["docs/rules.md", "rules"],
  ["docs/mutual-tls.md.", "mutual-tls"],
  ["docs/operators/rules.md", "rules"],
  ["/manual/rules", "rules"],
  ["docs/runbooks/README.md", "runbooks"],
  ["docs/runbooks/gpu_lost.md", "gpu_lost"],
  ["runbooks#gpu_lost", "gpu_lost"],
  ["checks/gpu", "gpu"],
  ["mutual-tls", "tls#mutual-tls"],
  ["stacks", "hangs#stack-traces"],
  ["CHANGELOG.md", "changelog"],
  ["custom:scratch", "custom-checks"],
])("takes %s for %s", (typed, name) => {
  expect(manual.text(typed)).toBe(manual.text(name));
});

it("prints the section of a fault or a check, and no other", () => {
  for (const kind of Object.keys(faultCatalog))
    expect(manual.text(kind).match(/^.+(?<!procedure)(?=\n[=.-]+$)/gm)).toEqual([kind]);
  expect(manual.text("cpu")).toContain("ringrift_cpu_cores");
  expect(manual.text("cpu")).not.toContain("ringrift_load_average");
});

it("prints a runbook with the shared procedures that apply to it", () => {
  expect(manual.text("gpu_lost")).toMatch(/`ringrift repair NODE`.*scontrol update/s);
  expect(manual.text("gpu_broken")).toMatch(/A reboot can hide.*`ringrift undrain NODE`/s);
  expect(manual.text("gpu_broken")).not.toContain("ringrift repair");
  expect(manual.text("disk_full")).not.toContain("scontrol");
  expect(manual.text("runbooks").match(/kubectl cordon NODE/g)).toHaveLength(1);
});

it("prints a file to copy as it is, and the files of a folder with their place", async () => {
  const role = join(root, "deploy/kubernetes/recovery-role.yaml");
  expect((await ringrift(noServer, "manual", "recovery-role.yaml")).stdout).toBe(readFileSync(role, "utf8"));
  expect(manual.text("deploy/kubernetes").split("\n")).toContain(role);
});

it.each([
  ["ruels", "Did you mean rules? `ringrift manual` lists"],
  ["GpuLost", "Did you mean gpu_lost?"],
  ["../package.json", '"../package.json" not found.\n`ringrift manual` lists'],
  ["runbooks#none", "Available sections: gpu, memory"],
])("answers %s with what there is", async (name, hint) => {
  const { code, stdout, stderr } = await ringrift(noServer, "manual", name);
  expect([code, stdout]).toEqual([1, ""]);
  expect(stderr).toContain(hint);
});

it.each([
  ["high availability", "high-availability"],
  ["firewall", "requirements#ports-and-firewall"],
  ["stragglers", "inventory#slow-gpus-stragglers"],
  ["Xid 48", "xid#xid-codes"],
  ["xid79", "xid"],
])("a search for %s finds %s first, and every result can be printed", (query, first) => {
  const addresses = manual.search(query).match(/(?<=^ringrift manual )\S+/gm) ?? [];
  expect(addresses[0]).toBe(first);
  for (const address of addresses) expect(manual.text(address)).not.toBe("");
});

it.each(["set up Slack", "configure Slack", "how do I get alerts in slack?"])(
  "a search for %s leads to the setup",
  (query) => {
    const addresses = manual.search(query).match(/(?<=^ringrift manual )\S+/gm) ?? [];
    expect(
      addresses
        .slice(0, 3)
        .map((address) => manual.text(address))
        .join(),
    ).toContain("ringrift notify add slack");
  },
);

it("in a checkout, only the command of each search result has the checkout's path", async () => {
  const env = { npm_package_name: "ringrift", npm_package_json: "/src/health/package.json" };
  const { stdout } = await new StartedCli(["manual", "--search", "helm upgrade namespace"], noServer, env)
    .ended;
  expect(stdout).toMatch(/^\/src\/health\/bin\/ringrift manual /);
  expect(stdout).toContain("helm upgrade ringrift deploy/kubernetes --namespace ringrift");
  expect(stdout).not.toMatch(/.\/src\/health/);
});

it("searches for several words, and exits with 1 without a result", async () => {
  expect((await ringrift(noServer, "manual", "--search", "split", "brain")).stdout).toContain("#quorum-loss");
  const { code, stderr } = await ringrift(noServer, "manual", "--search", "okapi", "zebra");
  expect([code, stderr]).toEqual([1, expect.stringContaining('No results for "okapi zebra"')]);
});

it("says so where the manual is not installed", () => {
  expect(() => new InstalledManual(import.meta.dirname)).toThrow("Manual not found in ");
});
