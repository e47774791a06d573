import type { WrittenLogin } from './security/client-files.ts'

/** Environment variables. Undefined removes an inherited value, which can belong to another broker. */
export type Variables = Readonly<Record<string, string | undefined>>

/** How an application connects. */
export interface ClientAddresses {
  readonly bootstrapServers: string
  readonly schemaRegistryUrl?: string | undefined
}

/** How a test and its application connect. */
export interface TestAddresses extends ClientAddresses {
  readonly controlUrl?: string | undefined
  readonly controlToken?: string | undefined
}

/** The brokers and resources of one run of a user's command. */
export interface TestRun extends TestAddresses {
  readonly directory: string
  readonly suggestedTimeoutMs: number
}

const addressVariables = (addresses: ClientAddresses): Variables => ({
  KAFKA_BOOTSTRAP_SERVERS: addresses.bootstrapServers,
  SPRING_KAFKA_BOOTSTRAP_SERVERS: addresses.bootstrapServers,
  SCHEMA_REGISTRY_URL: addresses.schemaRegistryUrl,
})

/** @param login the first user's settings, if the brokers have TLS or users */
export function securityVariables(login: WrittenLogin | undefined): Variables {
  const settings = login?.settings ?? new Map<string, string>()
  return {
    KAFKA_SECURITY_PROTOCOL: settings.get('security.protocol')?.toUpperCase(),
    KAFKA_SASL_MECHANISM: settings.get('sasl.mechanism'),
    KAFKA_SASL_USERNAME: settings.get('sasl.username'),
    KAFKA_SASL_PASSWORD: settings.get('sasl.password'),
    KAFKA_SSL_CA_LOCATION: settings.get('ssl.ca.location'),
    KAFKA_SSL_CERTIFICATE_LOCATION: settings.get('ssl.certificate.location'),
    KAFKA_SSL_KEY_LOCATION: settings.get('ssl.key.location'),
    KCAT_CONFIG: login?.files.kcat,
    SAMSA_CLIENT_PROPERTIES: login?.files.properties,
  }
}

/** Returns the variables of an application, which `samsa env` prints. */
export function clientVariables(
  addresses: ClientAddresses,
  login: WrittenLogin | undefined,
): Variables {
  return { ...addressVariables(addresses), ...securityVariables(login) }
}

/** Returns the addresses for an application and for samsa's commands. */
export const brokerVariables = (addresses: TestAddresses): Variables => ({
  ...addressVariables(addresses),
  SAMSA_BOOTSTRAP: addresses.bootstrapServers,
  SAMSA_CONTROL_URL: addresses.controlUrl,
  SAMSA_CONTROL_TOKEN: addresses.controlToken,
})

/** Returns the variables that `samsa explore` and `samsa exec` set. */
export const testVariables = (run: TestRun): Variables => ({
  ...brokerVariables(run),
  SAMSA_EXPLORE_TIMEOUT_MS: `${run.suggestedTimeoutMs}`,
  SAMSA_RUN_DIR: run.directory,
})
