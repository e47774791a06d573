import type { Partition } from '../../../src/broker/partition.ts'
import { ReplicaManager } from '../../../src/broker/replica-manager.ts'
import { silentLogger } from '../../../src/env/logger.ts'
import type { CrashModel } from '../../../src/env/simulated/crash-model.ts'
import { inlineExecutor } from '../../../src/env/threads/executor.ts'
import { MetadataState } from '../../../src/metadata/metadata-state.ts'
import type { MetadataRecord } from '../../../src/metadata/record.ts'
import { configOf } from '../../support/broker/replication/test-broker.ts'
import { append, batchOf, logConfig, TOPIC_ID } from '../../support/storage/storage-fixture.ts'
import type { Scenario } from './crash-points.ts'
import { checkConsistent, valuesIn } from './log-check.ts'
import type { Machine } from './machine.ts'

const DIRECTORIES = ['/data', '/other']
const VALUES = ['a', 'b', 'c', 'd', 'e', 'f']
const NODE_ID = 1
/** The delay before the source directory of a move is deleted. */
const DELETE_DELAY_MS = 60_000

const TOPIC: readonly MetadataRecord[] = [
  { type: 'TopicRecord', data: { name: 'pets', topicId: TOPIC_ID } },
  {
    type: 'PartitionRecord',
    data: {
      partitionId: 0,
      topicId: TOPIC_ID,
      replicas: [NODE_ID],
      isr: [NODE_ID],
      removingReplicas: [],
      addingReplicas: [],
      leader: NODE_ID,
      leaderRecoveryState: 0,
      leaderEpoch: 1,
      partitionEpoch: 0,
      directories: [],
      eligibleLeaderReplicas: null,
      lastKnownElr: null,
    },
  },
]

interface Broker {
  readonly replicas: ReplicaManager
  readonly partition: Partition
}

/** Starts a broker whose only partition may be in either directory. */
async function start(machine: Machine): Promise<Broker> {
  const { manager: logs, clocks } = await machine.boot(logConfig(), DIRECTORIES)
  const config = configOf(NODE_ID)
  const replicas = new ReplicaManager({
    nodeId: NODE_ID,
    clocks,
    executor: inlineExecutor,
    logger: silentLogger,
    logs,
    topicConfig: (overrides) => config.topicConfig(overrides),
  })
  const metadata = new MetadataState('cluster')
  for (const record of TOPIC) metadata.replay(record)
  replicas.onMetadataUpdate(metadata.takeDelta(), metadata)
  return { replicas, partition: replicas.partition('pets', 0) }
}

/** @param guarantee receives the number of durable records */
async function runWorkload(machine: Machine, guarantee: (durable: number) => void): Promise<void> {
  const { replicas, partition } = await start(machine)
  const add = async (from: number, to: number): Promise<void> => {
    for (const value of VALUES.slice(from, to)) {
      await machine.finish(append(partition.log, batchOf([value]), partition.leaderEpoch))
    }
  }
  const flush = async (durable: number): Promise<void> => {
    await machine.flush(partition.log)
    guarantee(durable)
  }
  await add(0, 3)
  await flush(3)
  await add(3, 4)
  const source = replicas.logs.directoryOf(partition.log)
  const other = replicas.logs.directories.find((each) => each !== source)!
  replicas.moves.begin(partition, other)
  await machine.until(() => replicas.logs.directoryOf(partition.log) === other)
  await add(4, 5)
  await flush(5)
  await machine.wait(DELETE_DELAY_MS)
  await add(5, 6)
}

async function check(machine: Machine, durable: number, crashModel: CrashModel): Promise<void> {
  let before: string | undefined
  for (let restart = 0; restart < 2; restart++) {
    const { replicas, partition } = await start(machine)
    // An interrupted move must complete after the restart.
    await machine.until(() => [...replicas.logs.futures.all()].length === 0)
    const values = valuesIn(await checkConsistent(machine, partition.log)).join()
    const count = values === '' ? 0 : values.split(',').length
    if (values !== VALUES.slice(0, count).join()) throw new Error(`recovered ${values}`)
    if (count < durable) throw new Error(`recovered ${values}, of ${durable} durable records`)
    if (before !== undefined && values !== before)
      throw new Error(`${values}, but previously ${before}`)
    before = values
    await machine.flush(partition.log)
    machine.crash(crashModel)
  }
}

export const moveScenario: Scenario<number> = {
  name: 'a move to another directory',
  runWorkload,
  check,
}
