import { expect, it } from "vitest";
import { hostAndPort } from "./host-and-port.ts";
import { isLoopbackAddress } from "./loopback.ts";

it.each(["127.0.0.1", "127.8.9.10", "::1", "::ffff:127.0.0.1", "::FFFF:127.1.2.3"])(
  "counts %s as loopback",
  (address) => {
    expect(isLoopbackAddress(address)).toBe(true);
  },
);

it.each([
  undefined,
  "",
  "192.0.2.7",
  "10.127.0.1",
  "128.0.0.1",
  "0.0.0.0",
  "::",
  "::ffff:10.0.0.7",
  "fd00::1",
  "fe80::1",
])("does not count %s as loopback", (address) => {
  expect(isLoopbackAddress(address)).toBe(false);
});

it.each([
  ["::1", true],
  ["::ffff:127.0.0.1", true],
  ["::ffff:10.0.0.1", false],
  ["::ffff:7.240.0.1", false],
  ["fd00::1", false],
])("judges %s the same in a URL's hostname", (address, isLoopback) => {
  expect(isLoopbackAddress(new URL(`http://${hostAndPort(address, 1)}`).hostname)).toBe(isLoopback);
});
