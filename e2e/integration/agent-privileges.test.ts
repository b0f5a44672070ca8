import { execFileSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import type { CheckReport } from "@ringrift/protocol";
import { expect, it, onTestFinished } from "vitest";
import { mainOf, startCommand } from "../harness/cluster/program.ts";

const unit = readFileSync(new URL("../../deploy/systemd/ringrift-agent.service", import.meta.url), "utf8");
const capabilities = /^AmbientCapabilities=(.*)/m
  .exec(unit)?.[1]
  ?.toLowerCase()
  .replaceAll("cap_", "+")
  .replaceAll(" ", ",");
const asAgent = [
  "setpriv",
  "--reuid=65534",
  "--regid=65534",
  "--clear-groups",
  "--no-new-privs",
  `--inh-caps=${capabilities}`,
  `--ambient-caps=${capabilities}`,
];

it.runIf(process.getuid?.() === 0)(
  "the installed agent's capabilities give the same check results as root",
  async () => {
    const root = mkdtempSync(join(tmpdir(), "ringrift-privileges-"));
    const host = new TrainingHost(root, { name: "gpu-1" });
    const timer = setInterval(() => host.tick(0.1), 100);
    onTestFinished(() => {
      clearInterval(timer);
      rmSync(root, { recursive: true });
    });
    host.begin("many");
    for (const [path, text] of Object.entries({
      "run/chrony/chronyd.pid": "77",
      "proc/77/comm": "chronyd",
      "var/lib/chrony/chrony.drift": "0.1 0.1",
      "run/reboot-required": "",
      "sys/fs/ext4/disk0/errors_count": "1",
      "checks/site.sh": "#!/bin/sh\necho fine",
      "checks/notes.txt": "not executable",
    })) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), `${text}\n`);
    }
    chmodSync(join(root, "checks/site.sh"), 0o700);
    execFileSync("chmod", ["-R", "go=", root]);

    async function scan(user: readonly string[]): Promise<Record<string, unknown>> {
      // The network namespace keeps the clock check away from this machine's chronyd.
      const program = startCommand(
        "unshare",
        ["--net", ...user, process.execPath, mainOf("cli"), "scan", "--json"],
        {
          ...host.environment(),
          RINGRIFT_DATA_DIR: join(root, "state"),
          RINGRIFT_CHECKS_DIR: join(root, "checks"),
        },
      );
      await program.exited;
      const { checks } = JSON.parse(program.output()) as { checks: CheckReport[] };
      const summaryOf = ({ state, readings }: CheckReport) => ({
        state,
        readings: new Set(readings.filter(({ value }) => value !== null).map(({ name }) => name)),
      });
      return Object.fromEntries(checks.map((report) => [report.check, summaryOf(report)]));
    }

    const asRoot = await scan([]);
    expect(asRoot["custom.site"]).toHaveProperty("state", "healthy");
    expect((asRoot.clock as { readings: Set<string> }).readings).toContain("clock_synchronized");
    expect(await scan(asAgent)).toEqual(asRoot);
  },
);
