import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { type Cluster, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram, todaysPrograms } from "../harness/cluster/program.ts";
import { unpackRelease } from "../harness/releases/released.ts";

const root = join(todaysPrograms, "..");
const unpacked = [unpackRelease()];
const clusters: Cluster[] = [];
let server = "";
let releasedServers: readonly string[] = [];

beforeAll(async () => {
  for (const programs of [todaysPrograms, ...unpacked.map((release) => release.programs)])
    clusters.push(await startCluster({ servers: 1, agents: 0, programs: () => programs }));
  [server = "", ...releasedServers] = clusters.map(({ servers }) => servers[0]?.url ?? "");
  for (const { servers } of clusters) await agreedLeader(servers, servers);
});
afterAll(async () => {
  for (const cluster of clusters) await cluster.stop();
  for (const release of unpacked) release.remove();
});

/** What people read: the programs, which have no comments, and the files that they copy. */
const texts = "{dist/*.{js,html,py},deploy/**/*.{service,sh,yml,yaml,json,txt,tpl}}";

function found(folder: string, files: string, pattern: RegExp): string[] {
  const matches = globSync(files, { cwd: folder }).flatMap(
    (file) => readFileSync(join(folder, file), "utf8").match(pattern) ?? [],
  );
  return [...new Set(matches)];
}

async function expectInManual(name: string): Promise<void> {
  const program = startProgram("cli", ["manual", name], {});
  expect(await program.exited, program.output()).toBe(0);
}

it("no text names a file of the repository, which an installed host does not have", () => {
  const inRepository =
    /(?<![\w/.-])(?:\.\.?\/)*(?:(?:docs|deploy|apps|packages|scripts|release|e2e|bench)\/[\w./-]*|[A-Z]+\.md)/g;
  const noTexts = [
    // Paths by which programs read their own package.
    /^deploy\/(?:archive\/(?:launcher|install)\.sh|systemd\/?)$|^(?:CHANGELOG|README)\.md$/,
    // Those of programs that run from their sources.
    /^release\/manual\/manual-bundle\.ts$|\/packages\/probes\/fixtures\/$/,
    // An API of Kubernetes.
    /^apps\/v1$/,
  ];
  const named = found(root, texts, inRepository).filter((path) => !noTexts.some((one) => one.test(path)));
  expect(named, "Write `ringrift manual PAGE` in place of these").toEqual([]);
});

it("each `ringrift manual PAGE` of this version or a release prints that page", async () => {
  const packages = [root, ...unpacked.map(({ directory }) => join(directory, "package"))];
  const names = packages.flatMap((directory) =>
    found(directory, `{${texts},CHANGELOG.md}`, /(?<=ringrift manual )[a-z][\w./#-]*\w(?=\\?[`"])/g),
  );
  expect(names).toEqual(expect.arrayContaining(["rules", "mutual-tls", "stacks"]));
  for (const name of new Set(names)) await expectInManual(name);
});

it("every released manual page still resolves in the CLI and on a server", async () => {
  const names = unpacked
    .flatMap(({ directory }) => globSync("**/*.md", { cwd: join(directory, "package/docs") }))
    // The table of contents is not a page.
    .filter((file) => file !== "README.md")
    .map((file) => file.replace(/(?:\/README)?\.md$/, ""));
  expect(names).toEqual(expect.arrayContaining(["operators/upgrades"]));
  for (const name of new Set(names)) await expectInManual(name);
  const paths = unpacked
    .flatMap(({ programs }) => globSync(join(programs, "manual.json")))
    .map((file) => JSON.parse(readFileSync(file, "utf8")))
    .flatMap(({ pages, files }) => Object.keys({ ...pages, ...files }));
  expect(paths).toContain("/manual/packages/mesh");
  for (const path of paths) expect.soft((await fetch(server + path)).status, path).toBe(200);
});

it("each runbook that a server or a rule of a release links to has its page", async () => {
  const links = new Set(
    unpacked.flatMap(({ directory }) => found(directory, "*/deploy/prometheus/*", /\/runbooks[\w/]*/g)),
  );
  for (const released of releasedServers)
    for (const page of ["/runbooks", "/runbooks/gpu_lost"]) {
      const html = await (await fetch(released + page)).text();
      for (const link of html.match(/(?<=href=")\/runbooks[^"]*/g) ?? []) links.add(link);
    }
  expect(links.size).toBeGreaterThan(50);
  for (const link of links) {
    const answer = await fetch(server + link);
    const [, anchor] = link.split("#");
    expect(answer.status, link).toBe(200);
    expect(await answer.text(), link).toContain(anchor === undefined ? "<h1" : ` id="${anchor}"`);
  }
});
