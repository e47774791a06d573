import type { KeyObject } from '../../../env/keys.ts'

/** A private key and its certificate chain. */
export interface KeyEntry {
  readonly alias: string
  /**
   * Decrypts the key.
   * @throws KeyStoreError if the password is wrong
   */
  readonly key: () => KeyObject
  /** DER certificates: the leaf first, each followed by its issuer. */
  readonly chain: readonly Buffer[]
}

/** A trusted certificate. Certificates that it signed are also trusted. */
export interface TrustedEntry {
  readonly alias: string
  /** In DER format. */
  readonly certificate: Buffer
}

/** The entries of a keystore or truststore, in file order. */
export interface KeyStore {
  readonly keys: readonly KeyEntry[]
  readonly trusted: readonly TrustedEntry[]
}

/** An unusable keystore. The message is worded to follow the store's path and a colon. */
export class KeyStoreError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'KeyStoreError'
  }
}
