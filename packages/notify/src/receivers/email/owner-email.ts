import { NotifyError } from "../../notify-error.ts";
import type { ReceiverType } from "../../receiver.ts";
import { email, openEmail } from "./email.ts";
import { emailForm } from "./email-form.ts";
import { mistakeInEmailTarget, readEmailTarget } from "./email-target.ts";

const placeholder = "{user}";
const addressTemplate = /^[\w.+-]*\{user\}[\w.+-]*@[\w.-]+$/;
/** Nothing that could add a recipient or a route. A number is a UID that the node could not resolve. */
const mailboxName = /^(?!\d+$)\w[\w.-]{0,63}$/;

export const ownerEmail: ReceiverType = {
  ...email,
  type: "owner-email",
  target: "SMTP URL with an address template",
  example: "smtp://mail.example.org?from=ringrift@example.org&to={user}@example.org",
  form: {
    ...emailForm,
    title: "Job owners by email",
    hint: "Notifies each user of their own jobs. `{user}` is replaced with the username, or the namespace in Kubernetes. The test is sent to the From address.",
    fields: emailForm.fields.map((field) =>
      field.name === "to" ? { ...field, example: "{user}@example.org" } : field,
    ),
    keepsList: true,
  },
  remindSeconds: null,
  mistakeIn: (target) =>
    mistakeInEmailTarget(target) ??
    (addressTemplate.test(readEmailTarget(target).to)
      ? null
      : `The recipient must be a single address with ${placeholder} before the @.`),
  open: (target) => ({
    tell: async (message, signal) => {
      const { server, from, to } = readEmailTarget(target);
      const { user } = message.source;
      const recipient = user === undefined ? from : addressOf(user, to);
      return await openEmail({ server, from, to: recipient }).tell(message, signal).catch(asRecipientFailure);
    },
  }),
};

function addressOf(user: string, template: string): string {
  // SSSD can qualify names with their domain.
  const domain = template.slice(template.indexOf("@")).toLowerCase();
  const name = user.toLowerCase().endsWith(domain) ? user.slice(0, -domain.length) : user;
  if (mailboxName.test(name)) return template.replace(placeholder, name);
  throw new NotifyError(`User ${JSON.stringify(user)} has no name that is valid in an email address`, {
    code: "MESSAGE_REFUSED",
    nextStep:
      "Check that `getent passwd` resolves the user on the GPU nodes, or use an owner-webhook receiver.",
  });
}

/** A rejected recipient affects only one user. */
function asRecipientFailure(error: NotifyError): never {
  if ((error.cause as { readonly command?: string } | undefined)?.command !== "RCPT TO") throw error;
  throw new NotifyError(error.message, {
    code: "MESSAGE_REFUSED",
    nextStep:
      "Check the address template, that the user has a mailbox, and that the SMTP server relays to it.",
    cause: error,
  });
}
