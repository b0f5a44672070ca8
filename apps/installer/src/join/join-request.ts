import { type ConnectionFault, connectionFault } from "@ringrift/http-client";
import type { Keyring } from "@ringrift/mesh";
import { askToJoin } from "@ringrift/mesh/internal";
import { RingRiftError } from "@ringrift/protocol";
import { parseJson, readServerAddress } from "@ringrift/protocol/internal";
import { z } from "zod";
import { requestService } from "../network/service-request.ts";

export const joinTimeoutMs = 10_000;
const sealedResponse = z.object({ publicKey: z.string(), sealed: z.string() });
const refusal = z.object({ code: z.string().regex(/^(?:JOIN_|HOST_UNKNOWN)/), detail: z.string() });
const serverFacts = z.object({
  clusterId: z.string(),
  servers: z.array(z.string()),
  installScript: z.string().nullable(),
  isRetired: z.boolean(),
});

/** The response to a host with a join token or a node key. `keys` is null without a valid token. */
export type JoinResponse = z.output<typeof serverFacts> & { readonly keys: string | null };

/** A server's base URL, from `10.0.0.1`, `name:9000`, or its dashboard or mesh URL. @throws RingRiftError */
export function serverUrl(text: string): URL {
  const address = readServerAddress(text);
  if (address === null)
    throw new RingRiftError(`Invalid server address "${text}".`, {
      code: "ADDRESS_NOT_REACHABLE",
      nextStep: "Specify a host, host:port or URL, such as 10.0.0.1:8790.",
    });
  return new URL(`${address.base}/`);
}

/** @throws RingRiftError `SERVER_UNREACHABLE`, `SERVER_DENIED` with the server's reason, `SERVER_ANSWER_BAD`, and as `askToJoin` */
export async function requestJoin(
  server: URL,
  nodeId: string,
  credentials: { readonly token?: string | undefined; readonly keyring?: Keyring | undefined },
  ca: string | null,
): Promise<JoinResponse> {
  const joining = askToJoin(nodeId, credentials, Date.now());
  const { text } = await requestService(
    new URL("v1/join", server).href,
    joinTimeoutMs,
    joining.call,
    ca,
  ).catch(async (cause: unknown) => {
    if (!(await requiresTls(server, cause))) throw unreachable(server, cause);
    throw new RingRiftError(`${server.host} accepts only TLS connections.`, {
      code: "BAD_TLS",
      nextStep: pinStep,
    });
  });
  const response = parseJson(text);
  const refused = refusal.safeParse(response).data;
  if (refused !== undefined)
    throw new RingRiftError(`${server.host} rejected ${nodeId}. ${refused.detail.replace(/[^ -~]/g, "?")}`, {
      code: "SERVER_DENIED",
    });
  const sealed = sealedResponse.safeParse(response).data;
  if (sealed === undefined)
    throw new RingRiftError(`${server.origin} is not a RingRift server.`, {
      code: "SERVER_ANSWER_BAD",
      nextStep: "Check the address and port.",
    });
  const { keys, facts } = joining.open(sealed);
  return { ...serverFacts.parse(facts), keys };
}

const pinStep =
  "A server in secure mode requires --ca-hash: copy the full join command that `sudo ringrift up` prints on it. Servers with mutual TLS require a certificate instead of a join token. See `ringrift manual mutual-tls`.";
const tlsSteps: Partial<Record<ConnectionFault, string>> = {
  untrusted: pinStep,
  wrong_name:
    "Use the address in the join command, or add this one to the server's certificate. See `ringrift manual tls`.",
  expired: "Check this host's clock, or renew the server's certificate.",
  not_yet_valid: "Check the clocks of both hosts.",
  no_tls: "Enable secure mode on the server. To disable it on this host, run: sudo ringrift up --no-secure",
};

/** The error for a failed request: `BAD_TLS` if the server could not be verified, else `SERVER_UNREACHABLE`. */
export function unreachable(server: URL, cause: unknown): RingRiftError {
  const { fault, reason } = connectionFault(cause);
  const nextStep = tlsSteps[fault];
  if (nextStep !== undefined)
    return new RingRiftError(`Failed to verify ${server.origin}: ${reason}.`, {
      code: "BAD_TLS",
      nextStep,
      cause,
    });
  return new RingRiftError(
    `No response from ${server.origin}: ${fault === "timeout" ? `timed out after ${joinTimeoutMs / 1000} s` : reason}.`,
    {
      code: "SERVER_UNREACHABLE",
      nextStep:
        fault === "hung_up"
          ? "Check the address and port."
          : `Check that \`sudo ringrift up\` was run on the server and that no firewall blocks port ${server.port || "80"}.`,
      cause,
    },
  );
}

/** A TLS server closes a plain connection without a response, but so does a server that is stopping. */
async function requiresTls(server: URL, cause: unknown): Promise<boolean> {
  if (server.protocol !== "http:" || connectionFault(cause).fault !== "hung_up") return false;
  return await requestService(`https://${server.hostname}:${server.port || "80"}/livez`, joinTimeoutMs).then(
    () => true,
    (error: unknown) => ["untrusted", "wrong_name", "expired"].includes(connectionFault(error).fault),
  );
}
