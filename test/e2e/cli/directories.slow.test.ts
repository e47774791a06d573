import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { t } from '#tap'
import { encodeRecord, type NewRecord } from '../../../src/metadata/record.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { updateChecksum } from '../../../src/protocol/records/batch.ts'
import { buildDataBatch } from '../../../src/raft/records.ts'
import { freePort } from '../../support/ports.ts'
import { request, Samsa, samsa } from '../../support/samsa-command.ts'
import { batchOf } from '../../support/storage/storage-fixture.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const CLUSTER_ID = 'IAAAAAAAQACAAAAAAAAAAQ'
const DIRECTORY_ID = 'EAAAAAAAQACAAAAAAAAAAQ'
const TOPICS = { apple: 'caWaUYloT4uTfgAAAAADlg', raspberry: 'caWaUYloT4uTfgAAAAAF1A' }
const UNKNOWN_ID = 'caWaUYloT4uTfgAAAAAAAA'
const LOG = '00000000000000000000.log'

function partition(topicId: string, partitionId: number): NewRecord {
  return {
    type: 'PartitionRecord',
    version: 1,
    data: {
      partitionId,
      topicId,
      replicas: [1],
      isr: [1],
      removingReplicas: [],
      addingReplicas: [],
      leader: 1,
      leaderEpoch: 0,
      partitionEpoch: 0,
      directories: [DIRECTORY_ID],
    },
  }
}

/** Sets the record's header count to -1, as writers do that mistake it for an unsigned varint. */
function withNegativeHeaderCount(batch: Buffer): Buffer {
  batch[batch.length - 1] = 1
  updateChecksum(batch, 0)
  return batch
}

/**
 * Creates a data directory like those of build-your-own-Kafka courses: no checkpoints or indexes,
 * metadata starting at offset 1, and padded UUIDs.
 */
function makeCourseDirectory(data: string): void {
  const topic = (name: keyof typeof TOPICS): NewRecord => {
    return { type: 'TopicRecord', version: 0, data: { name, topicId: TOPICS[name] } }
  }
  const level = { name: 'metadata.version', featureLevel: 20 }
  const batches: NewRecord[][] = [
    [{ type: 'FeatureLevelRecord', version: 0, data: level }],
    [topic('apple'), partition(TOPICS.apple, 0)],
    [topic('raspberry'), partition(TOPICS.raspberry, 0), partition(TOPICS.raspberry, 1)],
  ]
  let baseOffset = 1
  const metadata = batches.map((records) => {
    const place = { baseOffset, epoch: 1, timestampMs: 1_726_045_943_832 }
    baseOffset += records.length
    return buildDataBatch(records.map(encodeRecord), place)
  })
  const write = (log: string, topicId: string, bytes: Buffer): void => {
    mkdirSync(join(data, log), { recursive: true })
    writeFileSync(join(data, log, 'partition.metadata'), `version: 0\ntopic_id: ${topicId}`)
    writeFileSync(join(data, log, LOG), bytes)
  }
  write('__cluster_metadata-0', 'AAAAAAAAAAAAAAAAAAAAAQ', Buffer.concat(metadata))
  write('apple-0', `${TOPICS.apple}==`, withNegativeHeaderCount(batchOf(['pear'])))
  write('raspberry-0', `${TOPICS.raspberry}==`, batchOf(['orange']))
  write('raspberry-1', `${TOPICS.raspberry}==`, Buffer.concat([batchOf(['mango'])]))
  const properties = [
    `cluster.id=${CLUSTER_ID}`,
    `directory.id=${DIRECTORY_ID}==`,
    'node.id=1',
    'version=1',
  ]
  writeFileSync(join(data, 'meta.properties'), `#\n${properties.join('\n')}\n`)
  writeFileSync(join(data, '.kafka_cleanshutdown'), '{"version":0,"brokerEpoch":10}')
}

const describeTopics = async (port: number, ...names: string[]): Promise<unknown[]> => {
  const response = await request(port, ApiKey.DescribeTopicPartitions, 0, {
    topics: names.map((name) => ({ name })),
    responsePartitionLimit: 100,
    cursor: null,
  })
  return (response.topics as { errorCode: number; topicId: string; partitions: unknown[] }[]).map(
    ({ errorCode, topicId, partitions }) => [errorCode, topicId, partitions.length],
  )
}

/** Returns each partition's error code, high watermark and values. */
async function fetch(port: number, ...requested: [topicId: string, partition: number][]) {
  const { responses } = await request(port, ApiKey.Fetch, 16, {
    maxWaitMs: 500,
    minBytes: 1,
    maxBytes: 1e6,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: 0,
    forgottenTopicsData: [],
    rackId: '',
    topics: requested.map(([topicId, partition]) => ({
      topicId,
      partitions: [{ partition, fetchOffset: 0, partitionMaxBytes: 1e6 }],
    })),
  })
  type Partition = { errorCode: number; highWatermark: number; records: Buffer | null }
  return (responses as { partitions: Partition[] }[]).flatMap(({ partitions }) =>
    partitions.map(({ errorCode, highWatermark, records }) => {
      const text = Buffer.from(records ?? []).toString('latin1')
      return [errorCode, highWatermark, text.match(/pear|orange|mango|new/g)]
    }),
  )
}

/** Appends a record to each of the partitions. @returns their errors and offsets */
async function produce(port: number, name: string, partitions: readonly number[]) {
  const { responses } = await request(port, ApiKey.Produce, 11, {
    transactionalId: null,
    acks: -1,
    timeoutMs: 10_000,
    topicData: [
      { name, partitionData: partitions.map((index) => ({ index, records: batchOf(['new']) })) },
    ],
  })
  type Partition = { errorCode: number; baseOffset: number }
  return (responses as { partitionResponses: Partition[] }[]).flatMap(({ partitionResponses }) =>
    partitionResponses.map(({ errorCode, baseOffset }) => [errorCode, baseOffset]),
  )
}

t.test('the data directory and requests of a build-your-own-Kafka course are served', async (t) => {
  const directory = temporaryDirectory(t)
  const data = join(directory, 'kraft-combined-logs')
  makeCourseDirectory(data)
  const controllerPort = await freePort()
  const lines = [
    'process.roles=broker,controller',
    'node.id=1',
    'controller.listener.names=CONTROLLER',
    `controller.quorum.voters=1@localhost:${controllerPort}`,
    `log.dirs=${data}`,
    `listeners=PLAINTEXT://localhost:0,CONTROLLER://localhost:${controllerPort}`,
  ]
  const file = join(directory, 'server.properties')
  writeFileSync(file, lines.join('\n'))
  const { apple, raspberry } = TOPICS
  const client = { clientSoftwareName: 'course', clientSoftwareVersion: '1' }
  for (const [run, args] of [[file], ['start', file]].entries()) {
    const broker = new Samsa(t, directory, args)
    const { port } = await broker.ready()
    t.match(await request(port, ApiKey.ApiVersions, 4, client), { errorCode: 0 })
    t.strictSame(await describeTopics(port, 'raspberry', 'nothing', 'apple'), [
      [0, apple, 1],
      [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'AAAAAAAAAAAAAAAAAAAAAA', 0],
      [0, raspberry, 2],
    ])
    t.strictSame(await fetch(port), [])
    const [unknown] = await fetch(port, [UNKNOWN_ID, 0])
    t.equal(unknown![0], ErrorCode.UNKNOWN_TOPIC_ID)
    const added = Array.from({ length: run }, () => 'new')
    t.strictSame(await fetch(port, [apple, 0], [raspberry, 1]), [
      [0, 1 + run, ['pear', ...added]],
      [0, 1, ['mango']],
    ])
    const output = await samsa(t, directory, 'records', 'apple', '--bootstrap', `127.0.0.1:${port}`)
    t.match(output.stdout, /\bpear\b/)
    t.strictSame(await produce(port, 'apple', [0, 1]), [
      [0, 1 + run],
      [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, -1],
    ])
    await broker.kill('SIGTERM')
  }
})

t.test(
  'partitions and clients may exceed the open file limit',
  { skip: process.platform === 'win32' && 'Windows has no ulimit' },
  async (t) => {
    const directory = temporaryDirectory(t)
    const limited = ['sh', '-c', 'ulimit -n 160 && exec "$0" "$@"', process.execPath]
    const partitions = Array.from({ length: 200 }, (_, i) => i)
    const start = () => new Samsa(t, directory, ['--port', '0'], {}, limited)
    const broker = start()
    const { host, port } = await broker.ready()
    const topic = { name: 'many', numPartitions: 200, replicationFactor: 1 }
    await request(port, ApiKey.CreateTopics, 7, {
      topics: [{ ...topic, assignments: [], configs: [] }],
      timeoutMs: 10_000,
    })
    const written = (offset: number) => partitions.map(() => [0, offset])
    t.strictSame(await produce(port, 'many', partitions), written(0))
    // Exceed the limit. Excess connections wait or are closed.
    const sockets = Array.from({ length: 200 }, () => connect(port, host).on('error', () => {}))
    t.teardown(() => sockets.map((socket) => socket.destroy()))
    await until(() => /Reached the open file limit/.test(broker.stderr), 'the limit to be reached')
    await Promise.all(sockets.map((socket) => socket.destroy().closed || once(socket, 'close')))
    // The broker may reject connections until it notices the closed ones.
    const client = { clientSoftwareName: 'late', clientSoftwareVersion: '1' }
    await until(
      () => request(port, ApiKey.ApiVersions, 4, client).catch(() => false),
      'a connection to be accepted',
    )
    t.strictSame(await produce(port, 'many', partitions), written(1))
    t.equal(await broker.kill('SIGTERM'), 143)
    t.notMatch(broker.stderr, /EMFILE|offline/)
    const again = start()
    t.strictSame(await produce((await again.ready()).port, 'many', partitions), written(2))
  },
)
