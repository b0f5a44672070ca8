import type { RefusalReason } from "@ringrift/mesh-link/internal";
import type { PeerIdentity } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { refusalFault } from "./refusal-fault.ts";

const summaryOf = (reason: RefusalReason, kid: string | null): string | undefined =>
  refusalFault(reason, { nodeId: "gpu-7", kid } as PeerIdentity, "10.0.0.7", {
    clusterId: "prod",
    kids: ["k2"],
  })?.summary;

it("The key of one agent goes by the key that it comes from, so that many agents have one cause", () => {
  expect(summaryOf("key", "k1/gpu-7")).toBe("agent rejected: unknown key k1");
});

it("The side whose certificate is not accepted is named", () => {
  expect(summaryOf("certificate", null)).toContain("missing or invalid certificate");
  expect(summaryOf("refused_by_peer", null)).toContain("server certificate not trusted");
});

it.each(["handshake_timeout", "too_many", "bad_frame"] as const)(
  "A refusal for %s says nothing of settings",
  (reason) => {
    expect(summaryOf(reason, "k2")).toBeUndefined();
  },
);
