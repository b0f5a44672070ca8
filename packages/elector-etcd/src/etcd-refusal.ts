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
    problem: (user) => `does not take the user ${user} with this password`,
    nextStep:
      "Check RINGRIFT_ETCD_USERNAME and the file of RINGRIFT_ETCD_PASSWORD_FILE. A changed file is read within a minute.",
  },
  {
    text: /user name is empty/i,
    code: "ETCD_USER_NEEDED",
    problem: () => "asks for a user",
    nextStep: "Set RINGRIFT_ETCD_USERNAME and RINGRIFT_ETCD_PASSWORD_FILE and restart.",
  },
  {
    text: /authentication is not enabled/i,
    code: "ETCD_WITHOUT_USERS",
    problem: (user) => `has no users, and ${user} was given`,
    nextStep: "Enable authentication there (etcdctl auth enable), or leave the user out.",
  },
  {
    // The gateway shows etcd a certificate of its own, so the name in the client's would be lost.
    text: /CommonName of client/,
    code: "ETCD_COMMON_NAME",
    problem: () => "takes no certificate with a common name beside a user",
    nextStep:
      "Give a certificate whose subject has no CN (openssl req -subj /O=ringrift) in RINGRIFT_ETCD_CERT_FILE.",
  },
  {
    text: /permission denied/i,
    code: "ETCD_PERMISSION",
    problem: (user) => `does not let the user ${user} read and write this cluster's keys`,
    nextStep:
      "Grant a role of that user: etcdctl role grant-permission ROLE --prefix readwrite /ringrift/CLUSTER_ID/.",
  },
];

/** The error for an answer other than 200, with a next step. */
export function refusalOf(endpoint: string, status: number, body: string, user: string | null): EtcdRefusal {
  const meaning = meanings.find(({ text }) => text.test(body));
  if (meaning !== undefined)
    return new EtcdRefusal(`${endpoint} ${meaning.problem(user ?? "without a name")}`, {
      code: meaning.code,
      nextStep: meaning.nextStep,
    });
  return new EtcdRefusal(`${endpoint} answered ${status}: ${body.slice(0, 200)}`, {
    code: "ETCD_REFUSED",
    nextStep: "Read the log of that etcd.",
  });
}

/** Whether etcd refused only the token, so that a new one solves it. */
export function isStaleToken(status: number, body: string): boolean {
  return status === 401 || /invalid auth token|revision of auth store is old/i.test(body);
}
