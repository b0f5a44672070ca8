import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { findToken } from "./authenticate.ts";
import { TokenFiles } from "./token-files.ts";

const strong = "0123456789abcdefghijklmnopqrstuv";

function setUp(admin: string, viewer: string) {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-tokens-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const paths = { apiTokenFile: join(directory, "admin"), viewerTokenFile: join(directory, "viewer") };
  writeFileSync(paths.apiTokenFile, `${admin}\n`);
  writeFileSync(paths.viewerTokenFile, `${viewer}\n`);
  const warn = vi.fn();
  const files = new TokenFiles(paths, warn);
  const rolesOf = (...secrets: string[]) =>
    secrets.map((secret) => findToken(secret, { ...files, anonymousReaders: "nobody" })?.role);
  return { ...paths, files, warn, rolesOf };
}

it("replaces a rotated token, and warns once about each weak one", () => {
  const { files, apiTokenFile, warn, rolesOf } = setUp(strong, "read");
  expect(rolesOf(strong, "read", "new")).toEqual(["admin", "viewer", undefined]);
  writeFileSync(apiTokenFile, "new");
  files.reload();
  expect(rolesOf(strong, "read", "new")).toEqual([undefined, "viewer", "admin"]);
  expect(files.apiToken()).toBe("new");
  expect(warn).toHaveBeenCalledTimes(2);
});

it("makes a token that is in both files read-only", () => {
  expect(setUp(strong, strong).rolesOf(strong)).toEqual(["viewer"]);
});

it("starts with empty files, which authenticate nobody and do not enable local access", () => {
  const { files } = setUp("", "");
  expect([files.tokens(), files.apiToken()]).toEqual([[], ""]);
});

it.each(["", "two\nlines", null])("keeps the previous token when the file becomes %j", (text) => {
  const { files, apiTokenFile, rolesOf } = setUp(strong, "read");
  if (text === null) rmSync(apiTokenFile);
  else writeFileSync(apiTokenFile, text);
  expect(() => files.reload()).toThrow(apiTokenFile);
  expect([files.apiToken(), ...rolesOf(strong)]).toEqual([strong, "admin"]);
});
