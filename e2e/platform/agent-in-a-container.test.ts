import { mkdirSync, mkdtempSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CheckReport } from "@ringrift/protocol";
import { expect, it, onTestFinished } from "vitest";
import { mainOf, startCommand } from "../harness/cluster/program.ts";

const scan = [process.execPath, mainOf("cli"), "scan", "--json"];

/**
 * Runs a command with process numbers, network and an /etc of its own, as in a container.
 * RINGRIFT_HOST_ROOT names the folder with the files of the host.
 */
function startInContainer(command: readonly string[]): ReturnType<typeof startCommand> {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-container-"));
  const [host, etc, script] = [join(folder, "host"), join(folder, "etc"), join(folder, "start")];
  for (const path of [host, etc]) mkdirSync(path);
  writeFileSync(join(etc, "os-release"), 'PRETTY_NAME="Container"\n');
  writeFileSync(script, `mount --bind ${etc} /etc && exec "$@"\n`);
  onTestFinished(() => {
    // The mounts ended with the programs. If not, this fails before it removes files of the host.
    rmdirSync(host);
    rmSync(folder, { recursive: true });
  });
  const inside = `mount --rbind / ${host} && exec unshare --mount --pid --fork --mount-proc --net sh ${script} "$@"`;
  return startCommand("unshare", ["--mount", "sh", "-c", inside, "sh", ...command], {
    RINGRIFT_HOST_ROOT: host,
  });
}

async function checksOf(program: ReturnType<typeof startCommand>): Promise<ReadonlyMap<string, CheckReport>> {
  await program.exited;
  const { checks } = JSON.parse(program.output()) as { readonly checks: readonly CheckReport[] };
  return new Map(checks.map((report) => [report.check, report]));
}

/** What the checks say that would differ in a container. */
function seenBy(checks: ReadonlyMap<string, CheckReport>): object {
  const mounts = checks.get("disks")?.details.mounts as
    | readonly { readonly mountPoint: string }[]
    | undefined;
  return {
    distribution: checks.get("machine")?.details.distribution,
    mounts: mounts?.map(({ mountPoint }) => mountPoint),
    interfaces: checks.get("network")?.readings.map(({ labels }) => labels),
  };
}

it("An agent in a container checks its host, and not the container", async () => {
  const contained = await checksOf(startInContainer(scan));
  expect(seenBy(contained)).toEqual(seenBy(await checksOf(startCommand(scan[0] ?? "", scan.slice(1), {}))));
  // In the container there is only the scan itself.
  const processes = contained.get("processes")?.readings.find(({ name }) => name === "processes");
  expect(processes?.value).toBeGreaterThan(3);
});
