import { Readable } from "node:stream";
import { errorText } from "@ringrift/protocol/internal";
import { NotifyError } from "../../notify-error.ts";
import type { Receiver, ReceiverType } from "../../receiver.ts";
import { type SmtpError, smtpAdvice } from "../../repair-advice.ts";
import { emailForm } from "./email-form.ts";
import { type EmailTarget, mistakeInEmailTarget, readEmailTarget, wellFormed } from "./email-target.ts";
import { mailOf } from "./mail.ts";

/** For the connection and the greeting. Some servers let unknown clients wait for half a minute. */
const greetingMs = 60_000;
/** RFC 5321, 4.5.3.2: a server may take 10 minutes for its answer to a whole mail, and who gives up earlier sends it twice. */
const silenceMs = 600_000;
const day = 86_400;

/** Mail that a server of yours sends. */
export const email: ReceiverType = {
  type: "email",
  target: "SMTP URL with credentials and recipients",
  example: "smtp://user:password@mail.example.org:587?from=ringrift@example.org&to=ops@example.org",
  form: emailForm,
  remindSeconds: day,
  removesDoubles: false,
  gapMs: 1000,
  answerMs: 2 * silenceMs,
  mistakeIn: mistakeInEmailTarget,
  open: (target) => openEmail(readEmailTarget(target)),
};

export function openEmail({ server, from, to }: EmailTarget): Receiver {
  server.searchParams.set("connectionTimeout", String(greetingMs));
  server.searchParams.set("greetingTimeout", String(greetingMs));
  server.searchParams.set("socketTimeout", String(silenceMs));
  // Only the scheme selects TLS. By default, nodemailer also uses it for smtp:// on port 465.
  server.searchParams.set("secure", String(server.protocol === "smtps:"));
  // An attacker can remove the server's offer of STARTTLS. This option overrides `ignoreTLS` and `opportunisticTLS`.
  if (server.password !== "") server.searchParams.set("requireTLS", "true");
  return {
    tell: async (message, signal) => {
      // Loaded with the first mail: most servers send none.
      const { createTransport } = await import("nodemailer");
      const transport = createTransport(server.href, { from: wellFormed(from), to: wellFormed(to) });
      let isSent = false;
      transport.use("stream", (mail, done) => {
        mail.message.processFunc((text) =>
          Readable.from(
            whenRead(text, () => {
              isSent = true;
            }),
          ),
        );
        done();
      });
      try {
        const { response, rejected } = await transport.sendMail({ ...mailOf(message), signal });
        const refused = (rejected ?? []).map(String);
        return refused.length === 0
          ? String(response)
          : `${response}; rejected recipients: ${refused.join(", ")}`;
      } catch (cause) {
        throw untaken(cause, isSent);
      }
    },
  };
}

/** The text as it is. A mail server asks for it last, so once it is read, the mail may arrive. */
async function* whenRead(text: Readable, done: () => void): AsyncGenerator<unknown> {
  yield* text;
  done();
}

/** nodemailer gives the same error for a connection that ends before a mail was sent and after it. */
function untaken(cause: unknown, isSent: boolean): NotifyError {
  const { code, responseCode } = cause as SmtpError;
  const why = errorText(cause);
  if (responseCode === undefined && isSent) {
    const message = `Delivery is unconfirmed: the SMTP server received the email but did not respond. ${why}`;
    return new NotifyError(message, { code: "UNANSWERED", cause });
  }
  // A lasting refusal of the text, such as "554 looks like spam", and not of the sender or the people.
  const refusal = code === "EMESSAGE" && (responseCode ?? 0) >= 500 ? "MESSAGE_REFUSED" : "REFUSED";
  return new NotifyError(`SMTP delivery failed: ${why}`, {
    code: responseCode === undefined ? "NOT_REACHED" : refusal,
    nextStep: smtpAdvice(cause as SmtpError),
    cause,
  });
}
