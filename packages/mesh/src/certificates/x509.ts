import "reflect-metadata";
import { createPrivateKey, KeyObject, randomBytes, type webcrypto } from "node:crypto";
import { isIP } from "node:net";
import * as x509 from "@peculiar/x509";
import type { KeyPair } from "@ringrift/mesh-link/internal";
import { p256, signingAlgorithm } from "./signing-algorithm.ts";

interface Validity {
  readonly notBefore: Date;
  readonly notAfter: Date;
}

export async function generateAuthority(clusterId: string, validity: Validity): Promise<KeyPair> {
  const keys = await crypto.subtle.generateKey(p256, true, ["sign", "verify"]);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    ...validity,
    // A common name has at most 64 characters. The suffix distinguishes CAs during a rotation.
    name: [{ CN: [`RingRift CA ${clusterId.slice(0, 40)} ${randomBytes(4).toString("hex")}`] }],
    keys,
    signingAlgorithm: p256,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { cert: `${certificate.toString("pem")}\n`, key: toPem(keys.privateKey) };
}

export async function generateServerCertificate(
  authority: KeyPair,
  names: readonly string[],
  validity: Validity,
): Promise<KeyPair> {
  const issuer = new x509.X509Certificate(authority.cert);
  const issuerKey = createPrivateKey(authority.key);
  const algorithm = signingAlgorithm(issuerKey);
  if (algorithm === null) throw new TypeError(`Unsupported CA key type: ${issuerKey.asymmetricKeyType}`);
  // Copied rather than computed: tools derive key identifiers in different ways.
  const issuerKeyId = issuer.getExtension(x509.SubjectKeyIdentifierExtension)?.keyId;
  const pkcs8 = issuerKey.export({ type: "pkcs8", format: "der" });
  const keys = await crypto.subtle.generateKey(p256, true, ["sign", "verify"]);
  const certificate = await x509.X509CertificateGenerator.create({
    ...validity,
    subject: "CN=RingRift server",
    issuer: issuer.subjectName,
    publicKey: keys.publicKey,
    signingKey: await crypto.subtle.importKey("pkcs8", pkcs8, algorithm, false, ["sign"]),
    signingAlgorithm: algorithm,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
      new x509.SubjectAlternativeNameExtension(
        names.map((value) => ({ type: isIP(value) === 0 ? "dns" : "ip", value })),
      ),
      ...(issuerKeyId === undefined ? [] : [new x509.AuthorityKeyIdentifierExtension(issuerKeyId)]),
    ],
  });
  return { cert: `${certificate.toString("pem")}\n${authority.cert}`, key: toPem(keys.privateKey) };
}

function toPem(key: webcrypto.CryptoKey): string {
  return String(KeyObject.from(key).export({ type: "pkcs8", format: "pem" }));
}
