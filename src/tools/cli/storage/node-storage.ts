import type { Disk } from '../../../env/disk/disk.ts'
import { BrokerConfig } from '../../../metadata/config/broker-config.ts'
import type { Environment } from '../parsing/environment.ts'
import { buildConfiguration, readProperties } from '../start/options/configuration.ts'
import { parseStartArguments } from '../start/options/resolve-arguments.ts'

const VOTERS = 'controller.quorum.voters'
const BOOTSTRAP = 'controller.quorum.bootstrap.servers'
const LOCAL_CONTROLLER = 'localhost:9093'

/** A node's configuration and directories. */
export interface NodeStorage {
  readonly config: BrokerConfig
  /** Absolute paths, including the metadata directory. */
  readonly directories: readonly string[]
  readonly metadataDirectory: string
}

/**
 * Resolves the storage of the node that `samsa start` would run with the same options.
 *
 * @param args options such as `--config FILE`
 * @param hasVotersInLog whether the quorum is dynamic; by default, a single node is a static voter
 * @throws Error with a user-facing message
 */
export function nodeStorage(
  args: readonly string[],
  hasVotersInLog: boolean,
  disk: Disk,
  environment: Environment,
): NodeStorage {
  const command = parseStartArguments(args)
  const { configFile, settings } = command
  const given = new Map([
    ...(configFile === undefined ? [] : readProperties(configFile, disk)),
    ...settings,
  ])
  const needsBootstrapServers = hasVotersInLog && !given.has(VOTERS) && !given.has(BOOTSTRAP)
  const complete = needsBootstrapServers
    ? { ...command, settings: [...settings, [BOOTSTRAP, LOCAL_CONTROLLER] as const] }
    : command
  const { properties, directories = [] } = buildConfiguration(complete, disk, disk, environment)
  const config = new BrokerConfig(properties)
  const metadataDirectory = config.get('metadata.log.dir') ?? directories[0]!
  return {
    config,
    directories: [...new Set([...directories, metadataDirectory])],
    metadataDirectory,
  }
}
