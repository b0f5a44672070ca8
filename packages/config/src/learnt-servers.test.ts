import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { learntServers, learntServersWriter } from "./learnt-servers.ts";

const first = { voter: "192.0.2.1:8790", url: "ws://192.0.2.1:8790/mesh" };
const second = { voter: "coord-2", url: "ws://192.0.2.2:8790/mesh" };
const settings = { program: "node-agent" as const, dataDir: "", servers: [first.url] };
const file = (): string => join(settings.dataDir, "node-agent/learnt-servers.json");
const writer = () => learntServersWriter(settings, () => expect.unreachable());

beforeEach(() => {
  settings.dataDir = mkdtempSync(join(tmpdir(), "ringrift-learnt-"));
});
afterEach(() => rmSync(settings.dataDir, { recursive: true }));

it("writes nothing while the settings are right", async () => {
  await writer()([first]);
  expect(readdirSync(settings.dataDir)).toEqual([]);
  expect(learntServers(settings)).toEqual([first.url]);
});

it("gives all users the newest list, with the names that are no address", async () => {
  const write = writer();
  void write([second]);
  await write([first, second]);
  expect(learntServers(settings)).toEqual([first.url, `coord-2=${second.url}`]);
  expect(statSync(file()).mode & 0o777).toBe(0o644);
  await write([first]);
  expect(learntServers(settings)).toEqual([first.url]);
});

it("does not count for other settings, which may be those of another cluster", async () => {
  await writer()([second]);
  expect(learntServers({ ...settings, servers: ["ws://other/mesh"] })).toEqual(["ws://other/mesh"]);
});

it.each(["", "null", '{"given":["ws://192.0.2.1:8790/mesh"],"servers":["x"]}'])(
  "passes over a damaged file: %j",
  async (text) => {
    await writer()([second]);
    writeFileSync(file(), text);
    expect(learntServers(settings)).toEqual([first.url]);
  },
);

it("tells of a folder that it cannot write in, and does not throw", async () => {
  writeFileSync(join(settings.dataDir, "node-agent"), "");
  const errors: unknown[] = [];
  await learntServersWriter(settings, (error) => errors.push(error))([second]);
  expect(errors).toHaveLength(1);
});
