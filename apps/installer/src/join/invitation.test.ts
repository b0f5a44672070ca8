import { expect, it } from "vitest";
import { invitationLines, invite } from "./invitation.ts";
import { serverUrl } from "./join-request.ts";

const token = { token: "T", endsAtMs: 5000 };

it.each([
  "http://10.0.0.1:8790",
  "http://head.lab:9000",
  "http://ws-1",
  "http://[fd00::1]:8790",
  "http://[fd00::1]:9000",
])("prints an address that parses back to %s", (server) =>
  expect(serverUrl(invite(new URL(server), token, null).address).origin).toBe(server),
);

it.each(["10.0.0.1", "10.0.0.1:8790/", "http://10.0.0.1:8790/nodes", "a=ws://10.0.0.1:8790/mesh"])(
  "reads the address %s",
  (text) => {
    expect(serverUrl(text).href).toBe("http://10.0.0.1:8790/");
  },
);

it("lists missing archives, and omits the download command if there is no archive", () => {
  const lines = (script: string | null): string =>
    invitationLines(invite(new URL("http://a:8790"), token, script), script, "up").join("\n");
  expect(lines(null)).toMatch(/install RingRift on it[\s\S]*no archive for x64 or arm64/);
  expect(lines(null)).not.toContain("curl");
  expect(lines("sum_x64='1'\nsum_arm64=''\n")).toMatch(/curl[\s\S]*no archive for arm64\./);
  expect(lines("sum_x64='1'\nsum_arm64='2'\n")).not.toContain("no archive");
});
