/** URLs write an IPv4-mapped address in hexadecimal. */
const loopback = /^(?:::1|(?:::ffff:)?127(?:\.\d{1,3}){3}|::ffff:7f[\da-f]{2}:[\da-f]{1,4})$/i;

/** True for an address that cannot leave this machine, as a socket or a URL's `hostname` gives it. */
export function isLoopbackAddress(address: string | undefined): boolean {
  return loopback.test(address?.replace(/^\[(.*)\]$/, "$1") ?? "");
}
