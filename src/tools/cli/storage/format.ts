import type { Disk } from '../../../env/disk/disk.ts'
import { type Random, randomUuid } from '../../../env/random.ts'
import { bootstrapRecords } from '../../../metadata/bootstrap.ts'
import type { BrokerConfig } from '../../../metadata/config/broker-config.ts'
import {
  type MetadataVersion,
  productionVersions,
  versionOfText,
} from '../../../metadata/metadata-versions.ts'
import { encodeRecord, type NewRecord } from '../../../metadata/record.ts'
import { writeBootstrapCheckpoint, writeVoters } from '../../../raft/format.ts'
import { parseScramArgument } from '../../../security/sasl/scram/scram-argument.ts'
import { encodeMetaProperties } from '../../../storage/directories/meta-properties.ts'
import { META_PROPERTIES_FILE } from '../../../storage/file-names.ts'
import { type InitialController, initialControllers } from './initial-controllers.ts'
import { initialLevels, parseFeatureLevel, parseReleaseVersion } from './initial-levels.ts'
import { type MetaProperties, readMetaProperties, verifyDirectories } from './log-directories.ts'

const FIRST_WITH_SCRAM = versionOfText('3.5-IV2')!

/** Options of `kafka-storage format`. */
export interface FormatOptions {
  readonly config: BrokerConfig
  /** Absolute paths of all the node's directories. */
  readonly directories: readonly string[]
  /** The directory that holds the metadata log. */
  readonly metadataDirectory: string
  readonly clusterId: string
  /** Whether this node is the only initial voter. */
  readonly isStandalone: boolean
  /** The initial voters: `1@host:9093:DIRECTORY-ID,…` */
  readonly initialControllers: string | undefined
  /** Whether the node joins an existing quorum. */
  readonly hasNoInitialControllers: boolean
  /** `SCRAM-SHA-256=[name=alice,password=secret]` */
  readonly users: readonly string[]
  /** `group.version=1` */
  readonly features: readonly string[]
  /** `4.2` */
  readonly release: string | undefined
  readonly ignoresFormatted: boolean
}

export interface FormatContext {
  readonly disk: Disk
  readonly random: Random
  readonly nowMs: number
  readonly print: (line: string) => void
}

/** The data written to every directory. */
interface Contents {
  readonly controllers: readonly InitialController[]
  readonly records: readonly NewRecord[]
  readonly metadataVersion: MetadataVersion
}

/**
 * Formats the node's unformatted directories with the rules, files and messages of `kafka-storage format`.
 *
 * @throws Error with Kafka's message, which never contains a password
 */
export function formatStorage(options: FormatOptions, context: FormatContext): void {
  const { config, clusterId } = options
  const release =
    options.release === undefined
      ? undefined
      : parseReleaseVersion(options.release, productionVersions)
  const features = new Map(options.features.map(parseFeatureLevel))
  const isDynamic = config.quorumVoters.length === 0
  const controllers = initialVoters(options, isDynamic, context.random)
  const { metadataVersion, levels } = initialLevels(features, release, isDynamic)
  const users = scramRecords(options, metadataVersion, context.random)
  const records = [...bootstrapRecords(levels), ...users]
  const { formatted, empty } = scanDirectories(options, context)
  verifyDirectories(formatted, clusterId, config.nodeId)
  const [first] = formatted.keys()
  if (first !== undefined && !options.ignoresFormatted) {
    throw new Error(
      `Log directory ${first} is already formatted. Use --ignore-formatted to ignore this directory and format the others.`,
    )
  }
  if (empty.length === 0) {
    if (formatted.size === 0) throw new Error('No available log directories to format.')
    context.print('All of the log directories are already formatted.')
    return
  }
  context.print(describeBootstrap(records, metadataVersion.level))
  for (const path of empty) {
    formatDirectory(path, options, { controllers, records, metadataVersion }, context)
  }
}

/** Returns the voters to write: none for a static quorum or a joining node. */
function initialVoters(
  options: FormatOptions,
  isDynamic: boolean,
  random: Random,
): readonly InitialController[] {
  const { config, isStandalone, initialControllers: text, hasNoInitialControllers } = options
  if (!isDynamic && (isStandalone || text !== undefined)) {
    throw new Error(
      'You cannot specify controller.quorum.voters and format the node with --initial-controllers or --standalone. If you want to use dynamic quorum, please remove controller.quorum.voters and specify controller.quorum.bootstrap.servers instead.',
    )
  }
  if (isStandalone) return [standaloneController(config, random)]
  if (text !== undefined) return initialControllers(text)
  const isUndecided = isDynamic && !hasNoInitialControllers
  if (config.hasRole('controller') && isUndecided) {
    throw new Error(
      'Because controller.quorum.voters is not set on this controller, you must specify one of the following: --standalone, --initial-controllers, or --no-initial-controllers.',
    )
  }
  return []
}

function standaloneController(config: BrokerConfig, random: Random): InitialController {
  if (!config.hasRole('controller')) {
    throw new Error('You can only use --standalone on a controller.')
  }
  const [listener] = config.advertisedControllerListeners
  if (listener === undefined) throw new Error('No controller listeners found.')
  const key = { id: config.nodeId, directoryId: randomUuid(random) }
  return { key, host: listener.host ?? 'localhost', port: listener.port }
}

function scramRecords(
  { users }: FormatOptions,
  version: MetadataVersion,
  random: Random,
): readonly NewRecord[] {
  if (users.length > 0 && version.level < FIRST_WITH_SCRAM.level) {
    throw new Error(
      `SCRAM is only supported in metadata.version ${FIRST_WITH_SCRAM.name} or later.`,
    )
  }
  return users.map((text) => parseScramArgument(text, random))
}

function scanDirectories({ directories }: FormatOptions, { disk, print }: FormatContext) {
  const formatted = new Map<string, MetaProperties>()
  const empty: string[] = []
  for (const path of [...new Set(directories)].sort()) {
    try {
      const properties = readMetaProperties(disk, path)
      if (properties === undefined) empty.push(path)
      else formatted.set(path, properties)
    } catch {
      print(`I/O error trying to read log directory ${path}. Ignoring...`)
    }
  }
  return { formatted, empty }
}

/** Writes `meta.properties` last, because it marks the directory as complete. */
function formatDirectory(
  path: string,
  { config, clusterId, metadataDirectory }: FormatOptions,
  { controllers, records, metadataVersion }: Contents,
  { disk, random, nowMs, print }: FormatContext,
): void {
  const nodeId = config.nodeId
  const isForMetadata = path === metadataDirectory
  const own = isForMetadata ? controllers.find(({ key }) => key.id === nodeId) : undefined
  const kind = isForMetadata ? metadataKind(controllers, own) : 'data directory'
  print(`Formatting ${kind} ${path} with metadata.version ${metadataVersion.name}.`)
  disk.makeDirectory(path)
  writeBootstrapCheckpoint(disk, path, records.map(encodeRecord), nowMs)
  if (isForMetadata && controllers.length > 0) {
    const name = config.get('controller.listener.names')[0]!.toUpperCase()
    const voters = controllers.map(({ key, host, port }) => ({
      key,
      endpoints: [{ name, host, port }],
    }))
    writeVoters(disk, path, voters, nowMs)
  }
  const directoryId = own?.key.directoryId ?? randomUuid(random)
  const content = encodeMetaProperties({ clusterId, nodeId, directoryId }, nowMs)
  disk.replaceFileSync(`${path}/${META_PROPERTIES_FILE}`, content)
}

function metadataKind(
  controllers: readonly InitialController[],
  own: InitialController | undefined,
): string {
  if (controllers.length === 0) return 'metadata directory'
  return own === undefined ? 'dynamic metadata directory' : 'dynamic metadata voter directory'
}

/** Kafka's placeholder for passwords, used here for SCRAM credentials too. */
const REDACTED = '(redacted)'
const SECRET_FIELDS = ['salt', 'storedKey', 'serverKey']

/** Formats the bootstrap records as `kafka-storage format` prints them. */
function describeBootstrap(records: readonly NewRecord[], metadataVersion: number): string {
  const texts = records.map(({ type, version, data }) => {
    const fields = Object.entries(data).map(([name, value]) => `${name}=${valueText(name, value)}`)
    return `ApiMessageAndVersion(${type}(${fields.join(', ')}) at version ${version})`
  })
  return `Bootstrap metadata: BootstrapMetadata(records=[${texts.join(', ')}], metadataVersionLevel=${metadataVersion}, source=format command)`
}

function valueText(name: string, value: unknown): string {
  if (SECRET_FIELDS.includes(name)) return REDACTED
  return typeof value === 'string' ? `'${value}'` : String(value)
}
