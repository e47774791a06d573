import type { t } from '#tap'
import { clientOf } from '../../support/clients/kafkajs.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { type Client, type Codec, clients, type ReadPackage } from './clients.ts'
import type { Package } from './packages.ts'

type Tap = Pick<typeof t, 'same' | 'teardown'>

const PARTITIONS = 12
/** Every reader is the first member of a group of its own. */
const NO_DELAY = 'group.initial.rebalance.delay.ms=0'

interface Cell {
  readonly writer: Client
  readonly codec: Codec
  readonly topic: string
}

const cells: readonly Cell[] = clients.flatMap((writer) =>
  writer.codecs.map((codec) => ({ writer, codec, topic: `${writer.name}-${codec}` })),
)

/**
 * Writes all packages with every client and codec, each to a topic of its own, and reads them with
 * every client that has the codec. Then the broker is killed and started again, and they must all be
 * there still; more is written and read after that.
 *
 * @param earlyReaders the clients that also read before the last round
 */
export async function testClientMatrix(
  t: Tap,
  packages: readonly Package[],
  earlyReaders: readonly Client[] = clients,
): Promise<void> {
  const directory = temporaryDirectory(t)
  const start = async () => {
    const args = ['start', '--port', '0', '--data-dir', 'data', '--set', NO_DELAY]
    const samsa = new Samsa(t, directory, args)
    const { host, port } = await samsa.ready()
    return { samsa, bootstrap: `${host}:${port}` }
  }
  const written = packages.map(({ key, value }) => ({ key, value }))

  const first = await start()
  await createTopics(first.bootstrap)
  await writeAll(first.bootstrap, written)
  await readAll(t, 'written', first.bootstrap, written, earlyReaders)
  await first.samsa.kill('SIGKILL')

  const second = await start()
  await readAll(t, 'after kill -9', second.bootstrap, written, earlyReaders)
  const more = packages.map(({ key, value }) => ({ key, value: `again ${value}` }))
  await writeAll(second.bootstrap, more)
  await readAll(t, 'written again', second.bootstrap, [...written, ...more], clients)
  await second.samsa.kill('SIGTERM')
}

async function createTopics(bootstrap: string): Promise<void> {
  const admin = clientOf(bootstrap).admin()
  await admin.connect()
  await admin.createTopics({
    topics: cells.map(({ topic }) => ({ topic, numPartitions: PARTITIONS })),
  })
  await admin.disconnect()
}

async function writeAll(bootstrap: string, packages: readonly Package[]): Promise<void> {
  for (const { writer, topic, codec } of cells) {
    await writer.write(bootstrap, topic, codec, packages)
  }
}

async function readAll(
  t: Tap,
  when: string,
  bootstrap: string,
  packages: readonly Package[],
  readers: readonly Client[],
): Promise<void> {
  const expected = new Map(packages.map((each, index) => [identity(each), index]))
  for (const { codec, topic } of cells) {
    for (const reader of readers.filter((client) => client.codecs.includes(codec))) {
      const read = await reader.read(bootstrap, topic, packages.length)
      t.same(findProblems(expected, read), [], `${topic} by ${reader.name}, ${when}`)
    }
  }
}

const identity = ({ key, value }: Package): string => `${key}\t${value}`
const MAX_PROBLEMS = 5

/** Lists records that are missing, duplicated, unknown, or out of order within their partition. */
function findProblems(
  expected: ReadonlyMap<string, number>,
  read: readonly ReadPackage[],
): string[] {
  const found: string[] = []
  const seen = new Set<number>()
  const lastOf = new Map<number, number>()
  for (const each of read) {
    const index = expected.get(identity(each))
    if (index === undefined) found.push(`unknown: ${each.key} ${each.value.slice(0, 200)}`)
    else if (seen.has(index)) found.push(`twice: ${each.key}`)
    else if (index < (lastOf.get(each.partition) ?? -1)) found.push(`out of order: ${each.key}`)
    if (index === undefined) continue
    seen.add(index)
    lastOf.set(each.partition, index)
  }
  if (seen.size !== expected.size) found.push(`missing: ${expected.size - seen.size}`)
  return found.slice(0, MAX_PROBLEMS)
}
