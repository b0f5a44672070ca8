import { hash } from "node:crypto";
import { expect, it } from "vitest";
import { loadConfig } from "./load-config.ts";
import { thisMachine } from "./machine.ts";

function warnings(
  token: string,
  flags: Readonly<Record<string, string>> = {},
  judgesTokens = true,
): readonly string[] {
  const machine = { ...thisMachine(), fileMode: () => 0o600, readFile: () => token };
  const all = { "api-token-file": "/token", "data-dir": "/data", ...flags };
  return loadConfig("health-server", { flags: all, env: {}, machine, judgesTokens }).warnings;
}
const strong = hash("sha256", "seed");

it.each(["", " \n", `${strong}\nsecond`, `“${strong}”`])(
  "config check rejects the token %j, but a start does not",
  (token) => {
    expect(() => warnings(token)).toThrow("apiTokenFile");
    expect(warnings(token, {}, false)).toEqual([]);
  },
);

it.each(["a", "a".repeat(64), "changeme".repeat(4)])("warns about the weak token %s", (token) => {
  expect(warnings(token)).toEqual([expect.stringContaining("weak token")]);
});

it("accepts random tokens, also with a byte order mark and CRLF", () => {
  for (let seed = 0; seed < 50; seed += 1)
    expect(
      warnings(`\ufeff${hash("md5", `${seed}`, seed % 2 === 0 ? "hex" : "base64")}\r\n`),
      `seed ${seed}`,
    ).toEqual([]);
});

it.each([
  [{ "proxy-admins": "group:sre" }, "requires RINGRIFT_PROXY_SECRET_FILE"],
  [{ "proxy-secret-file": "/secret" }, "requires RINGRIFT_PROXY_VIEWERS"],
  [{ "proxy-secret-file": "/secret", "proxy-admins": "sre" }, "expected user:NAME"],
  [{ "proxy-secret-file": "/secret", "proxy-admins": "group:" }, "expected user:NAME"],
  [{ "proxy-cert-file": "/cert", "proxy-admins": "group:sre" }, "requires TLS"],
])("rejects the incomplete SSO settings %j", (flags, problem) => {
  expect(() => warnings(strong, flags)).toThrow(problem);
});
