import { expect, it } from "vitest";
import { setting } from "./declare-setting.ts";
import { parseValue } from "./parse-value.ts";

const size = setting("SIZE", { kind: "size", default: null, min: 2 ** 20, programs: [], meaning: "" });

it.each([
  ["800MB", 8e8],
  ["1.5 gb", 1.5e9],
  ["2G", 2e9],
  ["1Gi", 2 ** 30],
  ["1\u00a0MiB", 2 ** 20],
  ["5368709120", 5 * 2 ** 30],
])("reads the size %s", (text, value) => {
  expect(parseValue(size, text)).toEqual({ ok: true, value });
});

it.each(["500", "0", "-1GB", "1,5GB", "GB", "80%", "1MB", "99999999TB"])("rejects the size %s", (text) => {
  expect(parseValue(size, text).ok).toBe(false);
});
