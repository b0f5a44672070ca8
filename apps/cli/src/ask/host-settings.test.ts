import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { learntServersWriter } from "@ringrift/config/internal";
import { afterAll, expect, it } from "vitest";
import { askingSettings } from "./host-settings.ts";

const folder = mkdtempSync(join(tmpdir(), "ringrift-host-settings-"));
const file = join(folder, "ringrift.yaml");
const servers = "servers: [ws://10.0.0.1:8790/mesh]\n";
afterAll(() => rmSync(folder, { recursive: true }));

function read(text: string, flags = {}, env = {}) {
  writeFileSync(file, text);
  const notices: string[] = [];
  return { ...askingSettings(flags, (notice) => notices.push(notice), env, file), notices };
}

it("the file of this host names the servers and the token, whatever is wrong with the rest", () => {
  const rest = [
    ...["meshKeyFile", "meshTlsCertFile", "meshTlsKeyFile", "apiTokenFile", "checksFile"].map(
      (key) => `${key}: /hidden`,
    ),
    "expectedGpus: many",
    "expectedGpu: 8",
    "ofALaterVersion: { a: 1 }",
  ].join("\n");
  const wanted = { servers: ["http://10.0.0.1:8790"], tokenFile: "/hidden", notices: [] };
  expect(read(servers + rest)).toMatchObject(wanted);
  expect(read(servers + rest, { config: file })).toMatchObject(wanted);
});

it("the servers that the agent of this host has learnt go before those of its settings", async () => {
  const agent = { program: "node-agent", dataDir: folder, servers: ["ws://10.0.0.1:8790/mesh"] } as const;
  await learntServersWriter(agent, () => expect.unreachable())([
    { voter: "b", url: "ws://10.0.0.2:8790/mesh" },
  ]);
  const env = { RINGRIFT_DATA_DIR: folder };
  expect(read(servers, {}, env).servers).toEqual(["http://10.0.0.2:8790", "http://10.0.0.1:8790"]);
  expect(read(servers, {}, { ...env, RINGRIFT_SERVERS: "ws://b:1/mesh" }).servers).toEqual(["http://b:1"]);
});

it("a variable and a file that is named go before it", () => {
  expect(read(servers, {}, { RINGRIFT_SERVERS: "ws://b:1/mesh" }).servers).toEqual(["http://b:1"]);
  expect(read(servers, {}, { RINGRIFT_CONFIG: "/dev/null" }).servers).toEqual(["http://127.0.0.1:8790"]);
});

it.each(["servers: [", "server: ws://10.0.0.1:8790/mesh"])(
  "with %s it stops only those who named it",
  (text) => {
    expect(read(text)).toMatchObject({
      servers: ["http://127.0.0.1:8790"],
      notices: [expect.stringContaining(file)],
    });
    expect(() => read(text, { config: file })).toThrow(expect.objectContaining({ code: "CONFIG_INVALID" }));
  },
);

it("a key that the caller names must be there", () => {
  expect(() => read(servers, { "mesh-tls-cert-file": file, "mesh-tls-key-file": "/hidden" })).toThrow(
    /failed to read/,
  );
});
