import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { maskLogDirs } from './masks.ts'
import type { Session } from './session.ts'

const CONTROLLERS = '--bootstrap-controller'

/** Masks numbers that vary between runs. */
const withoutNumbers = (lines: readonly string[]): string[] =>
  lines.map((text) => text.replace(/\b\d+\b/g, '<n>'))
const withoutPorts = (lines: readonly string[]): string[] =>
  lines.map((text) => text.replace(/\b\d{4,5}\b/g, '<port>'))
/** The leader varies, and so does the line order. */
const withoutLeader = (lines: readonly string[]): string[] => withoutNumbers(lines).sort()

/** Describes the quorum and endpoints through both brokers and controllers. */
async function quorum(s: Session): Promise<void> {
  const controllers = [CONTROLLERS, s.subject.bootstrapControllers ?? '']
  const servers = ['--bootstrap-server', s.subject.bootstrapServers]
  for (const where of [servers, controllers]) {
    const describe = (keep: typeof withoutNumbers, ...args: string[]) =>
      s.runWithoutBootstrap('metadata-quorum', [...where, 'describe', ...args], { keep })
    await describe(withoutNumbers, '--status')
    await describe(withoutLeader, '--replication')
    await describe(withoutLeader, '--replication', '--human-readable')
    const cluster = (command: string, ...args: string[]) =>
      s.runWithoutBootstrap('cluster', [command, ...where, ...args], { keep: withoutPorts })
    await cluster('cluster-id')
    await cluster('list-endpoints')
    await cluster('list-endpoints', '--include-fenced-brokers')
    await cluster('unregister', '--id', '7')
    await s.runWithoutBootstrap('features', [...where, 'describe'], { keep: withoutEpoch })
  }
}

const withoutEpoch = (lines: readonly string[]): string[] =>
  lines.map((text) =>
    text.replace(/Epoch: \d+/, 'Epoch: <n>').replace(/controller \d/, 'controller <n>'),
  )

/** Upgrades and safely downgrades features. */
async function features(s: Session): Promise<void> {
  const run = (...args: string[]) => s.run('features', args, { keep: withoutEpoch })
  await run('version-mapping')
  await run('feature-dependencies', '--feature', 'transaction.version=2')
  await run('downgrade', '--feature', 'transaction.version=1', '--dry-run')
  await run('downgrade', '--feature', 'transaction.version=1')
  await run('describe')
  await run('upgrade', '--feature', 'transaction.version=2')
  await run('upgrade', '--feature', 'transaction.version=9')
  await run('upgrade', '--feature', 'no.such=1')
  await run('upgrade', '--feature', 'group.version=0')
  await run('downgrade', '--metadata', '3.3-IV1')
  await run('downgrade', '--feature', 'metadata.version=29')
  await run('disable', '--feature', 'streams.version')
  await run('disable', '--feature', 'eligible.leader.replicas.version')
  await run('describe')
}

/** Runs preferred and unclean leader elections. */
async function elections(s: Session): Promise<void> {
  const files = await mkdtemp(join(tmpdir(), 'elections-'))
  const write = async (name: string, content: object): Promise<string> => {
    await writeFile(join(files, name), JSON.stringify(content))
    return join(files, name)
  }
  const elect = (type: string, ...args: string[]) =>
    s.run('leader-election', ['--election-type', type, ...args], { sorted: true })
  const describe = () => s.run('topics', ['--describe', '--topic', 'pets'])
  try {
    await s.run('topics', ['--create', '--topic', 'pets', '--replica-assignment', '1:2:3,2:3:1'])
    const reordered = await write('reordered.json', {
      version: 1,
      partitions: [
        { topic: 'pets', partition: 0, replicas: [2, 3, 1] },
        { topic: 'pets', partition: 1, replicas: [3, 1, 2] },
      ],
    })
    const file = ['--reassignment-json-file', reordered]
    await s.run('reassign-partitions', ['--execute', ...file], { keep: maskLogDirs })
    await s.run('reassign-partitions', ['--verify', ...file])
    await describe()
    await elect('preferred', '--topic', 'pets', '--partition', '0')
    await elect('preferred', '--topic', 'pets', '--partition', '0')
    await elect('preferred', '--topic', 'pets', '--partition', '9')
    await elect('preferred', '--topic', 'dogs', '--partition', '0')
    await elect('unclean', '--topic', 'pets', '--partition', '1')
    const partitions = [{ topic: 'pets', partition: 1 }]
    await elect('preferred', '--path-to-json-file', await write('some.json', { partitions }))
    await elect('preferred', '--all-topic-partitions')
    await elect('unclean', '--all-topic-partitions')
    await describe()
  } finally {
    await rm(files, { recursive: true, force: true })
  }
}

/** Inspects the metadata log with the metadata shell after shutdown. */
async function metadata(s: Session): Promise<void> {
  await s.run('topics', ['--create', '--topic', 'pets', '--replica-assignment', '1:2:3'])
  const topic = ['--entity-type', 'topics', '--entity-name', 'pets']
  await s.run('configs', ['--alter', ...topic, '--add-config', 'retention.ms=5000'])
  await s.subject.stop()
  const log = join(s.subject.dataDirectory, '1/first/__cluster_metadata-0/00000000000000000000.log')
  const show = (completePattern: RegExp, ...args: string[]) =>
    s.runWithoutBootstrap('metadata-shell', ['--snapshot', log, ...args], {
      keep: withoutIds,
      completePattern,
    })
  await show(/local/, 'ls', '/')
  await show(/topics/, 'ls', '/image')
  await show(/name/, 'ls', '/image/topics/byName/pets')
  await show(/Registration/, 'cat', '/image/topics/byName/pets/0')
  await show(/5000/, 'cat', '/image/configs/TOPIC:pets/retention.ms')
  await show(/4\.3/, 'cat', '/image/features/metadataVersion')
  // Three brokers and three controllers.
  await show(/(incarnationId=[\s\S]*){6}/, 'tree', '/image/cluster')
  await show(/transaction/, 'find', '/image/features')
}

/** Masks ids, and state that depends on the shutdown order. */
const withoutIds = (lines: readonly string[]): string[] =>
  lines.map((text) =>
    text
      .replace(/\b[\w-]{22}\b/g, '<id>')
      .replace(/port=\d+/g, 'port=<port>')
      .replace(/(epoch|Epoch)([=":]+)\d+/g, '$1$2<n>')
      .replace(/(fenced|inControlledShutdown)=\w+/g, '$1=<any>')
      .replace(/isr=.*/, 'isr=<any>'),
  )

export const quorumScenarios = { quorum, features, elections, metadata }
