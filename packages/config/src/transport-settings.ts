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
      "CA certificate for all node certificates (PEM); no other CA is trusted; sufficient for the CLI to connect to https:// servers",
  }),
];
