import { expect, it } from "vitest";
import { chooseAddress, type HostNetwork } from "./address.ts";

/** The first device has the default route. */
function host(...devices: readonly string[]): HostNetwork {
  const addresses = devices
    .map((each) => each.split(" "))
    .map(([device = "", address = ""]) => ({ device, address }));
  return {
    addresses: [{ device: "lo", address: "127.0.0.1" }, ...addresses.toReversed()],
    mainDevice: addresses[0]?.device ?? null,
  };
}

it.each([
  ["one network", host("eth0 10.0.0.1", "eth0 fe80::1"), "10.0.0.1", "0.0.0.0"],
  ["InfiniBand beside it", host("eno1 192.168.1.4", "ib0 10.9.0.4"), "192.168.1.4", "0.0.0.0"],
  [
    "a public address too",
    host("eth0 203.0.113.5", "docker0 172.17.0.1", "eth1 172.31.0.5"),
    "172.31.0.5",
    "172.31.0.5",
  ],
  [
    "a public address and a VPN",
    host("eth0 203.0.113.5", "tailscale0 100.64.0.9"),
    "100.64.0.9",
    "100.64.0.9",
  ],
  ["a public IPv6 address too", host("eth0 2001:db8::1", "eth0 10.0.0.1"), "10.0.0.1", "0.0.0.0"],
  ["its default route over IPv6", host("eth0 fd00::1", "eth1 10.0.0.1"), "10.0.0.1", "0.0.0.0"],
  ["IPv6 alone", host("eth0 2001:db8::1", "eth0 fd00::1"), "fd00::1", "fd00::1"],
  ["a bridge as its main device", host("virbr0 10.0.0.1"), "10.0.0.1", "0.0.0.0"],
])(
  "on a host with %s, chooses a private address and is not exposed to the internet",
  (_, network, advertised, listensOn) => {
    expect(chooseAddress(network)).toEqual({ advertised, listensOn, isPublic: false });
  },
);

it("requires --address if no private address is reachable from other hosts", () => {
  const rented = host(
    "eth0 203.0.113.5",
    "docker0 172.17.0.1",
    "br-0123456789ab 172.18.0.1",
    "eth1 169.254.3.1",
  );
  expect(() => chooseAddress(rented)).toThrow(
    expect.objectContaining({
      nextStep: expect.stringMatching(/--address 127\.0\.0\.1\n.*--address 203\.0\.113\.5$/),
    }),
  );
  expect(() => chooseAddress(host())).toThrow("no network address");
});

it.each([
  ["203.0.113.5", ["203.0.113.5"], "203.0.113.5", true],
  ["head.lab", ["10.0.0.1"], "10.0.0.1", false],
  // Forwarded by a router.
  ["198.51.100.7", ["198.51.100.7"], "0.0.0.0", true],
  ["head", ["127.0.1.1"], "0.0.0.0", true],
  ["127.0.0.1", ["127.0.0.1"], "127.0.0.1", false],
])(
  "uses the specified address %s, and detects whether it is public",
  (name, addresses, listensOn, isPublic) => {
    const network = host("eth0 203.0.113.5", "eth1 10.0.0.1");
    expect(chooseAddress(network, { name, addresses })).toEqual({ advertised: name, listensOn, isPublic });
  },
);

it("refuses a private address of another host", () => {
  expect(() => chooseAddress(host("eth0 10.0.0.1"), { name: "10.0.0.2", addresses: ["10.0.0.2"] })).toThrow(
    "not a local address",
  );
});

it("listens on IPv6 behind an IPv6-only name, and notices a public IPv6 address", () => {
  const given = { name: "health.example.org", addresses: ["fd00::9"] };
  expect(chooseAddress(host("eth0 fd00::1"), given)).toMatchObject({ listensOn: "::", isPublic: false });
  expect(chooseAddress(host("eth0 2001:db8::1"), given)).toMatchObject({ listensOn: "::", isPublic: true });
});
