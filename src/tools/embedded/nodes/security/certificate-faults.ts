import type { SecureContext } from '../../../../env/net/tls.ts'
import { securityConfigs } from '../../../../metadata/config/broker/security.ts'
import { Config } from '../../../../metadata/config/config.ts'
import type { Authority, Identity } from '../../../../security/authority/authority.ts'
import type { CertificateProblem } from '../../faults/fault-spec.ts'

/** A broker's certificate and the CA that signed it. */
export interface BrokerTls {
  readonly authority: Authority
  readonly server: Identity
}

interface TlsSettings {
  readonly tls?: BrokerTls | undefined
  readonly hosts: readonly string[]
  readonly settings: ReadonlyMap<string, string>
}

interface CertificateOverride {
  readonly context: SecureContext
  readonly fire: () => boolean
}

const WITHOUT_TLS = 'A certificate fault requires TLS: start the broker with tls: true'
const ELSEWHERE = ['elsewhere.example']

/** Substitutes bad certificates for the broker's own. */
export class CertificateFaults {
  readonly #shown = new Set<CertificateOverride>()
  private readonly security: TlsSettings

  constructor(security: TlsSettings) {
    this.security = security
  }

  /** Returns the TLS context for a new connection; undefined selects the broker's own. */
  readonly next = (): SecureContext | undefined => {
    for (const { context, fire } of this.#shown) if (fire()) return context
    return undefined
  }

  /**
   * @param fire called for each connection
   * @returns a function that removes the fault
   * @throws TypeError if TLS is disabled
   */
  async add(problem: CertificateProblem, fire: () => boolean): Promise<() => void> {
    const { tls, hosts, settings } = this.security
    if (tls === undefined) throw new TypeError(WITHOUT_TLS)
    const { key, certificate } = await faulty(problem, tls, hosts)
    const { secureContext } = await import('../../../../security/tls/secure-context.ts')
    const { configuredStores } = await import('../../../../security/tls/configured-stores.ts')
    const config = new Config(
      securityConfigs,
      new Map([
        ...settings,
        ['ssl.keystore.key', key],
        ['ssl.keystore.certificate.chain', certificate],
      ]),
    )
    const purpose = { isClient: false, trusts: true }
    const shown = { context: secureContext(config, configuredStores(config), purpose), fire }
    this.#shown.add(shown)
    return () => this.#shown.delete(shown)
  }
}

async function faulty(
  problem: CertificateProblem,
  { authority }: BrokerTls,
  hosts: readonly string[],
) {
  const { Authority, EXPIRED_VALIDITY } = await import(
    '../../../../security/authority/authority.ts'
  )
  if (problem === 'expired') return authority.forServer(hosts, EXPIRED_VALIDITY)
  return problem === 'foreign'
    ? Authority.create().forServer(hosts)
    : authority.forServer(ELSEWHERE)
}
