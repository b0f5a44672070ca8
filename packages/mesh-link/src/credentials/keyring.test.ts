import { describe, expect, it } from "vitest";
import { acceptedKey, parseKeyring, signingKey } from "./keyring.ts";

const secret = Buffer.alloc(32, 7).toString("base64");

describe("a keyring", () => {
  it("signs with its first valid key and accepts every valid one", () => {
    const keyring = parseKeyring(
      `# rotation\nold:${secret}:2020-01-01T00:00:00Z\r\n\nnew:${secret}\rnext:${secret}`,
      "keys",
    );
    const now = Date.parse("2026-01-01");
    expect(signingKey(keyring, now)?.kid).toBe("new");
    expect(acceptedKey(keyring, "next", now)?.kid).toBe("next");
    expect(acceptedKey(keyring, "old", now)).toBeNull();
    expect(acceptedKey(keyring, null, now)).toBeNull();
  });

  it.each([
    ["", /contains no keys/],
    ["k1", /Line 1 of keyring keys/],
    [`a:${secret}\nb:short`, /Line 2 of keyring keys has a \d+-byte key/],
    [`a:${secret}\na:${secret}`, /Line 2 of keyring keys has duplicate/],
    [`a:${secret}:never`, /Line 1 of keyring keys has an invalid notAfter/],
    [`a:${Buffer.alloc(31).toString("base64")}`, /has a 31-byte key/],
    [`a/b/c:${secret}`, /has an invalid key ID/],
    [`a:!!!`, /Line 1 of keyring keys has a key that is not valid base64/],
  ])("refuses %j by naming the line", (text, message) => {
    expect(() => parseKeyring(text, "keys")).toThrow(message);
  });
});
