/// <reference path="../x509/node-forge.d.ts" />

import util from 'node-forge/lib/util.js'
import {
  createPrivateKey,
  generateKeyPairSync,
  type KeyObject,
  X509Certificate,
} from '../../env/keys.ts'
import { systemRandom } from '../../env/random.ts'
import { systemClock } from '../../env/time/clock.ts'
import {
  authorityExtensions,
  CLIENT_AUTH,
  endEntityExtensions,
  hostName,
  ipAddress,
  nameOf,
  type PublicKey,
  SERVER_AUTH,
  signCertificate,
  subjectOf,
} from '../x509/certificate.ts'
import type { DerValue } from '../x509/der.ts'

/** The validity period of a certificate, in ms since the Unix epoch. */
export interface Validity {
  readonly validFromMs: number
  readonly validUntilMs: number
}

const DAY_MS = 24 * 3600 * 1000
/** Certificates are backdated because client clocks can lag, for example in containers after the host slept. */
const BACKDATE_MS = DAY_MS
const AUTHORITY_DAYS = 3650
/** Apple platforms accept at most 825 days. */
const IDENTITY_DAYS = 800
const SERIAL_BYTES = 16

/** The validity period of an expired certificate. */
export const EXPIRED_VALIDITY: Validity = {
  validFromMs: Date.UTC(2020, 0),
  validUntilMs: Date.UTC(2021, 0),
}

function fromNow(days: number): Validity {
  const nowMs = systemClock.now()
  return { validFromMs: nowMs - BACKDATE_MS, validUntilMs: nowMs + days * DAY_MS }
}

/** Returns a random serial number, because clients treat certificates with equal serials as identical. */
function newSerial(): Buffer {
  const serial = systemRandom.bytes(SERIAL_BYTES)
  // Keep the number positive and free of leading zeros.
  serial[0] = (serial[0]! & 0x3f) | 0x40
  return serial
}

function newKeys(): { key: string; publicKey: PublicKey } {
  const { privateKey, publicKey } = generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
    publicKeyEncoding: { type: 'spki', format: 'der' },
  })
  return { key: privateKey, publicKey }
}

/** Converts DER to PEM. */
const certificateText = (der: Buffer): string => new X509Certificate(der).toString()

/** Builds a subject alternative name. IP addresses and DNS names use different types. */
function hostOf(host: string): DerValue {
  const address = util.bytesFromIP(host)
  return address ? ipAddress(Buffer.from(address, 'latin1')) : hostName(host)
}

/**
 * A certificate authority for brokers and clients. It uses P-256 keys, which all Kafka clients support and
 * which are fast to generate.
 */
export class Authority implements Identity {
  readonly key: string
  readonly certificate: string
  readonly validUntilMs: number
  readonly #privateKey: KeyObject
  readonly #publicKey: PublicKey
  readonly #name: DerValue

  /** Creates an authority with a new key. Clients that trust another authority of the same name reject it. */
  static create(name = 'samsa'): Authority {
    const { key, publicKey } = newKeys()
    const subject = nameOf(name)
    const der = signCertificate(
      {
        ...fromNow(AUTHORITY_DAYS),
        serial: newSerial(),
        subject,
        issuer: subject,
        publicKey,
        extensions: authorityExtensions(publicKey),
      },
      createPrivateKey(key),
    )
    return new Authority({ key, certificate: certificateText(der) })
  }

  /**
   * Loads an existing authority.
   * @throws Error if the key or certificate is not PEM
   */
  constructor({ key, certificate }: Identity) {
    this.key = key
    this.certificate = certificate
    this.#privateKey = createPrivateKey(key)
    const { publicKey, raw, validTo } = new X509Certificate(certificate)
    this.validUntilMs = Date.parse(validTo)
    this.#publicKey = publicKey.export({ type: 'spki', format: 'der' })
    this.#name = subjectOf(raw)
  }

  /**
   * Issues a server certificate that is also valid for client authentication, as between brokers.
   * @param hosts the names and IP addresses that clients connect to; at least one
   */
  forServer(hosts: readonly string[], validity = fromNow(IDENTITY_DAYS)): Identity {
    return this.#sign(hosts[0]!, validity, [SERVER_AUTH, CLIENT_AUTH], hosts.map(hostOf))
  }

  /** Issues a client certificate with the subject `CN=user`. */
  forUser(user: string, validity = fromNow(IDENTITY_DAYS)): Identity {
    return this.#sign(user, validity, [CLIENT_AUTH], [])
  }

  #sign(name: string, validity: Validity, purposes: string[], hosts: DerValue[]): Identity {
    const { key, publicKey } = newKeys()
    const der = signCertificate(
      {
        ...validity,
        serial: newSerial(),
        subject: nameOf(name),
        issuer: this.#name,
        publicKey,
        extensions: endEntityExtensions(publicKey, this.#publicKey, purposes, hosts),
      },
      this.#privateKey,
    )
    return { key, certificate: certificateText(der) }
  }
}

/** A private key (PKCS #8) and its certificate, both in PEM format. */
export interface Identity {
  readonly key: string
  readonly certificate: string
}
