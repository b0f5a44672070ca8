import * as fc from "fast-check";
import { expect, it } from "vitest";
import { hasConnectionTo, parsePerftest } from "./perftest-output.ts";

const table = (unit: string, average: string): string =>
  ` GID: 00:00:255:255:10:00:01:02\n #bytes     #iterations    BW peak[${unit}/sec]    BW average[${unit}/sec]   MsgRate[Mpps]\n 65536      5000             1.00            ${average}\t\t   0.003007\n-----\n`;

it("reads the average in any unit, among other output", () => {
  const units = fc.constantFrom(["Gb", 125e6] as const, ["MB", 2 ** 20] as const, ["MiB", 2 ** 20] as const);
  const noise = fc.stringMatching(/^[a-z :\n]*$/);
  const property = fc.property(
    units,
    fc.integer({ min: 1, max: 1e8 }),
    noise,
    ([unit, factor], thousandths, other) => {
      const stdout = `${other}\n${table(unit, (thousandths / 1000).toFixed(3))}${other}`;
      expect(parsePerftest({ code: 0, stdout, stderr: other })).toEqual({
        bytesPerSecond: Math.round((thousandths / 1000) * factor),
      });
    },
  );
  expect(() => fc.assert(property, { seed: 1 })).not.toThrow();
});

it("never takes a cut or unknown output for a dead link", () => {
  const whole = table("Gb", "391.25");
  const cut = fc.nat(whole.length).map((length) => whole.slice(0, length));
  const property = fc.property(fc.oneof(cut, fc.string()), fc.string(), (stdout, stderr) => {
    const result = parsePerftest({ code: 1, stdout, stderr });
    if ("problem" in result) expect(result.problem.length).toBeLessThanOrEqual(300);
    else expect(result.bytesPerSecond).toBe(391.25 * 125e6);
  });
  expect(() => fc.assert(property, { seed: 1 })).not.toThrow();
});

it.each([
  [" Completion with error at client\n Failed status 12: wr_id 0 syndrom 0x81", { bytesPerSecond: 0 }],
  [
    "Failed to modify QP 23 to RTR\n",
    { problem: "ib_write_bw exited with 1: Failed to modify QP 23 to RTR" },
  ],
])("tells a failed transfer from a failed start: %s", (stderr, expected) => {
  expect(parsePerftest({ code: 1, stdout: "", stderr })).toEqual(expected);
});

it.each([
  ["0100000A:9C40 0200000A:4853 01 00000000:00000000", true],
  ["0100000A:9C40 0200000A:4853 02 00000000:00000000", false],
  ["0100000A:4853 0200000A:9C40 01 00000000:00000000", false],
])("finds only an established, outgoing connection in %s", (line, expected) => {
  expect(hasConnectionTo(`   0: ${line}\n`, 18_515)).toBe(expected);
});

it("takes a bandwidth of 0 for a dead link only without iterations", () => {
  const parse = (stdout: string): object => parsePerftest({ code: 0, stdout, stderr: "Correlation is low" });
  expect(parse(table("Gb", "0.000000").replace("5000", "0"))).toEqual({ bytesPerSecond: 0 });
  expect(parse(table("Gb", "0.00"))).toEqual({ problem: expect.stringContaining("Correlation") });
});
