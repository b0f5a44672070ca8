import { execFile } from "node:child_process";
import { readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";

const run = promisify(execFile);
const folder = fileURLToPath(new URL("../../deploy/systemd/", import.meta.url));
const units = readdirSync(folder).map((name) => folder + name);

/** systemd wants to see the programs that a unit starts, here in a folder that only this command has. */
const verify = `
mount -t tmpfs none /usr/local/bin
for program in ringrift ringrift-health-server ringrift-node-agent; do
  install -m 755 /dev/null /usr/local/bin/$program
done
systemd-analyze verify "$@" 2>&1`;

describe("the systemd units", () => {
  it("have nothing that systemd does not know", async () => {
    // It also succeeds where it ignores a key.
    expect((await run("unshare", ["--mount", "sh", "-e", "-c", verify, "sh", ...units])).stdout).toBe("");
  });

  // What systemd calls the exposure, from 0 to 10. Debian's Prometheus has 4.0.
  it.each([
    ["ringrift-server", 2.0],
    ["ringrift-agent", 3.0],
    ["ringrift-drive-health", 4.0],
  ])("keep the exposure of %s at %d or less", async (name, most) => {
    const options = ["--offline=yes", "--no-pager", `--threshold=${most * 10}`];
    await run("systemd-analyze", ["security", ...options, `${folder}${name}.service`]);
  });
});
