import { expect, it } from "vitest";
import { advertisedHost } from "./advertised-address.ts";

const localAddresses = ["127.0.0.1", "fe80::1", "fd00::5", "192.168.7.5", "10.0.0.5"];

it.each([
  ["10.9.9.9", "http://10.0.1.1:2379", "10.9.9.9"],
  ["0.0.0.0", "http://10.0.1.1:2379", "10.0.0.5"],
  ["0.0.0.0", "http://127.0.0.1:2379", "192.168.7.5"],
  ["0.0.0.0", "http://[fd00::9]:2379", "192.168.7.5"],
  ["::", "http://[fd00::9]:2379", "fd00::5"],
  ["::", "http://etcd.example:2379", "192.168.7.5"],
])("a server that listens on %s with etcd at %s registers %s", (host, etcd, expected) => {
  expect(advertisedHost({ host, port: 8790, nodeId: "s1", localAddresses }, [etcd])).toBe(expected);
});
