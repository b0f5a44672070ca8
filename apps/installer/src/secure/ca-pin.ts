import { hash } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import { readBody } from "@ringrift/http-client";
import { readServerAddress } from "@ringrift/protocol/internal";
import { textOf } from "../host/changes.ts";
import { joinTimeoutMs, serverUrl, unreachable } from "../join/join-request.ts";
import { maxPemBytes, readPem } from "./certificates.ts";
import { tlsError } from "./options.ts";

const copyJoinCommand = "Copy the full join command that `sudo ringrift up` prints on a server.";

/** Covers the whole bundle, so that a node can trust two CAs during a rotation. */
export function caHashOf(bundle: string): string {
  return `sha256:${hash("sha256", bundle)}`;
}

/**
 * The server to join and the CA to verify it with. A host that has a pin or a CA never uses plain HTTP.
 *
 * @param caFile The bundle that this host already trusts.
 * @throws RingRiftError `BAD_TLS`, `SERVER_UNREACHABLE`
 */
export async function joinTarget(
  address: string,
  caHash: string | undefined,
  caFile: string | undefined,
): Promise<{ readonly server: URL; readonly ca: string | null }> {
  if (caHash === undefined && caFile === undefined) return { server: serverUrl(address), ca: null };
  const server = serverUrl(readServerAddress(address, { isSecure: true })?.base ?? address);
  if (server.protocol !== "https:")
    throw tlsError(
      `Invalid server address ${server.origin}: expected https:// in secure mode.`,
      copyJoinCommand,
    );
  const path = caFile ?? "";
  return { server, ca: caHash === undefined ? readPem(path) : await pinnedCa(server, caHash, textOf(path)) };
}

async function pinnedCa(server: URL, caHash: string, installed: string | null): Promise<string> {
  const pin = caHash.toLowerCase();
  if (!/^sha256:[\da-f]{64}$/.test(pin))
    throw tlsError("Invalid --ca-hash: expected sha256: and 64 hexadecimal digits.", copyJoinCommand);
  if (installed !== null && caHashOf(installed) === pin) return installed;
  const offered = await download(new URL("downloads/ca.pem", server)).catch((cause: unknown) => {
    throw unreachable(server, cause);
  });
  if (offered === null) throw tlsError(`${server.host} did not provide a CA certificate.`, copyJoinCommand);
  if (caHashOf(offered) === pin) return offered;
  throw tlsError(
    `The CA certificate of ${server.host} does not match --ca-hash. No changes were made.`,
    `${copyJoinCommand} If the error persists, another host may be intercepting the connection.`,
  );
}

/** The request carries no credential, and the pin authenticates the response, so the connection is not verified. */
async function download(url: URL): Promise<string | null> {
  const options = { rejectUnauthorized: false, agent: false, signal: AbortSignal.timeout(joinTimeoutMs) };
  const body = await new Promise<IncomingMessage>((resolve, reject) => {
    get(url, options, resolve).on("error", reject);
  });
  const text = await readBody({ status: 200, headers: body.headers, body }, maxPemBytes);
  return body.statusCode === 200 ? text : null;
}
