import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { createEtcdElector } from "./etcd-elector.ts";

it("names the folder in which it cannot save its epoch, and the error", async () => {
  const etcd = createServer((_, response) => response.writeHead(503).end()).listen(0, "127.0.0.1");
  await once(etcd, "listening");
  // Below a file, not even root can make a folder.
  const dataDir = `${import.meta.filename}/data`;
  const elector = createEtcdElector({
    self: "a",
    voters: ["a"],
    clusterId: "test",
    endpoints: [`http://127.0.0.1:${(etcd.address() as AddressInfo).port}`],
    dataDir,
    log: () => undefined,
  });
  onTestFinished(async () => {
    await elector.stop();
    etcd.close();
  });
  await elector.start(() => undefined);
  expect(elector.view()).toMatchObject({
    cannotSave: true,
    detail: `This server cannot save its epoch to disk in ${dataDir} (ENOTDIR: not a directory).`,
  });
});
