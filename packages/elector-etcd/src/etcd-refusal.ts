// core: pure
import { EtcdError } from "./elector-error.ts";

/** etcd understood a request and refused it; `code` has the reason. */
export class EtcdRefusal extends EtcdError {}

/** The meaning of etcd's error texts. Its versions differ in the fields of the body, but not in these texts. */
const meanings: readonly {
  readonly text: RegExp;
  readonly code: string;
  readonly problem: (user: string) => string;
  readonly nextStep: string;
}[] = [
  {
    text: /authentication failed/i,
    code: "ETCD_CREDENTIALS",
    problem: (user) => `rejected the credentials for user ${user}`,
    nextStep:
      "Check RINGRIFT_ETCD_USERNAME and RINGRIFT_ETCD_PASSWORD_FILE. Changes to the file take effect within 1 minute.",
  },
  {
    text: /user name is empty/i,
    code: "ETCD_USER_NEEDED",
    problem: () => "requires authentication",
    nextStep: "Set RINGRIFT_ETCD_USERNAME and RINGRIFT_ETCD_PASSWORD_FILE and restart.",
  },
  {
    text: /authentication is not enabled/i,
    code: "ETCD_WITHOUT_USERS",
    problem: (user) => `has authentication disabled, but user ${user} is configured`,
    nextStep: "Enable authentication in etcd (etcdctl auth enable), or unset RINGRIFT_ETCD_USERNAME.",
  },
  {
    // The gateway shows etcd a certificate of its own, so the name in the client's would be lost.
    text: /CommonName of client/,
    code: "ETCD_COMMON_NAME",
    problem: () => "rejects client certificates with a common name when authentication is enabled",
    nextStep:
      "Set RINGRIFT_ETCD_CERT_FILE to a certificate whose subject has no CN (openssl req -subj /O=ringrift).",
  },
  {
    text: /permission denied/i,
    code: "ETCD_PERMISSION",
    problem: (user) => `denied user ${user} read/write access to this cluster's keys`,
    nextStep:
      "Grant access to one of the user's roles: etcdctl role grant-permission ROLE --prefix readwrite /ringrift/CLUSTER_ID/.",
  },
];

/** The error for an answer other than 200, with a next step. */
export function refusalOf(endpoint: string, status: number, body: string, user: string | null): EtcdRefusal {
  const meaning = meanings.find(({ text }) => text.test(body));
  if (meaning !== undefined)
    return new EtcdRefusal(`${endpoint} ${meaning.problem(user ?? "(anonymous)")}`, {
      code: meaning.code,
      nextStep: meaning.nextStep,
    });
  return new EtcdRefusal(`${endpoint} returned HTTP ${status}: ${body.slice(0, 200)}`, {
    code: "ETCD_REFUSED",
    nextStep: "Check the logs of that etcd member.",
  });
}

/** Whether etcd refused only the token, so that a new one solves it. */
export function isStaleToken(status: number, body: string): boolean {
  return status === 401 || /invalid auth token|revision of auth store is old/i.test(body);
}

/** Whether a request failed because its lease no longer exists. The matched text is etcd's. */
export function isExpiredLease(error: unknown): boolean {
  return error instanceof EtcdRefusal && /requested lease not found/.test(error.message);
}
