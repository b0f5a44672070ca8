import { readFileSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { TLSSocket } from "node:tls";

const pem = (name: string): Buffer =>
  readFileSync(new URL(`../../../packages/mesh/fixtures/tls/${name}.pem`, import.meta.url));

/** An SMTP server on a loopback port, with a password and STARTTLS. Its certificate is not publicly trusted. */
export interface MailSink {
  /** As `127.0.0.1:2525`. */
  readonly address: string;
  /** The commands of all connections, and the lines of all mails. */
  readonly lines: readonly string[];
  close(): void;
}

export async function startMailSink(password: string): Promise<MailSink> {
  const lines: string[] = [];
  const answerTo = (line: string): string => {
    if (line.startsWith("EHLO")) return "250-mail.example.org\r\n250 AUTH PLAIN";
    if (line === "STARTTLS") return "220 ready";
    if (!line.startsWith("AUTH PLAIN ")) return line === "DATA" ? "354 go on" : "250 ok";
    const given = Buffer.from(line.slice("AUTH PLAIN ".length), "base64").toString().split("\0")[2];
    return given === password ? "235 welcome" : "535 wrong password";
  };
  const serve = (socket: Socket): void => {
    let isMail = false;
    const reader = createInterface(socket)
      .on("error", () => undefined)
      .on("line", (line) => {
        lines.push(line);
        if (isMail && line !== ".") return;
        isMail = line === "DATA";
        socket.write(`${answerTo(line)}\r\n`);
        if (line !== "STARTTLS") return;
        reader.close();
        serve(new TLSSocket(socket, { isServer: true, cert: pem("server-1"), key: pem("server-1-key") }));
      });
  };
  const server = createServer((socket) => {
    socket.write("220 mail.example.org\r\n");
    serve(socket);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    lines,
    close: () => server.close(),
  };
}
