import { t } from '#tap'
import { NodeDisk } from '../../../src/env/disk/node-disk.ts'
import { type Random, seededRandom } from '../../../src/env/random.ts'
import { systemClock } from '../../../src/env/time/clock.ts'
import { PooledResponse } from '../../../src/network/handler.ts'
import { BrokerServer } from '../../../src/node/broker-server.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { setBaseOffset, setPartitionLeaderEpoch } from '../../../src/protocol/records/batch.ts'
import {
  buildEndTxnMarker,
  ControlRecordType,
} from '../../../src/protocol/records/control-records.ts'
import { RecordRegion } from '../../../src/protocol/records/record-region.ts'
import type { FetchResponse } from '../../../src/protocol/schema/fetch.ts'
import type { Log } from '../../../src/storage/log/log.ts'
import { ClientHistory } from '../../../src/tools/diagnostics/history/client-history.ts'
import { completed } from '../../../src/util/completed.ts'
import { skipOnWindows } from '../../support/platform.ts'
import { batchOf } from '../../support/storage/storage-fixture.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { WireClient } from '../../support/wire-client.ts'
import { optionsOf } from './broker-options.ts'

const TOPIC = 'fetched'
const PARTITIONS = [0, 1, 2]
const FETCHES = 150
const withRegions = skipOnWindows('no regions')

/** Counts the regions in responses. */
class RegionHistory extends ClientHistory {
  regions = 0

  override responded(...args: Parameters<ClientHistory['responded']>): void {
    super.responded(...args)
    if (!(args[2] instanceof PooledResponse)) return
    const partitions = (args[2].message as FetchResponse).responses.flatMap(
      (each) => each.partitions,
    )
    this.regions += partitions.filter(({ records }) => records instanceof RecordRegion).length
  }
}

/** Appends plain batches, and between them the gaps of compaction, and transactions. */
async function fill(log: Log, random: Random): Promise<void> {
  const timestamp = Date.now()
  const add = (batch: Buffer, gap = 0): Promise<void> => {
    setBaseOffset(batch, 0, log.nextOffset + gap)
    setPartitionLeaderEpoch(batch, 0, 0)
    return completed((done) => log.appendAsFollower(batch, done))
  }
  for (let index = 0; index < 120; index++) {
    const values = Array.from({ length: 1 + random.int(5) }, () =>
      `${index}`.repeat(random.int(400)),
    )
    const kind = log.partition === 0 ? -1 : random.int(40)
    if (kind !== 0) {
      await add(batchOf(values, { timestamp }), kind === 1 ? 3 : 0)
      continue
    }
    const producer = { producerId: index, producerEpoch: 0, timestamp }
    await add(batchOf(values, { ...producer, baseSequence: 0, transactional: true }))
    const type = index % 2 ? ControlRecordType.ABORT : ControlRecordType.COMMIT
    await add(buildEndTxnMarker({ ...producer, type, coordinatorEpoch: 0 }))
  }
  log.updateHighWatermark(log.logEndOffset)
}

function randomFetch(random: Random) {
  const partitions = PARTITIONS.map((partition) => ({
    partition,
    fetchOffset: random.int(300),
    partitionMaxBytes: 1 + random.int(30_000),
  }))
  const limits = { maxWaitMs: 0, minBytes: 1, maxBytes: 1 + random.int(100_000) }
  return {
    ...limits,
    isolationLevel: random.int(2),
    topics: [{ topic: TOPIC, partitions }],
    forgottenTopicsData: [],
  }
}

t.test('regions change neither responses nor the history', withRegions, async (t) => {
  const directory = temporaryDirectory(t)
  const history = new RegionHistory(1, systemClock)
  const disk = new NodeDisk(undefined, { minBytes: 1000, holdMs: 5000 })
  const server = await BrokerServer.start({
    ...optionsOf(disk, {}, directory),
    observer: history,
  })
  const [regions, buffers] = [0, 1].map(
    () => new WireClient('127.0.0.1', server.endpoints[0]!.port),
  ) as [WireClient, WireClient]
  t.teardown(async () => {
    regions.close()
    buffers.close()
    await server.close()
  })
  const options = { clientId: 'regions' }
  const topic = {
    name: TOPIC,
    numPartitions: PARTITIONS.length,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  }
  await regions.send(
    ApiKey.CreateTopics,
    7,
    { topics: [topic], timeoutMs: 30_000, validateOnly: false },
    options,
  )
  const random = seededRandom(1)
  for (const partition of PARTITIONS) {
    await fill(server.services.replicas.partition(TOPIC, partition).log, random)
  }

  const differences: object[] = []
  for (let count = 0; count < FETCHES; count++) {
    const [request, version] = [randomFetch(random), [4, 11, 12][count % 3]!]
    server.intercept([])
    const actual = await regions.send(ApiKey.Fetch, version, request, options)
    const before = history.regions
    server.intercept([{}])
    const expected = await buffers.send(ApiKey.Fetch, version, request, { clientId: 'buffers' })
    if (history.regions !== before) throw new Error('An interceptor has received a region')
    const isSame =
      actual.kind === 'response' &&
      expected.kind === 'response' &&
      actual.bytes.equals(expected.bytes)
    if (!isSame) differences.push(request)
  }
  t.same(differences, [])
  t.ok(history.regions > 0)
  const [actual, expected] = history.connections.map(({ reads }) =>
    reads.map(({ deliveredRecords, abortedRecords, compactedOffsets, nextOffset, repeats }) => ({
      deliveredRecords,
      abortedRecords,
      compactedOffsets,
      nextOffset,
      repeats,
    })),
  )
  t.same(actual, expected)
  t.ok(
    expected!.some(({ abortedRecords, compactedOffsets }) => abortedRecords * compactedOffsets > 0),
  )
})
