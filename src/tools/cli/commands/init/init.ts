import yaml from 'yaml'
import { namedPathType, writeNewFile } from '../../../../env/disk/host-files.ts'
import { counted } from '../../../../util/format.ts'
import { applyInOrder } from '../../../admin/changes.ts'
import { type CopiedTopics, copyTopics } from '../../../embedded/clone/copy-topics.ts'
import { loadProject } from '../../../embedded/project/project-file.ts'
import { PROJECT_SCHEMA } from '../../../embedded/project/project-schema.ts'
import { memoryStorage } from '../../../embedded/seed/seed-storage.ts'
import type { CommandOutput } from '../../context/command.ts'
import { LazyConnections } from '../../context/connections.ts'
import { remoteRegistry } from '../../context/registry-address.ts'
import { findProjectFile, PROJECT_FILE } from '../../discovery/project-discovery.ts'
import { UsageError } from '../../parsing/usage.ts'
import { parseTopics } from '../../parsing/values.ts'
import { startTrial } from '../../start/trial-start.ts'
import { escapeControls } from '../../terminal/terminal.ts'
import { type CopiedSchemas, copySchemas } from './copy-schemas.ts'
import type { InitCall } from './options.ts'

const INSTALLED_SCHEMA = 'node_modules/samsa/docs/samsa.schema.json'

const RETENTION = 'log.retention.ms'

const HEADER = `# The Kafka set-up of this project. "samsa up" reads it, and so do tests that name it:
# startBroker({ project: '${PROJECT_FILE}' }). Paths are relative to this file.
port: 9092 # with 0, each worktree gets its own ports; "samsa env" prints them
`

const EXAMPLE = `# schemaRegistry: true
# config: # Kafka broker settings
#   num.partitions: 3
seed:
  topics:
    greetings: { partitions: 1 }
    # orders: { partitions: 6, configs: { cleanup.policy: compact }, file: data/orders.jsonl }
  # schemas:
  #   orders-value: { versions: [{ schema: schemas/order.avsc }] }
`

interface Draft {
  /** The project file after its header. */
  readonly body: string
  /** The text of other files, by path. */
  readonly files: ReadonlyMap<string, string>
  readonly summary: string
  /** Sentences about the differences from the source. */
  readonly notes: readonly string[]
}

/** Runs `samsa init`. */
export async function init(call: InitCall): Promise<CommandOutput> {
  const dependent = (['schema-registry', 'topics', 'command-config'] as const).find(call.isGiven)
  if (dependent && !call.isGiven('from')) throw new UsageError(`--${dependent} requires --from`)
  if (call.value('from') === '') throw new UsageError('--from must not be empty')
  if (call.has('print-schema')) {
    if (call.isGiven('from')) throw new UsageError('--print-schema cannot be used with --from')
    return { json: PROJECT_SCHEMA, lines: [JSON.stringify(PROJECT_SCHEMA, null, 2)] }
  }
  requireAbsent(findProjectFile() ?? PROJECT_FILE)
  const { body, files, summary, notes }: Draft = call.isGiven('from')
    ? await copyCluster(call)
    : { body: EXAMPLE, files: new Map(), summary: 'an example topic', notes: [] }
  const isInstalled = namedPathType(INSTALLED_SCHEMA) !== undefined
  const modeline = isInstalled ? `# yaml-language-server: $schema=${INSTALLED_SCHEMA}\n` : ''
  const all = new Map([...files, [PROJECT_FILE, modeline + HEADER + body]])
  for (const path of all.keys()) requireAbsent(path)
  if (call.isGiven('from')) await requireStartable(all)
  const writes = [...all].map(([name, text]) => ({
    name,
    apply: async () => writeNewFile(name, text),
  }))
  await applyInOrder('written', writes)
  const done = `wrote ${PROJECT_FILE} with ${summary}; run samsa up to use it`
  return { json: { files: [...all.keys()], notes }, lines: [...notes.map(escapeControls), done] }
}

/** @param files the text of the project's files, by path */
async function requireStartable(files: ReadonlyMap<string, string>): Promise<void> {
  const storage = memoryStorage(
    new Map([...files].map(([path, text]) => [path, Buffer.from(text)])),
  )
  try {
    const {
      options: { config = {}, schemaRegistry },
      seeds,
    } = await loadProject(PROJECT_FILE, storage)
    const trial = await startTrial({
      config,
      seeds,
      schemaRegistryPort: schemaRegistry ? 0 : undefined,
    })
    await trial.close()
  } catch (error) {
    throw new Error(
      `the copy does not start, so nothing was written: ${(error as Error).message}. Use --topics to copy only other topics`,
      { cause: error },
    )
  }
}

function requireAbsent(path: string): void {
  if (namedPathType(path) === undefined) return
  throw new Error(
    `${path} already exists, so nothing was written. Move it, or run samsa init in another directory`,
  )
}

async function copyCluster(call: InitCall): Promise<Draft> {
  const connections = new LazyConnections(
    (name) => call.value(name === 'bootstrap' ? 'from' : name),
    call.environment,
  )
  const registry = remoteRegistry(connections.commandConfig(), call.value('schema-registry'))
  const { topics, ...source } = await readTopics(call, connections, registry !== undefined)
  const { [RETENTION]: retention = '-1', ...config } = source.config
  const notes = [...source.notes]
  if (retention !== '-1')
    notes.push(`omitted ${RETENTION}=${retention}, so that records do not expire`)
  const summary = counted(topics.size, 'topic')
  if (registry === undefined) {
    return { body: yaml.stringify({ config, seed: { topics } }), files: new Map(), summary, notes }
  }
  const copied = await copySchemas(registry, {
    topics: [...topics.keys()],
    isFiltered: call.isGiven('topics'),
  })
  const [first, ...later] = schemaSections(copied)
  const seed = { topics, ...first }
  return {
    body: yaml.stringify({
      schemaRegistry: true,
      config,
      seed: later.length > 0 ? [seed, ...later] : seed,
    }),
    files: copied.files,
    summary: `${summary} and ${counted(copied.subjects.size, 'subject')}`,
    notes: [...notes, ...copied.notes],
  }
}

/** Starts a new seed at each subject with a numeric name, because a seed loads those before all others. */
function schemaSections({
  subjects,
}: CopiedSchemas): readonly { schemas: Map<unknown, unknown> }[] {
  const sections = [{ schemas: new Map<unknown, unknown>() }]
  for (const [name, subject] of subjects) {
    const hasReferences = subject.versions?.some(({ references }) => references !== undefined)
    if (/^\d+$/.test(name) && hasReferences) sections.push({ schemas: new Map() })
    const key = new yaml.Scalar(name)
    // Without quotes, this is a merge key.
    if (name === '<<') key.type = 'QUOTE_DOUBLE'
    sections.at(-1)!.schemas.set(key, subject)
  }
  return sections
}

async function readTopics(
  { value }: InitCall,
  source: LazyConnections,
  hasRegistry: boolean,
): Promise<CopiedTopics> {
  const text = value('topics')
  const selectors = text === undefined ? { optional: ['*'] } : { required: parseTopics(text) }
  try {
    const { brokers } = await source.kafka()
    return await copyTopics(brokers, selectors, { hasRegistry, inheritsConfigs: true })
  } finally {
    await source.close()
  }
}
