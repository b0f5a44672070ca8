import { chmodSync, readdirSync, readFileSync, statSync, symlinkSync, utimesSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { filesOf, hostWith } from "./bundle.test.kit.ts";
import { saveEvidence } from "./save-evidence.ts";

const script = "usr/bin/nvidia-bug-report.sh";

describe("evidence", () => {
  it("is private, and on disk before NVIDIA's script starts", async () => {
    const host = hostWith({ [script]: 'ls "$root/data/evidence" > "$2"' });
    const path = await saveEvidence(host, "../../a1");
    const files = await filesOf(readFileSync(path));
    expect(dirname(path)).toBe(join(host.dataDir, "evidence"));
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(files["nvidia-bug-report.log.gz"]).toContain(basename(path));
    expect(JSON.parse(files["manifest.json"] ?? "")).toMatchObject({ alert: "../../a1" });
  });

  it("is limited to the 5 newest bundles", async () => {
    const old = [6, 5, 4, 3, 2, 1].map((number) => `ringrift-bundle-${number}.tar.gz`);
    const host = hostWith(
      Object.fromEntries(
        [...old, "notes", `${old[0]}.1.partial`].map((name) => [`data/evidence/${name}`, ""]),
      ),
    );
    const directory = join(host.dataDir, "evidence");
    chmodSync(directory, 0o700);
    for (const [time, name] of old.entries()) utimesSync(join(directory, name), time, time);
    const path = await saveEvidence(host, "a1");
    expect(readdirSync(directory).sort()).toEqual([...old.slice(2), "notes", basename(path)].sort());
  });

  it("is refused if the directory is a symlink, or writable by others", async () => {
    const [linked, open] = [hostWith({ "data/x": "" }), hostWith({ "data/evidence/x": "" })];
    symlinkSync(linked.hostRoot, join(linked.dataDir, "evidence"));
    chmodSync(join(open.dataDir, "evidence"), 0o777);
    for (const host of [linked, open])
      await expect(saveEvidence(host, "a1")).rejects.toMatchObject({ code: "EVIDENCE_NOT_SAVED" });
  });

  it("is not redirected by a symlink that appears during the collection", async () => {
    const host = hostWith({
      "other/x": "",
      [script]: 'cd "$root/data"; mv evidence moved; ln -s ../other evidence',
    });
    await saveEvidence(host, "a1");
    expect(readdirSync(join(host.hostRoot, "other"))).toEqual(["x"]);
  });
});
