import { rootCertificates } from "node:tls";
import { applyProposal, readDecisions } from "@ringrift/decisions/internal";
import { bearer, outcomeOf, send } from "@ringrift/endpoints/test-kit";
import { caFingerprints } from "@ringrift/mesh/internal";
import { expect, it, vi } from "vitest";
import { addTokenRoutes } from "../access/token-routes.ts";
import { createApp } from "../api/routes.test.kit.ts";
import { NodeRevocations } from "./node-revocations.ts";
import { addRevocationRoutes } from "./revocation-routes.ts";

const admin = bearer("secret");
const keyring = { keys: [{ kid: "k1", secret: Buffer.alloc(32), notAfterMs: null }] };
const [ca = ""] = rootCertificates;

/** A server to which gpu-1 is connected with this key. */
function setUp(kid?: string, credentials: object = {}) {
  let value = "";
  const mesh = {
    propose: vi.fn(async (proposal: string) => {
      value = applyProposal(value, proposal);
    }),
    status: () => ({
      servers: [2, 3].map((index) => ({ name: `server-${index}`, voter: `v${index}` })),
      members: [
        { id: "gpu-0", kid: "k1" },
        { id: "gpu-1", kid },
      ],
    }),
  };
  const cluster = {
    onMeshEvent: vi.fn(),
    wallSeconds: () => 1000,
    operatorDecisions: () => readDecisions(value),
    orchestrator: {
      getNodeHealth: (id: string) => ({ "gpu-1": { role: "agent" }, "server-1": { role: "server" } })[id],
    },
  };
  const parts = {
    mesh,
    cluster,
    credentials: () => ({ keyring, tls: null, ...credentials }),
  } as never;
  const [app, revocations] = [createApp({ token: "secret" }), new NodeRevocations(parts)];
  addRevocationRoutes(app, revocations);
  addTokenRoutes(app, parts);
  return { app, mesh, revocations };
}

it.each([
  ["node", false, "k1/gpu-1", {}],
  ["cluster", true, "k1", {}],
  ["shared", true, "agents/*", {}],
  ["unknown", true, undefined, {}],
  ["certificate", false, undefined, { tls: { ca } }],
  ["none", false, undefined, { keyring: null }],
])(
  "for a credential of type %s, sets rotationRequired to %s",
  async (credential, rotationRequired, kid, credentials) => {
    const response = await send(setUp(kid, credentials).app, "POST /v1/nodes/gpu-1/revoke", admin);
    expect(await response.json()).toMatchObject({ revoked: { at: 1000, credential }, rotationRequired });
  },
);

it("ties the revocation of a certificate to the trusted CAs", async () => {
  const { revocations } = setUp(undefined, { keyring: null, tls: { ca } });
  await revocations.revoke("gpu-1", false);
  expect(revocations.all().get("gpu-1")?.sources).toEqual(caFingerprints(ca));
});

it.each([
  ["server-1", "409 NODE_IS_SERVER"],
  ["server-2", "409 NODE_IS_SERVER"],
  ["v2", "409 NODE_IS_SERVER"],
  ["a%20b", "400 PROPOSAL_INVALID"],
])("does not revoke %s, even with force", async (node, outcome) => {
  const { app, mesh } = setUp();
  expect(await outcomeOf(app, `POST /v1/nodes/${node}/revoke`, admin, { force: true })).toBe(outcome);
  expect(mesh.propose).not.toHaveBeenCalled();
});

it("revokes a token once", async () => {
  const { app } = setUp();
  await outcomeOf(app, "POST /v1/tokens", admin, { name: "leaked", role: "admin" });
  for (const outcome of ["ok", "404 TOKEN_UNKNOWN"])
    expect(await outcomeOf(app, "DELETE /v1/tokens/leaked", admin)).toBe(outcome);
});
