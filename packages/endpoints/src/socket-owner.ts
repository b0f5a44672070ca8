// core: pure

/** A connection within this host, by the addresses and ports that Node names. */
export interface LocalConnection {
  readonly from: string;
  readonly fromPort: number;
  readonly to: string;
  readonly toPort: number;
}

const ipv4 = /^(?:::ffff:)?(\d+)\.(\d+)\.(\d+)\.(\d+)$/i;

/**
 * User id of the program that made the connection.
 *
 * @param tables Texts of /proc/net/tcp and /proc/net/tcp6: a program may reach an IPv4 address with a socket of either.
 * @returns null where no running program holds its end: the kernel gives such a socket to root
 */
export function callerIn(
  tables: readonly string[],
  { from, fromPort, to, toPort }: LocalConnection,
): number | null {
  const [first, second] = [wordsOf(from), wordsOf(to)];
  const prefix = "0000000000000000FFFF0000";
  for (const start of first.length === 8 ? ["", prefix] : [""]) {
    const ends = `: ${start}${first}:${hexText(fromPort, 4)} ${start}${second}:${hexText(toPort, 4)} `;
    for (const table of tables) {
      const at = table.indexOf(ends);
      if (at === -1) continue;
      // State, queues, timer, repeats, user, timeout, inode.
      const [, , , , user = "", , inode] = table.slice(at + ends.length).split(/\s+/, 7);
      return inode === "0" || !/^\d+$/.test(user) ? null : Number(user);
    }
  }
  return null;
}

/** The kernel writes each four bytes of an address as one number of the processor, which is the other way round. */
function wordsOf(address: string): string {
  const bytes = ipv4.exec(address)?.slice(1).reverse();
  if (bytes === undefined) return address === "::1" ? "00000000000000000000000001000000" : "?";
  return bytes.map((byte) => hexText(Number(byte), 2)).join("");
}

function hexText(value: number, length: number): string {
  return value.toString(16).toUpperCase().padStart(length, "0");
}
