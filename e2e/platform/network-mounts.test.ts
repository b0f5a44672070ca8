import { closeSync, mkdirSync, mkdtempSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { CheckReport } from "@ringrift/protocol";
import { expect, it, onTestFinished } from "vitest";
import { mainOf, startCommand } from "../harness/cluster/program.ts";

const server = fileURLToPath(
  new URL("../../packages/probes-host/src/storage/fuse-server.test.program.ts", import.meta.url),
);

/**
 * What the checks say of a host with a file system of a server, in mounts that nobody else sees.
 * @param stop A command before the checks.
 * @param root The folder at which an agent in a container sees the host.
 */
async function scanWithShare(stop: string, root = ""): Promise<ReadonlyMap<string, CheckReport>> {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-share-"));
  const [share, host] = [join(folder, "share"), join(folder, "host")];
  for (const path of [share, host]) mkdirSync(path);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const script = [
    "mount --make-rprivate /",
    `"$0" ${server} ${share} 1000000 500000 nas9:/sets & server=$!`,
    "until grep -q nas9 /proc/self/mountinfo; do kill -0 $server || exit; sleep 0.1; done",
    root === "" ? ":" : `mount --rbind / ${host}; export RINGRIFT_HOST_ROOT=${host}`,
    stop,
    `"$0" ${mainOf("cli")} scan --json`,
    "kill -KILL $server",
  ].join("\n");
  const program = startCommand("unshare", ["--mount", "sh", "-c", script, process.execPath], {});
  await program.exited;
  const { checks } = JSON.parse(program.output()) as { readonly checks: readonly CheckReport[] };
  return new Map(checks.map((report) => [report.check, report]));
}

/** What the server answered; this machine may have other shares. */
function answerOf(checks: ReadonlyMap<string, CheckReport>): unknown {
  const mounts = checks.get("network-mounts")?.details.mounts as readonly {
    source: string;
    answer: string;
  }[];
  return mounts.find(({ source }) => source === "nas9:/sets")?.answer;
}

function canMount(): boolean {
  try {
    closeSync(openSync("/dev/fuse", "r+"));
    return true;
  } catch {
    return false;
  }
}

it.skipIf(!canMount())(
  "A file server that stops is seen from the host and from a container, and holds up no other check",
  async () => {
    const well = await scanWithShare(":");
    expect(answerOf(well)).toBe("space");
    for (const root of ["", "container"]) {
      const checks = await scanWithShare("kill -STOP $server", root);
      expect([answerOf(checks), checks.get("network-mounts")?.state]).toEqual(["hung", "unknown"]);
      expect(checks.get("disks")?.state).toBe(well.get("disks")?.state);
    }
  },
);
