import {
  createCipheriv,
  createDecipheriv,
  createPublicKey,
  diffieHellman,
  generateKeyPairSync,
  hkdfSync,
} from "node:crypto";

const cipher = "aes-256-gcm";
const tagLength = 16;
/** Each key seals one text. */
const nonce = Buffer.alloc(12);

/**
 * One side of one sealed text. Its key comes from a secret that both have, and from two key pairs that are used once. So who has
 * listened cannot open the text, also when the secret is found later.
 */
export class Sealing {
  readonly #pair = generateKeyPairSync("x25519");
  readonly publicKey: string = this.#pair.publicKey.export({ format: "jwk" }).x ?? "";

  /** @throws on a public key that is none */
  seal(text: string, secret: Uint8Array, theirKey: string): string {
    const writer = createCipheriv(cipher, this.#key(secret, theirKey), nonce);
    return Buffer.concat([writer.update(text), writer.final(), writer.getAuthTag()]).toString("base64url");
  }

  /** Null where it was not sealed with this secret and for this side, or was changed. */
  open(sealed: string, secret: Uint8Array, theirKey: string): string | null {
    const bytes = Buffer.from(sealed, "base64url");
    try {
      const reader = createDecipheriv(cipher, this.#key(secret, theirKey), nonce, {
        authTagLength: tagLength,
      });
      reader.setAuthTag(bytes.subarray(-tagLength));
      return Buffer.concat([reader.update(bytes.subarray(0, -tagLength)), reader.final()]).toString();
    } catch {
      return null;
    }
  }

  #key(secret: Uint8Array, theirKey: string): Buffer {
    const publicKey = createPublicKey({ format: "jwk", key: { kty: "OKP", crv: "X25519", x: theirKey } });
    const shared = diffieHellman({ privateKey: this.#pair.privateKey, publicKey });
    const both = [this.publicKey, theirKey].sort().join(" ");
    return Buffer.from(hkdfSync("sha256", shared, secret, `ringrift-sealed ${both}`, 32));
  }
}
