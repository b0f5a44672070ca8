import { createHmac } from "node:crypto";
import { expect, it } from "vitest";
import { createSession, sessionCookie, sessionSeconds, verifySession } from "./session.ts";

const now = 1_800_000_000;
const viewer = { name: "on.call", hash: "viewer hash" };
const admin = { name: "api-token", hash: "admin hash" };
const verify = (cookie: string, at = now, apiToken = "secret") =>
  verifySession(cookie, [viewer, admin], apiToken, at);

it("is valid until it expires, on every server with the same API token", () => {
  const cookie = createSession(viewer, "secret", now);
  expect(verify(cookie, now + sessionSeconds - 1)).toMatchObject({
    token: viewer,
    session: { issuedAt: now },
  });
  expect(verify(cookie, now + sessionSeconds)).toBeNull();
  expect(verify(cookie, now, "another")).toBeNull();
});

it("does not carry over to a new token with the same name", () => {
  expect(verify(createSession({ ...viewer, hash: "revoked" }, "secret", now))).toBeNull();
});

it("gives simultaneous sign-ins different IDs", () => {
  const id = () => verify(createSession(viewer, "secret", now))?.session.id;
  expect(id()).not.toBe(id());
});

it("rejects every truncation and single-character edit, and another token's name", () => {
  const cookie = createSession(viewer, "secret", now);
  const edits = [...cookie].flatMap((_, at) => [
    cookie.slice(0, at),
    ...[..."09af.A "].flatMap((added) =>
      [0, 1].map((removed) => cookie.slice(0, at) + added + cookie.slice(at + removed)),
    ),
  ]);
  const forged = [...edits, cookie.replace(viewer.name, admin.name)].filter((each) => each !== cookie);
  expect(forged.filter((each) => verify(each) !== null)).toEqual([]);
});

it("rejects a cookie that was signed with an empty token", () => {
  const [end, nonce] = [now + 9, "0".repeat(24)];
  const signedWith = (key: string): string => {
    const claims = `ringrift session until ${end} ${nonce} ${admin.hash}`;
    return `${end}.${createHmac("sha256", key).update(claims).digest("hex")}.${nonce}.${admin.name}`;
  };
  expect(verify(signedWith("secret"))?.token).toBe(admin);
  expect(verify(signedWith(""), now, "")).toBeNull();
});

it("has a cookie of its own for each port, since browsers share cookies between ports", () => {
  expect(sessionCookie("10.0.0.1:8790")).toBe("ringrift-session-8790");
  expect(sessionCookie("[::1]:8790")).toBe("ringrift-session-8790");
  expect(sessionCookie("health.example")).toBe("ringrift-session");
});
