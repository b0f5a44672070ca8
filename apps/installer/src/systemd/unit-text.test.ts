import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { hasSameDirectives, unitText } from "./unit-text.ts";

const shipped = (name: string): string =>
  readFileSync(new URL(`../../../../deploy/systemd/ringrift-${name}.service`, import.meta.url), "utf8");

it("omits the device policy only for the agent on systemd 239", () => {
  const on = (name: string, systemdVersion: number): string =>
    unitText(shipped(name), { systemdVersion, isNpm: false });
  expect(on("agent", 239)).not.toMatch(/^(?:Device|ProtectClock)/m);
  expect(on("agent", 239)).toContain("\nNoNewPrivileges=yes\n");
  expect(on("agent", 245)).toBe(shipped("agent"));
  expect(on("server", 239)).toBe(shipped("server"));
});

it.each(["agent", "agent-with-daemons", "server"])(
  "starts npm's %s through env, under its own log name",
  (name) => {
    expect(unitText(shipped(name), { systemdVersion: 252, isNpm: true })).toMatch(
      /^SyslogIdentifier=(ringrift-\S+)\nExecStart=\/usr\/bin\/env \1 --config /m,
    );
  },
);

it("treats a unit as changed only if a directive differs", () => {
  const unit = "# Old.\n[Service]\nNice=10\n";
  expect(hasSameDirectives(unit, "[Service]\n# New,\n# and longer.\nNice=10\n")).toBe(true);
  expect(hasSameDirectives(unit, unit.replace("10", "5"))).toBe(false);
  expect(hasSameDirectives(unit, unit.replace("Nice", "#Nice"))).toBe(false);
  expect(hasSameDirectives("", unit)).toBe(false);
});
