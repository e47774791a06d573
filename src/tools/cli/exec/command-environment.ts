import { testVariables } from '../../explore/trial/test-variables.ts'
import type { StartResult } from '../discovery/started.ts'
import type { Environment } from '../parsing/environment.ts'
import { readKcatSettings } from '../start/security/kcat-settings.ts'
import type { ExecArguments } from './exec-arguments.ts'

/** For tests that also run under `samsa explore`. Here, samsa enforces no timeout. */
const SUGGESTED_TIMEOUT_MS = 30_000

/** Returns the command's variables. Undefined removes an inherited value, which can belong to a real cluster. */
export function commandEnvironment(
  { bootstrapVariables }: ExecArguments,
  started: StartResult,
  directory: string,
): Environment {
  const { bootstrapServers } = started.testBrokers!
  return {
    ...testVariables({
      bootstrapServers,
      controlUrl: started.controlUrl,
      controlToken: started.controlToken,
      schemaRegistryUrl: started.schemaRegistryUrl,
      directory,
      suggestedTimeoutMs: SUGGESTED_TIMEOUT_MS,
    }),
    ...securityVariables(started),
    ...Object.fromEntries(bootstrapVariables.map((name) => [name, bootstrapServers])),
  }
}

/** Returns the client settings of the first user. */
function securityVariables({ logins: [files] = [], testBrokers }: StartResult): Environment {
  const settings = readKcatSettings(files)
  // kcat's file omits values that its format cannot express.
  const login = files && testBrokers!.clientAccess({ user: files.user }).login
  return {
    KAFKA_SECURITY_PROTOCOL: settings.get('security.protocol')?.toUpperCase(),
    KAFKA_SASL_MECHANISM: settings.get('sasl.mechanism'),
    KAFKA_SASL_USERNAME: login?.user,
    KAFKA_SASL_PASSWORD: login?.password,
    KAFKA_SSL_CA_LOCATION: settings.get('ssl.ca.location'),
    KAFKA_SSL_CERTIFICATE_LOCATION: settings.get('ssl.certificate.location'),
    KAFKA_SSL_KEY_LOCATION: settings.get('ssl.key.location'),
    KCAT_CONFIG: files?.kcat,
    SAMSA_CLIENT_PROPERTIES: files?.properties,
  }
}
