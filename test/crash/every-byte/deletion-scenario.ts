import type { CrashModel } from '../../../src/env/simulated/crash-model.ts'
import type { LogManager } from '../../../src/storage/directories/log-manager.ts'
import type { Log } from '../../../src/storage/log/log.ts'
import { append, batchOf, logConfig, TOPIC_ID } from '../../support/storage/storage-fixture.ts'
import type { Scenario } from './crash-points.ts'
import { checkConsistent, valuesIn } from './log-check.ts'
import { MAINTENANCE_MS, type Machine } from './machine.ts'

const RECREATED_TOPIC_ID = 'YW5vdGhlci1sYXRlci1vbg'
const DELETED = ['old 0', 'old 1', 'old 2', 'old 3']
const RECREATED = ['new 0', 'new 1', 'new 2']
const OTHER = ['other 0', 'other 1']
const LOG_START = 2
const config = logConfig({ segmentBytes: 200, retentionMs: -1, fileDeleteDelayMs: 10 })

/** The guarantees for a deleted log and for the log that is recreated under its name. */
interface DeletionGuarantee {
  readonly mayExist: boolean
  readonly mustExist: boolean
  /** The number of durable records in the recreated log. */
  readonly recreated: number
}

function logOf(manager: LogManager, topic: string, topicId: string): Log {
  return manager.getOrCreateLog({ topic, partition: 0 }, { topicId, config })
}

async function appendAll(machine: Machine, log: Log, values: readonly string[]): Promise<void> {
  for (const value of values) await machine.finish(append(log, batchOf([value])))
}

async function runWorkload(
  machine: Machine,
  guarantee: (guaranteed: DeletionGuarantee) => void,
): Promise<void> {
  const { manager } = await machine.boot(config)
  const other = logOf(manager, 'cats', TOPIC_ID)
  await appendAll(machine, other, OTHER)
  await machine.flush(other)
  const log = logOf(manager, 'pets', TOPIC_ID)
  await appendAll(machine, log, DELETED)
  log.updateHighWatermark(DELETED.length)
  log.advanceLogStartOffset(LOG_START)
  await machine.flush(log)
  await machine.wait(MAINTENANCE_MS)
  guarantee({ mayExist: true, mustExist: true, recreated: 0 })
  guarantee({ mayExist: true, mustExist: false, recreated: 0 })
  manager.deleteLog('pets', 0)
  // Wait for the checkpoints that follow a deletion.
  await machine.wait(config.fileDeleteDelayMs - 1)
  guarantee({ mayExist: false, mustExist: false, recreated: 0 })
  const recreated = logOf(manager, 'pets', RECREATED_TOPIC_ID)
  await appendAll(machine, recreated, RECREATED.slice(0, 2))
  await machine.flush(recreated)
  guarantee({ mayExist: false, mustExist: false, recreated: 2 })
  await appendAll(machine, recreated, RECREATED.slice(2))
  await machine.wait(100)
}

async function check(
  machine: Machine,
  { mayExist, mustExist, recreated }: DeletionGuarantee,
  crashModel: CrashModel,
): Promise<void> {
  let before: string | undefined
  for (let restart = 0; restart < 2; restart++) {
    const { manager, disk } = await machine.boot(config)
    const leftovers = (disk.list('/data') ?? []).filter(({ name }) => name.endsWith('-delete'))
    if (leftovers.length > 0) throw new Error(`leftover files: ${leftovers[0]!.name}`)
    const other = valuesIn(await checkConsistent(machine, manager.log('cats', 0)!)).join()
    if (other !== OTHER.join()) throw new Error(`the other log has ${other}`)
    const log = manager.log('pets', 0)
    const values = log === undefined ? [] : valuesIn(await checkConsistent(machine, log))
    const start = log?.logStartOffset ?? 0
    const found = `${values.join()} from ${start}`
    const isOriginal = values.join() === DELETED.slice(start).join() && start === LOG_START
    const isRecreated = values.every((value, i) => value === RECREATED[i]) && start === 0
    if (mustExist && !isOriginal) throw new Error(`the log changed before its deletion: ${found}`)
    if (!mustExist && !isRecreated && !(mayExist && isOriginal)) throw new Error(found)
    if (isRecreated && values.length < recreated)
      throw new Error(`${found}, of ${recreated} durable records`)
    if (before !== undefined && found !== before)
      throw new Error(`${found}, but previously ${before}`)
    before = found
    machine.crash(crashModel)
  }
}

export const deletionScenario: Scenario<DeletionGuarantee> = {
  name: 'topic deletion',
  runWorkload,
  check,
}
