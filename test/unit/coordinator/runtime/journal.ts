import { groupTombstone } from '../../../../src/coordinator/group/group-records.ts'
import { CoordinatorRuntime } from '../../../../src/coordinator/runtime/coordinator-runtime.ts'
import type { CoordinatorRecord } from '../../../../src/coordinator/runtime/record.ts'
import type {
  Outcome,
  RecordOrigin,
  StateMachine,
  StateMachineContext,
} from '../../../../src/coordinator/runtime/state-machine.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import type { KafkaError } from '../../../../src/protocol/errors.ts'
import { groupRecords } from '../../../../src/protocol/record-types.ts'
import { CompressionType } from '../../../../src/protocol/records/index.ts'
import type { GroupMetadataKey } from '../../../../src/protocol/schema/group-records.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'
import { TrackedRequest } from '../tracked-request.ts'
import { MemoryCoordinatorLog } from './memory-coordinator-log.ts'

export const COMMIT_TIMEOUT_MS = 5000

/** A state machine that only records the replayed events, in order. */
export class Journal implements StateMachine {
  readonly lines: string[] = []
  /** The names of the committed records. */
  readonly committed: string[] = []
  readonly context: StateMachineContext

  constructor(context: StateMachineContext) {
    this.context = context
  }

  replay({ key }: CoordinatorRecord, { offset, producerId }: RecordOrigin): void {
    const owner = producerId === -1 ? '' : ` of ${producerId}`
    this.lines.push(`${offset} ${(key as GroupMetadataKey).group}${owner}`)
    this.context.whenCommitted(() => this.committed.push((key as GroupMetadataKey).group))
  }

  replayEndTransaction(producerId: number, committed: boolean): void {
    this.lines.push(`${committed ? 'commit' : 'abort'} ${producerId}`)
  }

  onLoaded(): void {
    this.lines.push('loaded')
  }

  onUnloaded(error: KafkaError): void {
    this.lines.push(`unloaded ${error.message}`)
  }

  /** Writes a record per name and responds with the number of earlier events. */
  write(...names: string[]): Outcome<number> {
    return { records: names.map(groupTombstone), response: this.lines.length }
  }

  count(): Outcome<number> {
    return { records: [], response: this.lines.length }
  }
}

export function startJournal(log = new MemoryCoordinatorLog(), logger = silentLogger) {
  const logical = new ManualClock()
  const pacing = new ManualClock()
  const runtime = new CoordinatorRuntime({
    clocks: { logical, pacing },
    logger,
    recordTypes: groupRecords,
    compression: CompressionType.NONE,
    loadBytes: 1_000_000,
    commitTimeoutMs: COMMIT_TIMEOUT_MS,
    create: (context) => new Journal(context),
  })
  runtime.elect(0, 1, log)
  const journal = () => [...runtime.active()][0]!.machine
  const write = (...names: string[]) =>
    new TrackedRequest(runtime.run(0, (machine) => machine.write(...names)))
  return { log, logical, pacing, runtime, journal, write }
}
