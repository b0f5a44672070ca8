import * as fc from "fast-check";
import { expect, it } from "vitest";
import { readServerAddress } from "./server-address.ts";

it.each([
  ["10.0.0.2", false, "ws://10.0.0.2:8790/mesh"],
  ["coord-2:9000/", true, "wss://coord-2:9000/mesh"],
  ["fd00::2", false, "ws://[fd00::2]:8790/mesh"],
  ["[fd00::2]:9000", false, "ws://[fd00::2]:9000/mesh"],
  ["http://10.0.0.2:8790/", false, "ws://10.0.0.2:8790/mesh"],
  ["https://coord.example", true, "wss://coord.example/mesh"],
  ["b=ws://10.0.0.2:8790/behind/mesh", false, "ws://10.0.0.2:8790/behind/mesh"],
  ["Coord:80", false, "ws://coord/mesh"],
  ["ws://a/socket", false, "ws://a/socket"],
  ["https://a/ringrift/", false, "wss://a/ringrift/mesh"],
  ["ftp://10.0.0.2", false, null],
  ["two words", false, null],
  ["", false, null],
])("reads %j (wss: %s) as %s", (text, isSecure, address) => {
  expect(readServerAddress(text, { isSecure })?.mesh ?? null).toBe(address);
});

it.each([
  "8790",
  ":8790",
  "10.0.1",
  "010.0.0.1",
  "a:",
  "a:0",
  "a:65536",
  "a,b",
  "http:/a",
  "http//a",
  "u:p@a",
])("rejects %j", (text) => {
  expect(readServerAddress(text)).toBeNull();
});

it("keeps a proxy's path prefix, but not the mesh path or a dashboard route", () => {
  const bases = ["https://a/x/#/alerts", "wss://a/x/mesh", "wss://a/socket"].map(
    (text) => readServerAddress(text)?.base,
  );
  expect(bases).toEqual(["https://a/x", "https://a/x", "https://a"]);
});

it("reads its own output as the same address", async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.ipV4(), fc.ipV6(), fc.domain()), fc.boolean(), (host, isSecure) => {
      const address = readServerAddress(host, { isSecure });
      expect(address?.base).toMatch(/:8790$/);
      for (const text of [address?.base, address?.mesh])
        expect(readServerAddress(text ?? "")).toEqual(address);
    }),
    { seed: 1 },
  );
});
