import { loadConfig } from "@ringrift/config";
import { HttpClient, loadClientTls } from "@ringrift/http-client";

const variables = [
  "RINGRIFT_CONFIG",
  "RINGRIFT_SERVERS",
  "RINGRIFT_MESH_TLS_CA_FILE",
  "RINGRIFT_MESH_TLS_CERT_FILE",
  "RINGRIFT_MESH_TLS_KEY_FILE",
];

/**
 * Asks with the authority and the certificate that flags, variables and file name.
 * Other settings are left alone: the caller may not be able to read their files.
 *
 * @throws ConfigError on a bad setting; HttpClientError `BAD_TLS` on a file that is no certificate
 */
export function httpClient(flags: Readonly<Record<string, string | undefined>>) {
  const env = Object.fromEntries(variables.map((name) => [name, process.env[name]]));
  const { tlsFiles, servers } = loadConfig("cli", { flags, env });
  return { http: new HttpClient(loadClientTls(tlsFiles)), servers: servers.map(pagesOf) };
}

/** Where a server's pages are, from the address of its mesh: `coord-1=wss://10.0.0.1:8790/mesh`. */
function pagesOf(meshAddress: string): string {
  return new URL(meshAddress.replace(/^[\w.-]+=/, "").replace(/^ws/, "http")).origin;
}
