import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { tokenHelp } from "./token-help.ts";

it("gives commands that make a token which only the server's user reads, whatever its folder is called", () => {
  const dataDir = mkdtempSync(join(tmpdir(), "ringrift's token "));
  const { commands } = tokenHelp({ server: "s", tokenFile: null, dataDir, userId: process.getuid?.() ?? 0 });
  const script = [...commands.map(({ command }) => command), 'printf %s "$RINGRIFT_API_TOKEN_FILE"'].join(
    "\n",
  );
  const file = execFileSync("sh", ["-ec", script], { encoding: "utf8" });
  expect([readFileSync(file, "utf8"), statSync(file).mode & 0o777]).toEqual([
    expect.stringMatching(/^[0-9a-f]{64}$/),
    0o600,
  ]);
  rmSync(dataDir, { recursive: true });
});
