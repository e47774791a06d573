import type { TlsClient } from '../env/net/tls-client.ts'
import { ConfigException } from '../metadata/config/config-exception.ts'

/** The properties that configure the TLS connections to a token endpoint or a schema registry. */
export interface HttpsSettings {
  readonly properties: ReadonlyMap<string, string>
  /** Replaces `ssl.` in their names. */
  readonly prefix: string
  /** The property or the option that contains them, for errors. */
  readonly place?: string
}

/** Imports the keystore readers lazily, because only TLS needs them. @throws ConfigException */
export async function httpsTls({ properties, prefix, place }: HttpsSettings): Promise<TlsClient> {
  const { clientTls } = await import('./tls/client-tls.ts')
  if (place === undefined) return clientTls(properties, prefix)
  try {
    const tls = clientTls(properties, prefix)
    return { ...tls, advice: { ...tls.advice!, place } }
  } catch (error) {
    if (!(error instanceof ConfigException)) throw error
    throw new ConfigException(`${place}: ${error.message}`)
  }
}
