import { existsSync } from "node:fs";
import { join } from "node:path";
import { startList } from "@ringrift/consensus/internal";
import { makeUnreadable, scratchDirectory } from "@ringrift/files/test-kit";
import { expect, it, vi } from "vitest";
import { KnownServers, type Remembered } from "./known-servers.ts";
import { ServersFile } from "./servers-file.ts";

it("keeps an unreadable server list, and uses it once it is readable", async () => {
  const dataDir = scratchDirectory();
  const path = join(dataDir, "servers.json");
  const open = () => new ServersFile({ dataDir, servers: [], clusterId: "c", log: vi.fn() } as never);
  const servers = [{ voter: "a", url: "ws://a:8790/mesh" }];
  open().keep({ list: startList(servers), found: [] });
  await vi.waitUntil(() => existsSync(path));
  const restore = makeUnreadable(path);
  const [file, known] = [open(), new KnownServers([])];
  expect(file.read((saved) => known.rememberLate(saved as Remembered))).toBeNull();
  file.keep({ list: startList([{ voter: "b", url: "ws://b:8790/mesh" }]), found: [] });
  restore();
  await vi.waitFor(() => expect(known.addresses()).toEqual(servers));
  expect(open().read(vi.fn())?.list.servers).toEqual(servers);
});
