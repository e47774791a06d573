import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { ConsumerGroupHeartbeatRequest } from '../../src/protocol/schema/consumer-group-heartbeat.ts'
import { FindCoordinatorRequest } from '../../src/protocol/schema/find-coordinator.ts'
import { OffsetCommitRequest } from '../../src/protocol/schema/offset-commit.ts'
import { errorCodesIn } from '../../src/tools/cluster-client/response-errors.ts'
import { mapInBatches } from '../../src/util/map-in-batches.ts'
import { freePort } from '../../test/support/ports.ts'
import { until } from '../../test/support/until.ts'
import type { Benchmark } from '../support/benchmark.ts'
import { call, createTopic, produceToAll } from '../support/load/requests.ts'
import { cpuSeconds } from '../support/process-stats.ts'
import { RegistryBroker } from '../support/registry-broker.ts'
import { type Figures, median } from '../support/report.ts'

const GROUPS_PER_TOPIC = 3
const SETTLE_MS = 1000
const LATER_DIAGNOSES = 3

interface Setup {
  readonly topics: number
  /** In each topic. */
  readonly partitions: number
  /** Each partition has one record. */
  readonly committedOffset: bigint
  /** Whether each group has a member, which does not fetch. */
  readonly hasMembers?: boolean
  /** Long enough for one sample of the lag. */
  readonly idleMs: number
}

const USUAL: Setup = { topics: 100, partitions: 20, committedOffset: 1n, idleMs: 5500 }
const PARTS: Readonly<Record<string, Setup>> = {
  usual: USUAL,
  half: { ...USUAL, topics: 50 },
  double: { ...USUAL, partitions: 40 },
  live: { ...USUAL, hasMembers: true },
  lagging: { ...USUAL, committedOffset: 0n },
}

/** Returns the cost in ms that some work has for a broker. */
type Meter = (broker: RegistryBroker, work: () => Promise<unknown>) => Promise<number>

/** Creates the topics and the groups. */
async function fill(port: number, setup: Setup): Promise<void> {
  await call(port, FindCoordinatorRequest, 3, { key: 'group', keyType: 0, coordinatorKeys: [] })
  const indexes = Array.from({ length: setup.topics }, (_, index) => index)
  await mapInBatches(indexes, async (index) => {
    const name = `topic-${index}`
    await createTopic(port, name, setup.partitions)
    await produceToAll(port, name, setup.partitions)
    for (let group = 0; group < GROUPS_PER_TOPIC; group++) {
      const partitions = Array.from({ length: setup.partitions }, (_, partitionIndex) => {
        return { partitionIndex, committedOffset: setup.committedOffset, committedMetadata: '' }
      })
      const request = {
        groupId: `group-${group}-${index}`,
        memberId: '',
        topics: [{ name, partitions }],
      }
      await until(async () => {
        const response = await call(port, OffsetCommitRequest, 8, request)
        return errorCodesIn(response).length === 0
      })
      if (setup.hasMembers) await joinGroup(port, request.groupId, name)
    }
  })
}

function joinGroup(port: number, groupId: string, topic: string): Promise<unknown> {
  return call(port, ConsumerGroupHeartbeatRequest, 1, {
    groupId,
    memberId: groupId,
    memberEpoch: 0,
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: [topic],
    topicPartitions: [],
  })
}

const cpuTime: Meter = async ({ pid }, work) => {
  const before = cpuSeconds(pid)
  await work()
  return (cpuSeconds(pid) - before) * 1000
}

const longestPause: Meter = async (broker, work) => {
  await broker.longestPause()
  await work()
  return (await broker.longestPause()).pauseMs
}

/** The probe for pauses takes CPU time, so each kind of figure has its own broker. */
async function measure(
  dist: string,
  directory: string,
  setup: Setup,
  isProbed: boolean,
): Promise<Figures> {
  const [costOf, unit] = isProbed ? [longestPause, 'longest pause, ms'] : [cpuTime, 'CPU, ms']
  const consolePort = await freePort()
  const options = [
    '--data-dir',
    mkdtempSync(join(directory, 'data-')),
    '--console-port',
    String(consolePort),
  ]
  const broker = await RegistryBroker.start(options, { dist, isProbed })
  const diagnose = async (): Promise<void> => {
    const response = await fetch(`http://127.0.0.1:${consolePort}/console/api/diagnosis`)
    const text = await response.text()
    if (!response.ok) throw new Error(`The diagnosis failed: ${text}`)
  }
  try {
    await fill(broker.port, setup)
    await pause(SETTLE_MS)
    const first = await costOf(broker, diagnose)
    const later: number[] = []
    while (later.length < LATER_DIAGNOSES) later.push(await costOf(broker, diagnose))
    const after = await costOf(broker, () => pause(setup.idleMs))
    return {
      [`first diagnosis, which loads the console: ${unit}`]: first,
      [`later diagnoses: ${unit}`]: isProbed ? Math.max(...later) : median(later),
      [`idle for ${setup.idleMs} ms afterwards: ${unit}`]: after,
    }
  } finally {
    // A clean shutdown would flush every partition.
    await broker.stop('SIGKILL')
  }
}

/** Measures the cost of `samsa doctor` for a plain broker with 300 groups and 2,000 partitions. */
export const diagnosis: Benchmark = async (options) => {
  const { amount, builds, directory, rounds, report, only = 'usual' } = options
  const part = PARTS[only]
  if (part === undefined) throw new Error(`--only must be one of: ${Object.keys(PARTS).join(', ')}`)
  const setup = { ...part, topics: amount(part.topics, 2), idleMs: amount(part.idleMs, 50) }
  for (let round = 1; round <= rounds; round++) {
    for (const { name, dist } of builds) {
      // An executable cannot load the probe.
      if (dist === undefined) continue
      for (const isProbed of [false, true])
        report.add(name, await measure(dist, directory, setup, isProbed))
    }
  }
}
