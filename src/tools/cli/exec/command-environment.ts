import { securityVariables, testVariables } from '../../embedded/nodes/client-variables.ts'
import type { StartResult } from '../discovery/started.ts'
import type { Environment } from '../parsing/environment.ts'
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
    ...securityVariables(started.firstLogin),
    ...Object.fromEntries(bootstrapVariables.map((name) => [name, bootstrapServers])),
  }
}
