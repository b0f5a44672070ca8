import { execFile } from "node:child_process";
import { networkInterfaces } from "node:os";
import { promisify } from "node:util";
import type { HttpBindings } from "@hono/node-server";
import { Hono } from "hono";
import { expect, it } from "vitest";
import type { EndpointsApp } from "../endpoints-app.ts";
import { listen } from "../listen.ts";
import { callerIn } from "../socket-owner.ts";
import { guard } from "./authorize.ts";
import { singleTokenPolicy } from "./policy.ts";

/** The answer to a change: `done`, or the code of the refusal. */
async function change(
  token: string | null,
  caller: { readonly address?: string; readonly headers?: Readonly<Record<string, string>> },
): Promise<string> {
  const app = new Hono<{ Bindings: HttpBindings }>();
  app.post("/change", guard(singleTokenPolicy(token), { role: "admin" }), (context) =>
    context.json({ code: "done" }),
  );
  const env = { incoming: { socket: { remoteAddress: caller.address } } };
  const response = await app.request("/change", { method: "POST", headers: { ...caller.headers } }, env);
  const { code } = (await response.json()) as { code: string };
  return code;
}

it.each([
  ["10.0.0.7", "TOKEN_NOT_CONFIGURED"],
  ["::ffff:10.0.0.7", "TOKEN_NOT_CONFIGURED"],
  ["2001:db8::1", "TOKEN_NOT_CONFIGURED"],
  [undefined, "TOKEN_NOT_CONFIGURED"],
])("Without a token, a change from %s gives %s", async (address, code) => {
  expect(await change(null, { ...(address === undefined ? {} : { address }) })).toBe(code);
});

/** Some containers have no IPv6. */
const hasIpv6 = Object.values(networkInterfaces()).some((addresses) =>
  addresses?.some(({ address }) => address === "::1"),
);

/** Makes the change with curl, as the user with this id; null for the one that runs the test. */
async function changeAs(user: number | null, host: string, byAnyUser: boolean = false): Promise<string> {
  const app: EndpointsApp = new Hono<{ Bindings: HttpBindings }>();
  app.post("/change", guard(singleTokenPolicy(null), { role: "admin", byAnyUser }), (context) =>
    context.json({ code: "done" }),
  );
  const { port, close } = await listen({ app, host: hasIpv6 ? "::" : "0.0.0.0", port: 0 });
  const options = user === null ? {} : { uid: user, gid: user };
  const url = `http://${host}:${port}/change`;
  const { stdout } = await promisify(execFile)(
    "curl",
    ["-s", "-X", "POST", "-H", "host: localhost", url],
    options,
  );
  await close();
  return (JSON.parse(stdout) as { code: string }).code;
}
const hosts = ["127.0.0.1", ...(hasIpv6 ? ["[::1]", "[::ffff:127.0.0.1]"] : [])];
const nobody = 65_534;

it.each(hosts)("Without a token, the user of the program may make changes at %s", async (host) => {
  expect(await changeAs(null, host)).toBe("done");
});

// Only root can act as somebody else.
it.runIf(process.geteuid?.() === 0).each(hosts)(
  "Without a token, another user of the host may report on training at %s and change nothing else",
  async (host) => {
    expect(await changeAs(nobody, host)).toBe("TOKEN_NOT_CONFIGURED");
    expect(await changeAs(nobody, host, true)).toBe("done");
  },
);

it("A caller that is gone is not taken for root, to whom the kernel gives its socket", () => {
  const row = (user: number, inode: number): string =>
    `   7: 0100007F:8001 0100007F:2257 01 00000000:00000000 00:00000000 00000000 ${user} 0 ${inode} 1 0000000000000000 20 4 30 10 -1\n`;
  const connection = { from: "127.0.0.1", fromPort: 0x8001, to: "127.0.0.1", toPort: 0x2257 };
  expect(callerIn([row(1000, 4711), ""], connection)).toBe(1000);
  expect(callerIn([row(0, 0), ""], connection)).toBeNull();
  expect(callerIn([row(1000, 4711)], { ...connection, fromPort: 0x8002 })).toBeNull();
});

it.each(["forwarded", "x-forwarded-for"])(
  "Without a token, a change that a proxy on this host passed on (%s) is refused",
  async (header) => {
    const headers = { [header]: "for=10.0.0.7" };
    expect(await change(null, { address: "127.0.0.1", headers })).toBe("TOKEN_NOT_CONFIGURED");
  },
);

it("With a token, every caller needs it", async () => {
  const from = (address: string, authorization?: string) =>
    change("secret", { address, headers: authorization === undefined ? {} : { authorization } });
  expect(await from("127.0.0.1")).toBe("TOKEN_MISSING");
  expect(await from("127.0.0.1", "Bearer wrong")).toBe("TOKEN_WRONG");
  expect(await from("10.0.0.7", "Bearer secret")).toBe("done");
});

it("A web page of another address may change nothing, also with the token", async () => {
  const headers = { host: "gpu-1:8791", origin: "http://evil.example", authorization: "Bearer secret" };
  expect(await change("secret", { address: "127.0.0.1", headers })).toBe("FOREIGN_ORIGIN");
});
