// core: pure
import { EtcdError } from "./elector-error.ts";

const mostEndpoints = 9;

/** Returns the endpoints when each is a usable address. @throws EtcdError `ETCD_ENDPOINTS` */
export function checkEndpoints(endpoints: readonly string[]): readonly string[] {
  if (endpoints.length === 0 || endpoints.length > mostEndpoints)
    throw unusable(`${endpoints.length} endpoints specified`);
  for (const endpoint of endpoints) {
    const url = URL.canParse(endpoint) ? new URL(endpoint) : null;
    const plain = url !== null && url.pathname === "/" && url.search === "" && url.hash === "";
    if (!plain || !["http:", "https:"].includes(url.protocol))
      throw unusable(`"${endpoint}" is not a valid URL`);
    if (url.username !== "" || url.password !== "")
      throw unusable("an endpoint contains a username; use RINGRIFT_ETCD_USERNAME instead");
  }
  return endpoints;
}

function unusable(why: string): EtcdError {
  return new EtcdError(`Invalid etcd endpoints: ${why}.`, {
    code: "ETCD_ENDPOINTS",
    nextStep: `Specify 1 to ${mostEndpoints} comma-separated URLs, such as http://10.0.0.1:2379.`,
  });
}
