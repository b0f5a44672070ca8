import { describe, expect, it } from "vitest";
import { watchedHost } from "../host/host-files.test.kit.ts";

describe("the CPUs of a host", () => {
  it.each([
    ["0-95", "0-95", "on", "192 to 96"],
    ["0-95", "0-191", "off", "192 to 96: SMT (hyper-threading) is off"],
    ["0-6,8-191", "0-191", "on", "192 to 191: 1 is offline"],
  ])(
    "are missed after a reboot until that is accepted: %s of %s, SMT %s",
    async (online, present, smt, text) => {
      const host = watchedHost();
      const cpu = "sys/devices/system/cpu";
      host.write({ [`${cpu}/online`]: "0-191" });
      expect(await host.start().find("parts")).toEqual([]);
      host.write({ [`${cpu}/online`]: online, [`${cpu}/present`]: present, [`${cpu}/smt/control`]: smt });
      const agent = host.start();
      expect(await agent.find("parts")).toEqual([`warning: CPU count dropped from ${text}`]);
      await agent.parts.accept();
      expect(await host.start().find("parts")).toEqual([]);
    },
  );

  it("are not missed where their list cannot be read", async () => {
    const host = watchedHost();
    host.write({ "sys/devices/system/cpu/online": "0-7" });
    await host.start().find("parts");
    host.remove("sys/devices/system/cpu");
    expect(await host.start().find("parts")).toEqual([]);
  });
});
