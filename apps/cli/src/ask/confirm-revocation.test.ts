import { RingRiftError } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { confirmRevocation } from "./confirm-revocation.ts";

it.each([
  { errors: ["NOT_AGREED", "NOT_AGREED"], wasRevoked: false, outcome: "confirmed" },
  { errors: ["NOT_AGREED", "NOT_AGREED", "NOT_AGREED"], wasRevoked: false, outcome: "NOT_AGREED" },
  { errors: ["NOT_AGREED", "NO_LEADER"], wasRevoked: false, outcome: "NOT_AGREED" },
  { errors: ["NOT_AGREED", "NOT_REVOKED"], wasRevoked: true, outcome: "confirmed" },
  { errors: ["NOT_AGREED", "NOT_REVOKED"], wasRevoked: false, outcome: "NOT_AGREED" },
  { errors: ["NOT_REVOKED"], wasRevoked: true, outcome: "NOT_REVOKED" },
])(
  "reports $outcome after $errors (revoked before: $wasRevoked)",
  async ({ errors, wasRevoked, outcome }) => {
    const remaining = [...errors];
    const result = await confirmRevocation("gpu-1", wasRevoked, async () => {
      const cause = remaining.shift();
      if (cause !== undefined) throw new RingRiftError("Rejected.", { code: "REFUSED", cause });
      return {
        schema: "ringrift.revocation/1",
        node: "gpu-1",
        revoked: null,
        changed: true,
        rotationRequired: false,
      };
    }).then(
      () => "confirmed",
      (error: Error) => error.cause,
    );
    expect([result, remaining]).toEqual([outcome, []]);
  },
);
