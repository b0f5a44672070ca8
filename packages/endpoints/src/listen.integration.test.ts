import { execFileSync } from "node:child_process";
import { connect } from "node:net";
import { networkInterfaces } from "node:os";
import { text } from "node:stream/consumers";
import { Hono } from "hono";
import { expect, it, onTestFinished } from "vitest";
import { isFromHere } from "./access/authenticate.ts";
import type { EndpointsApp } from "./endpoints-app.ts";
import { checkHost, createHostFilter } from "./host-check.ts";
import { listen } from "./listen.ts";

const hasIpv6 = networkInterfaces().lo?.some(({ address }) => address === "::1") === true;
const app: EndpointsApp = new Hono();
app
  .use(checkHost(createHostFilter("::", () => [])))
  .get("/", (context) => context.text(`local: ${isFromHere(context)}`));

it.each(hasIpv6 ? ["127.0.0.1", "::1"] : ["127.0.0.1"])(
  "a server on :: takes %s as a local caller, even without a Host header",
  async (address) => {
    const { port, close } = await listen({ app, host: "::", port: 0 });
    onTestFinished(close);
    const socket = connect(port, address);
    socket.write("GET / HTTP/1.0\r\n\r\n");
    expect(await text(socket)).toMatch(/^HTTP\/1.1 200 .*local: true$/s);
  },
);

it.skipIf(!hasIpv6)("does not fall back to IPv4 when the IPv6 port is in use", async () => {
  const { port, close } = await listen({ app, host: "::1", port: 0 });
  onTestFinished(close);
  await expect(listen({ app, host: "::", port })).rejects.toMatchObject({ code: "PORT_IN_USE" });
});

/** Runs a command with a seccomp filter that fails socket(AF_INET6) with EAFNOSUPPORT, as `ipv6.disable=1` does. */
const withoutIpv6 = `
import ctypes, os, struct, sys
LOAD, EQUAL, RETURN, SOCKET = 0x20, 0x15, 0x06, ${process.arch === "arm64" ? 198 : 41}
rules = [(LOAD, 0, 0, 0), (EQUAL, 0, 3, SOCKET), (LOAD, 0, 0, 16), (EQUAL, 0, 1, 10), (RETURN, 0, 0, 0x50000 + 97), (RETURN, 0, 0, 0x7FFF0000)]
code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *rule) for rule in rules))
prctl = ctypes.CDLL(None).prctl
assert prctl(38, 1, 0, 0, 0) == 0 and prctl(22, 2, struct.pack("HP", len(rules), ctypes.addressof(code))) == 0
os.execv(sys.argv[1], sys.argv[1:])`;

it("a server on :: falls back to IPv4 where the kernel has no IPv6", () => {
  const script = `
    const { listen } = await import(${JSON.stringify(new URL("listen.ts", import.meta.url))});
    const app = { fetch: (_, { incoming }) => new Response(incoming.socket.remoteAddress) };
    const { port, close } = await listen({ app, host: "::", port: 0 });
    console.log(await (await fetch("http://127.0.0.1:" + port)).text());
    await close();`;
  const args = ["-c", withoutIpv6, process.execPath, "--input-type=module", "-e", script];
  expect(execFileSync("python3", args, { encoding: "utf8" })).toBe("127.0.0.1\n");
});
