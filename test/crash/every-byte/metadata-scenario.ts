import { silentLogger } from '../../../src/env/logger.ts'
import { seededRandom } from '../../../src/env/random.ts'
import type { CrashModel } from '../../../src/env/simulated/crash-model.ts'
import { METADATA_TOPIC } from '../../../src/protocol/metadata-topic.ts'
import type {
  CommittedBatch,
  LeaderAndEpoch,
  RaftListener,
  Snapshot,
} from '../../../src/raft/client.ts'
import type { RaftDriver } from '../../../src/raft/driver.ts'
import { METADATA_DIRECTORY, metadataLogConfig, openQuorum } from '../../../src/raft/quorum.ts'
import { logConfig } from '../../support/storage/storage-fixture.ts'
import type { Scenario } from './crash-points.ts'
import type { Machine } from './machine.ts'

const NODE_ID = 1
const config = metadataLogConfig({ segmentBytes: 400, segmentMs: Number.MAX_SAFE_INTEGER })
/** Small enough that each snapshot causes earlier segments and snapshots to be deleted. */
const RETENTION = { bytes: 100, ms: Number.MAX_SAFE_INTEGER }

/** The guarantees that the metadata log must meet after a crash. */
interface MetadataGuarantee {
  /** All scheduled records, in order. The list grows as the scenario runs. */
  readonly scheduled: readonly string[]
  readonly committed: number
  /** The last epoch that this node has led. */
  readonly epoch: number
}

/** A state machine that collects all committed records. */
class State implements RaftListener {
  records: string[] = []
  leader: LeaderAndEpoch = { leaderId: -1, epoch: 0 }
  #lastTimestamp = 0
  readonly driver: RaftDriver
  private readonly onChange: (state: State) => void

  constructor(driver: RaftDriver, onChange: (state: State) => void = () => {}) {
    this.driver = driver
    this.onChange = onChange
    driver.register(this)
  }

  handleLoadSnapshot(snapshot: Snapshot): void {
    this.records = [...snapshot.batches()].flat().map(String)
  }

  handleCommit({ records, appendTimestamp }: CommittedBatch): void {
    this.records.push(...records.map(String))
    this.#lastTimestamp = appendTimestamp
    this.onChange(this)
  }

  handleLeaderChange(leader: LeaderAndEpoch): void {
    this.leader = leader
    this.onChange(this)
  }

  append(values: readonly string[]): void {
    this.driver.scheduleAppend(
      this.leader.epoch,
      values.map((value) => Buffer.from(value)),
    )
  }

  async snapshot(machine: Machine): Promise<void> {
    const offset = this.driver.highWatermark!
    const id = { offset, epoch: this.leader.epoch }
    const writer = this.driver.createSnapshot(id, this.#lastTimestamp)!
    for (const record of this.records) writer.append([Buffer.from(record)])
    await machine.finish(writer.freeze())
  }
}

async function open(machine: Machine, onChange?: (state: State) => void): Promise<State> {
  const { manager, disk, clocks } = await machine.boot(logConfig())
  const id = { topic: METADATA_TOPIC, partition: 0 }
  const log = await machine.finish(manager.openLog(id, config))
  const driver = await machine.finish(
    openQuorum({
      disk,
      log,
      directory: `/data/${METADATA_DIRECTORY}`,
      key: { id: NODE_ID, directoryId: manager.directories[0]!.directoryId },
      clocks,
      random: seededRandom(1),
      logger: silentLogger,
      configuredVoters: [`${NODE_ID}@localhost:9093`],
      retention: RETENTION,
      onFault: (error) => {
        throw error
      },
    }),
  )
  const state = new State(driver, onChange)
  await machine.until(() => {
    return state.leader.leaderId === NODE_ID && driver.highWatermark === driver.logEndOffset
  })
  return state
}

async function runWorkload(
  machine: Machine,
  guarantee: (guaranteed: MetadataGuarantee) => void,
): Promise<void> {
  const scheduled: string[] = []
  guarantee({ scheduled, committed: 0, epoch: 0 })
  const guaranteeState = ({ records, leader: { epoch } }: State): void => {
    guarantee({ scheduled, committed: records.length, epoch })
  }
  const state = await open(machine, guaranteeState)
  const append = (count: number): void => {
    const values = Array.from({ length: count }, (_, i) => `record ${scheduled.length + i}`)
    scheduled.push(...values)
    state.append(values)
  }
  const committed = (): Promise<void> => {
    return machine.until(() => state.records.length === scheduled.length)
  }
  for (let round = 0; round < 3; round++) {
    append(1)
    append(3)
    await committed()
    append(2)
    append(1)
    await committed()
    await state.snapshot(machine)
  }
  append(1)
  await committed()
  append(2)
}

async function check(
  machine: Machine,
  { scheduled, committed, epoch }: MetadataGuarantee,
  crashModel: CrashModel,
): Promise<void> {
  let expected: readonly string[] | undefined
  let before = epoch
  for (const next of ['one more', 'another', 'the last']) {
    const state = await open(machine)
    const { records, leader } = state
    if (leader.epoch <= before) throw new Error(`epoch ${leader.epoch} was reused`)
    before = leader.epoch
    expected ??= scheduled.slice(0, records.length)
    if (records.length < committed || records.join() !== expected.join()) {
      throw new Error(`${records.join()}, not ${expected.join()}; ${committed} were committed`)
    }
    expected = [...expected, next]
    const { length } = expected
    state.append([next])
    await machine.until(() => state.records.length === length)
    machine.crash(crashModel)
  }
}

export const metadataScenario: Scenario<MetadataGuarantee> = {
  name: 'metadata append and snapshot',
  runWorkload,
  check,
}
