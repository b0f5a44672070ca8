import { expect, test } from "vitest";
import { rebootWarnings } from "./reboot-settings.ts";

test.each([
  ["(null)", 1800, ["Set RebootProgram=/usr/sbin/reboot in slurm.conf."]],
  ["", 1800, ["Set RebootProgram=/usr/sbin/reboot in slurm.conf."]],
  ["/sbin/reboot", 1799, ["Set ResumeTimeout=1800 in slurm.conf."]],
  ["/sbin/reboot", 1800, []],
])("RebootProgram=%s with ResumeTimeout=%d needs %j", (program, seconds, steps) => {
  const config = `RebootProgram           = ${program}\nResumeTimeout           = ${seconds} sec\n`;
  expect(rebootWarnings(config).map(({ nextStep }) => nextStep)).toEqual(steps);
});
