import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { parseRateLimit } from "./rate-limit.ts";
import { restartWarnings } from "./restart-settings.ts";

const configOf = (parameters: string, minJobAge = 300, version = "24.11.5"): string =>
  [
    `MinJobAge               = ${minJobAge} sec`,
    "SlurmUser               = slurm(64)",
    `SlurmctldParameters     = ${parameters}`,
    `SLURM_VERSION           = ${version}`,
  ].join("\n");
const settingsOf = (config: string, uid = 990): string[] =>
  restartWarnings(config, uid).map(({ setting, problem }) => (problem.includes(setting) ? setting : problem));

test.each([
  [0, []],
  [1, ["MinJobAge"]],
  [119, ["MinJobAge"]],
  [120, []],
])("MinJobAge=%d warns about %j", (seconds, settings) => {
  expect(settingsOf(configOf("(null)", seconds))).toEqual(settings);
});

test.each([
  ["rl_enable", []],
  ["rl_refill_period=60", []],
  ["rl_enable,rl_refill_rate=1", ["rl_enable"]],
  ["rl_enable,rl_bucket_size=60,rl_refill_rate=1", []],
  ["rl_enable,rl_bucket_size=60,rl_refill_rate=1,rl_refill_period=2", ["rl_enable"]],
  ["rl_enable,rl_bucket_size=1,rl_refill_rate=50,rl_refill_period=2", ["rl_enable"]],
  ["rl_enable,rl_refill_rate=30,rl_refill_period=10", ["rl_enable"]],
  ["rl_enable,rl_bucket_size=100,rl_refill_rate=30,rl_refill_period=10", []],
])("SlurmctldParameters=%s warns about %j", (parameters, settings) => {
  expect(settingsOf(configOf(parameters))).toEqual(settings);
});

test.each([
  ["root", 0, "24.11.5"],
  ["SlurmUser", 64, "24.11.5"],
  ["any user of Slurm 22.05", 990, "22.05.8"],
])("no rate limit applies to %s", (_, uid, version) => {
  expect(settingsOf(configOf("rl_enable,rl_refill_period=60", 300, version), uid)).toEqual([]);
});

test("the limit is read in any order and letter case, and among other parameters", () => {
  for (let seed = 1; seed <= 200; seed++) {
    const [size = 0, rate = 0, period = 0, ...bytes] = createHash("sha1").update(`${seed}`).digest();
    const parameters = [
      `rl_bucket_size=${size}`,
      `rl_refill_rate=${rate}`,
      `rl_refill_period=${period}`,
      ...["rl_enable", "rl_table_size=9", "rl_log_freq=-1", "enable_configless"],
    ]
      .map((text, index) => ({ text, order: bytes[index] ?? 0 }))
      .sort((a, b) => a.order - b.order)
      .map(({ text, order }) => (order % 2 === 0 ? text : text.toUpperCase()));
    expect(parseRateLimit(configOf(parameters.join()), 990), `seed ${seed}`).toEqual({
      bucketSize: size,
      refillRate: rate,
      refillPeriodSeconds: period || 1,
    });
  }
});
