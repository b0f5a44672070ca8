import { everywhere, services, setting } from "./declare-setting.ts";

const servers = ["health-server"] as const;
const members = (role: string) =>
  ({
    kind: "list",
    default: null,
    programs: servers,
    meaning: `proxy users who get the ${role} role, as user:NAME and group:NAME entries`,
  }) as const;

/** Authentication of API clients. */
export const accessSettings = [
  setting("API_TOKEN_FILE", {
    kind: "file",
    default: null,
    secret: true,
    programs: everywhere,
    meaning:
      "file containing the API token, which has the admin role (for the CLI: any token); if unset, root and the service user on the local host are admins; required behind a proxy; reloaded when it changes",
  }),
  setting("VIEWER_TOKEN_FILE", {
    kind: "file",
    default: null,
    secret: true,
    programs: everywhere,
    meaning:
      "file containing a read-only token, for agents that Prometheus scrapes and for declarative setups; reloaded when it changes",
  }),
  setting("TOKEN_TO_READ", {
    kind: "flag",
    default: "false",
    programs: services,
    meaning:
      "require at least the viewer role for read access; an agent without a token file can then be read only from its own host",
  }),
  setting("PROXY_SECRET_FILE", {
    kind: "file",
    default: null,
    secret: true,
    programs: servers,
    meaning:
      "file containing the secret that a single sign-on proxy sends in the X-RingRift-Proxy-Secret header; reloaded when it changes",
  }),
  setting("PROXY_CERT_FILE", {
    kind: "file",
    default: null,
    programs: servers,
    meaning:
      "client certificates (PEM) of single sign-on proxies, as an alternative to the secret; requires TLS; reloaded when it changes",
  }),
  setting("PROXY_USER_HEADER", {
    kind: "name",
    default: "X-Forwarded-User",
    programs: servers,
    meaning: "header in which the proxy sends the username",
  }),
  setting("PROXY_GROUPS_HEADER", {
    kind: "name",
    default: "X-Forwarded-Groups",
    programs: servers,
    meaning: "header in which the proxy sends the user's comma-separated groups",
  }),
  setting("PROXY_VIEWERS", members("viewer")),
  setting("PROXY_OPERATORS", members("operator")),
  setting("PROXY_ADMINS", members("admin")),
];
