import { execFileSync } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { killLeftovers, waitFor } from "../harness/cluster/program.ts";
import { Network } from "../harness/hosts/network.ts";
import { installNode, oldestNodeVersion } from "../harness/releases/installed-node.ts";
import { repository, version } from "../harness/releases/release.ts";

it("the installed package lets an agent of another node join with the commands that a start for others prints", async () => {
  const own = mkdtempSync(join(tmpdir(), "ringrift installed "));
  onTestFinished(async () => {
    await killLeftovers();
    rmSync(own, { recursive: true });
  });
  const path = `${own}/bin:${await installNode(join(own, "node"), oldestNodeVersion())}:${process.env.PATH}`;
  execFileSync("npm", [
    "install",
    "--global",
    "--offline",
    "--prefix",
    own,
    join(repository, `ringrift-${version}.tgz`),
  ]);
  const variables = { PATH: path, HOME: own, RINGRIFT_DATA_DIR: join(own, "server") };
  const network = new Network(2);
  const server = network.start(1, "ringrift", ["start", "--host", network.address(1)], variables);
  try {
    const [keys = "", command = ""] = await waitFor(
      "what to type on the other node",
      async () => /scp '?(.+?)'? NODE:[\s\S]*?(ringrift agent .+)/.exec(server.output())?.slice(1) ?? null,
      server.output,
    );
    copyFileSync(keys, join(own, "mesh.keys"));
    const others = { ...variables, RINGRIFT_DATA_DIR: join(own, "agent"), RINGRIFT_NODE_ID: "gpu-1" };
    network.start(2, "sh", ["-c", `cd "${own}" && exec ${command}`], others);
    await waitFor("the agent to join", async () => {
      const nodes = network.start(1, "ringrift", ["nodes"], variables);
      await nodes.exited;
      return /gpu-1 +agent +● alive/.test(nodes.output()) ? true : null;
    });
  } finally {
    // It has programs of its own to end.
    expect(await server.kill("SIGINT")).toBe(0);
    network.remove();
  }
});
