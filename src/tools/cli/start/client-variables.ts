import { addressVariables } from '../../explore/trial/test-variables.ts'
import type { StartResult } from '../discovery/started.ts'
import type { Environment } from '../parsing/environment.ts'

/**
 * Returns the variables with which an application connects, for `samsa exec` and `samsa env`. Undefined removes an
 * inherited value, which can belong to another broker.
 */
export function clientVariables(
  bootstrapServers: string,
  { schemaRegistryUrl, clientSettings: settings = new Map(), logins: [files] = [] }: StartResult,
): Environment {
  return {
    ...addressVariables({ bootstrapServers, schemaRegistryUrl }),
    KAFKA_SECURITY_PROTOCOL: settings.get('security.protocol')?.toUpperCase(),
    KAFKA_SASL_MECHANISM: settings.get('sasl.mechanism'),
    KAFKA_SASL_USERNAME: settings.get('sasl.username'),
    KAFKA_SASL_PASSWORD: settings.get('sasl.password'),
    KAFKA_SSL_CA_LOCATION: settings.get('ssl.ca.location'),
    KAFKA_SSL_CERTIFICATE_LOCATION: settings.get('ssl.certificate.location'),
    KAFKA_SSL_KEY_LOCATION: settings.get('ssl.key.location'),
    KCAT_CONFIG: files?.kcat,
    SAMSA_CLIENT_PROPERTIES: files?.properties,
  }
}
