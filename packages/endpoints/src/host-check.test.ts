import { Hono } from "hono";
import { expect, it, vi } from "vitest";
import { checkHost, createHostFilter } from "./host-check.ts";
import * as names from "./leads-here.ts";

it("remembers a name only for the address on which it counts", async () => {
  const leadsHere = vi.spyOn(names, "leadsHere").mockImplementation(async (_, at) => at === "10.244.0.5");
  const app = new Hono()
    .use(checkHost(createHostFilter("0.0.0.0", () => [])))
    .get("/", (context) => context.text("ok"));
  const statusAt = async (localAddress: string): Promise<number> =>
    (await app.request("http://ringrift.health:8790/", {}, { incoming: { socket: { localAddress } } }))
      .status;
  expect([await statusAt("10.244.0.5"), await statusAt("10.244.0.5")]).toEqual([200, 200]);
  expect(leadsHere).toHaveBeenCalledOnce();
  expect(await statusAt("127.0.0.1")).toBe(421);
});
