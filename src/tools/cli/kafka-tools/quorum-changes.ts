import { absolutePath } from '../../../env/disk/absolute-path.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import { addressText } from '../../../env/net/address-text.ts'
import { entriesOf, listenerName } from '../../../node/node-properties.ts'
import { parseUuid } from '../../../protocol/codec/uuid.ts'
import { ErrorCode, errorName } from '../../../protocol/errors.ts'
import {
  AddRaftVoterRequest,
  AddRaftVoterResponse,
} from '../../../protocol/schema/add-raft-voter.ts'
import {
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse,
} from '../../../protocol/schema/remove-raft-voter.ts'
import type { VoterEndpoint } from '../../../raft/voter-set.ts'
import { readMetaProperties } from '../storage/log-directories.ts'
import { ToolError, type ToolOptions } from './options.ts'
import type { ToolCall } from './tool.ts'

/** Shorter than the request timeout, so that the response can report what timed out. */
const ADD_TIMEOUT_MS = 25_000
const CONFIG_HINT = 'Is this a valid controller configuration file?'

type Settings = ReadonlyMap<string, string>
type Endpoint = AddRaftVoterRequest['listeners'][number]

/** @throws ToolError unless `--command-config` names an existing file */
export function requireControllerFile(options: ToolOptions): void {
  const file = options.value('command-config')
  if (file === undefined) {
    throw new ToolError(
      'You must supply the configuration file of the controller you are adding when using add-controller.',
    )
  }
  if (new NodeDisk().stat(absolutePath(file)) === undefined) {
    throw new ToolError(`Properties file ${file} does not exists!`)
  }
}

/** Runs `add-controller`. The configuration file provides both the new voter and the client settings. */
export async function addController(call: ToolCall): Promise<void> {
  const { options, print, properties: settings } = call
  const voterId = readNodeId(settings)
  const voterDirectoryId = readDirectoryId(readMetadataDirectory(settings))
  const listeners = readListeners(settings)
  const isDryRun = options.has('dry-run')
  if (!isDryRun) {
    const client = await call.client()
    const body = {
      clusterId: null,
      timeoutMs: ADD_TIMEOUT_MS,
      voterId,
      voterDirectoryId,
      listeners,
    }
    throwIfError(await client.send(AddRaftVoterRequest, AddRaftVoterResponse, 0, body))
  }
  const done = isDryRun ? 'DRY RUN of adding' : 'Added'
  print(
    `${done} controller ${voterId} with directory id ${voterDirectoryId} and endpoints: ${listeners.map(endpointText).join(', ')}`,
  )
}

/** Runs `remove-controller`. */
export async function removeController(call: ToolCall): Promise<void> {
  const { options, print } = call
  const id = options.required('controller-id')
  if (!/^-?\d+$/.test(id)) {
    throw new ToolError(`argument --controller-id/-i: could not convert '${id}' to Integer`)
  }
  const voterId = Number(id)
  if (voterId < 0) throw new ToolError(`Invalid negative --controller-id: ${id}`)
  const text = options.required('controller-directory-id')
  const voterDirectoryId = parseUuid(text)
  if (voterDirectoryId === undefined) {
    throw new ToolError(`Failed to parse --controller-directory-id: ${uuidError(text)}`)
  }
  const isDryRun = options.has('dry-run')
  if (!isDryRun) {
    const client = await call.client()
    const body = { clusterId: null, voterId, voterDirectoryId }
    throwIfError(await client.send(RemoveRaftVoterRequest, RemoveRaftVoterResponse, 0, body))
  }
  // Apache Kafka prints two spaces here.
  const done = isDryRun ? 'DRY RUN of removing ' : 'Removed '
  print(`${done} KRaft controller ${voterId} with directory id ${voterDirectoryId}`)
}

/** Returns Java's error message for an invalid UUID. */
function uuidError(text: string): string {
  const illegal = /[^\w-]/.exec(text)?.[0]
  if (illegal !== undefined) {
    return `Illegal base64 character ${illegal.charCodeAt(0).toString(16)}`
  }
  const { length } = Buffer.from(text, 'base64url')
  return `Input string \`${text}\` decoded as ${length} bytes, which is not equal to the expected 16 bytes of a base64-encoded UUID`
}

/** @throws ToolError prefixed with the Java exception's name, as in Kafka */
function throwIfError(response: { errorCode: number; errorMessage: string | null }): void {
  if (response.errorCode === ErrorCode.NONE) return
  const name = errorName(response.errorCode)
  const words = name.split('_').map((word) => word[0] + word.slice(1).toLowerCase())
  const exception = `org.apache.kafka.common.errors.${words.join('')}Exception`
  throw new ToolError(`${exception}: ${response.errorMessage ?? name}`)
}

function readNodeId(settings: Settings): number {
  const text = settings.get('node.id')
  if (text === undefined)
    throw new ToolError(`node.id not found in configuration file. ${CONFIG_HINT}`)
  if (!/^-?\d+$/.test(text)) throw new ToolError(`For input string: "${text}"`)
  if (Number(text) < 0) {
    throw new ToolError(`node.id was negative in configuration file. ${CONFIG_HINT}`)
  }
  if (settings.get('process.roles')?.includes('controller')) return Number(text)
  throw new ToolError(
    `process.roles did not contain 'controller' in configuration file. ${CONFIG_HINT}`,
  )
}

function readMetadataDirectory(settings: Settings): string {
  const directory = settings.get('metadata.log.dir') ?? entriesOf(settings.get('log.dirs'))[0]
  if (directory !== undefined) return directory
  throw new ToolError(`Neither metadata.log.dir nor log.dirs were found. ${CONFIG_HINT}`)
}

function readDirectoryId(directory: string): string {
  const properties = readMetaProperties(new NodeDisk(), absolutePath(directory))
  if (properties === undefined) {
    throw new ToolError(`Unable to read meta.properties from ${directory}`)
  }
  const id = properties.get('directory.id')
  if (id !== undefined) return id
  throw new ToolError(`No directory id found in ${directory}`)
}

/** Returns the controller's endpoints, preferring the advertised ones. */
function readListeners(settings: Settings): Endpoint[] {
  const names = settings.get('controller.listener.names')
  if (names === undefined) {
    throw new ToolError(`controller.listener.names was not found. ${CONFIG_HINT}`)
  }
  const entries = ['advertised.listeners', 'listeners'].flatMap((name) =>
    entriesOf(settings.get(name)),
  )
  return entriesOf(names.toUpperCase()).map((name) => {
    const entry = entries.find((each) => listenerName(each) === name)
    const [, host, port] = /:\/\/\[?([^\]]*?)\]?:(\d+)$/.exec(entry ?? '') ?? []
    if (port !== undefined) return { name, host: host || 'localhost', port: Number(port) }
    throw new ToolError(`Cannot find information about controller listener name: ${name}`)
  })
}

/** Formats an endpoint as `CONTROLLER://[::1]:9093`. */
export const endpointText = (endpoint: VoterEndpoint): string =>
  `${endpoint.name}://${addressText(endpoint)}`
