import { everywhere, setting } from "./declare-setting.ts";

/** Mesh keys and TLS. */
export const transportSettings = [
  setting("MESH_KEY_FILE", {
    kind: "file",
    default: null,
    secret: true,
    programs: everywhere,
    meaning:
      "cluster or node key file, with one kid:base64key[:notAfter] per line; the first key signs and all keys verify; reloaded within 1 minute of a change and on SIGHUP",
  }),
  setting("MESH_TLS_CERT_FILE", {
    kind: "file",
    default: null,
    programs: everywhere,
    meaning:
      "node certificate (PEM) with the subject alternative name URI:ringrift://CLUSTER/ROLE/NODE; enables mutual TLS for the mesh and HTTPS on servers; also used as the CLI client certificate; reloaded within 1 minute of a change and on SIGHUP",
  }),
  setting("MESH_TLS_KEY_FILE", {
    kind: "file",
    default: null,
    secret: true,
    programs: everywhere,
    meaning: "private key for the node certificate (PEM)",
  }),
  setting("MESH_TLS_CA_FILE", {
    kind: "file",
    default: null,
    programs: everywhere,
    meaning:
      "CA certificates (PEM) that servers, and with mutual TLS all nodes, are verified against; no other CA is trusted; every connection to a server then uses TLS",
  }),
  setting("TLS_CA_KEY_FILE", {
    kind: "file",
    default: null,
    secret: true,
    programs: ["health-server"],
    meaning:
      "private key (PEM) of a CA in meshTlsCaFile; enables TLS with a certificate that the server issues and renews automatically",
  }),
  setting("TLS_NAMES", {
    kind: "list",
    default: null,
    programs: ["health-server"],
    meaning: "additional hostnames and IP addresses for the generated server certificate",
  }),
  setting("TLS_CERT_FILE", {
    kind: "file",
    default: null,
    programs: ["health-server"],
    meaning:
      "server certificate (PEM), followed by any intermediate certificates; enables TLS; reloaded on change",
  }),
  setting("TLS_KEY_FILE", {
    kind: "file",
    default: null,
    secret: true,
    programs: ["health-server"],
    meaning: "private key for the server certificate (PEM)",
  }),
  setting("AGENT_TLS_CERT_FILE", {
    kind: "file",
    default: null,
    programs: ["node-agent"],
    meaning:
      "certificate (PEM) for the agent's port; network clients such as Prometheus must then use HTTPS, while loopback clients keep using HTTP; reloaded on change",
  }),
  setting("AGENT_TLS_KEY_FILE", {
    kind: "file",
    default: null,
    secret: true,
    programs: ["node-agent"],
    meaning: "private key for the agent's certificate (PEM)",
  }),
];
