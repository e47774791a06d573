/** The brokers and resources of one run of a user's command. */
export interface TestRun {
  readonly bootstrapServers: string
  readonly controlUrl: string | undefined
  readonly controlToken: string | undefined
  readonly schemaRegistryUrl: string | undefined
  readonly directory: string
  readonly suggestedTimeoutMs: number
}

/** Returns the variables in which an application finds the brokers. */
export const addressVariables = (
  run: Pick<TestRun, 'bootstrapServers' | 'schemaRegistryUrl'>,
): Record<string, string | undefined> => ({
  KAFKA_BOOTSTRAP_SERVERS: run.bootstrapServers,
  SPRING_KAFKA_BOOTSTRAP_SERVERS: run.bootstrapServers,
  SCHEMA_REGISTRY_URL: run.schemaRegistryUrl,
})

/** Returns the variables that `samsa explore` and `samsa exec` set. Undefined removes an inherited value. */
export const testVariables = (run: TestRun): Record<string, string | undefined> => ({
  ...addressVariables(run),
  SAMSA_BOOTSTRAP: run.bootstrapServers,
  SAMSA_CONTROL_URL: run.controlUrl,
  SAMSA_CONTROL_TOKEN: run.controlToken,
  SAMSA_EXPLORE_TIMEOUT_MS: `${run.suggestedTimeoutMs}`,
  SAMSA_RUN_DIR: run.directory,
})
